# Each night runs a series on a real cluster with new seeds, and says which failures are new, known or not seen.
name: clew nightly my-system
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
# Two nights at once would take the same seeds.
concurrency: clew-series-my-system
jobs:
  series:
    runs-on: ubuntu-latest
    # More than the limits of the steps together, so that the runs are uploaded after a step has timed out.
    timeout-minutes: 150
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
      - name: Allow the namespaces that Clew's clusters use
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache/restore@v5
        with:
          path: ${{ runner.temp }}/nights.json
          key: clew-series/my-system/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: clew-series/my-system/
      # With --allow-known, only a new failure fails the job.
      - name: Test
        timeout-minutes: 120
        run: npx clew test ./system.ts --nights "$RUNNER_TEMP/nights.json" --runs 20
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: ${{ runner.temp }}/nights.json
          key: clew-series/my-system/${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: store
          path: store
          overwrite: true
