# Each night continues the earlier ones with new seeds, and says which failures are new, known, fixed or back.
name: clew nightly my-system
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
# Two nights at once would take the same seeds.
concurrency: clew-nights-my-system
jobs:
  search:
    runs-on: ubuntu-latest
    # More than the limits of the steps together, so that the runs are uploaded after a step has timed out.
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - uses: actions/cache/restore@v5
        with:
          path: ${{ runner.temp }}/nights.json
          key: clew-nights/my-system/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: clew-nights/my-system/
      # A shard fails only if it breaks. The merge gives the verdict.
      - name: Search
        timeout-minutes: 80
        run: npx clew fuzz ./system.ts --nights "$RUNNER_TEMP/nights.json" --shard ${{ matrix.shard }}/${{ strategy.job-total }} --budget 60m --no-shrink
      # One file for each failure, which replays on another machine: clew replay run.clewpack --trust
      - name: Pack
        if: always()
        continue-on-error: true
        timeout-minutes: 10
        run: npx clew pack store --system ./system.ts --refuse-secrets
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}
          path: store
          overwrite: true
          retention-days: 7
  merge:
    needs: search
    # A shard that broke does not hide what the others found.
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    timeout-minutes: 160
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # For the commits since the last night.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - run: npm ci
      - uses: actions/cache/restore@v5
        with:
          path: ${{ runner.temp }}/nights.json
          key: clew-nights/my-system/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: clew-nights/my-system/
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: ${{ runner.temp }}/shards
      # With --allow-known, only a failure that is new or back fails the job.
      - name: Merge
        timeout-minutes: 120
        run: npx clew fuzz ./system.ts --nights "$RUNNER_TEMP/nights.json" --merge "$RUNNER_TEMP/shards"
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: ${{ runner.temp }}/nights.json
          key: clew-nights/my-system/${{ github.run_id }}-${{ github.run_attempt }}
      - name: Pack
        if: always()
        continue-on-error: true
        timeout-minutes: 10
        run: npx clew pack store --system ./system.ts --refuse-secrets
      # The commands in the summary need this artifact: gh run download RUN --name store --dir store
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: store
          path: store
          overwrite: true
