# Each night runs a series on a real cluster with new seeds, and says which failures are new, known, back or not seen.
name: clew nightly series my-system
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
  # To recover the nights from an earlier run's archive.
  actions: read
# Two nights at once would take the same seeds.
concurrency: clew-series-my-system
jobs:
  series:
    runs-on: ubuntu-24.04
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
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Allow the namespaces that Clew's clusters use
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - uses: actions/cache/restore@v5
        with:
          path: ${{ runner.temp }}/nights.json
          key: clew-series/my-system/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: clew-series/my-system/
      # GitHub drops caches, and only logs a failed restore. The archive of each night has the nights file too.
      - name: Recover the nights
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          cd "$RUNNER_TEMP"
          if [ -f nights.json ]; then exit 0; fi
          runs=$(gh run list --repo "$GITHUB_REPOSITORY" --workflow "$GITHUB_WORKFLOW" --branch "$GITHUB_REF_NAME" \
            --json databaseId,event --jq '.[] | select(.event != "pull_request") | .databaseId')
          for run in $runs; do
            gh run download "$run" --repo "$GITHUB_REPOSITORY" --name store --dir "run-$run" || continue
            tar -xzOf "run-$run/store.tar.gz" store/nights.json > recovered.json || continue
            mv recovered.json nights.json
            break
          done
      # With --allow-known, only a failure that is new or back fails the job.
      - name: Test
        timeout-minutes: 120
        run: npx clew test ./system.ts --nights "$RUNNER_TEMP/nights.json" --runs 20
      - uses: actions/cache/save@v5
        if: always()
        with:
          path: ${{ runner.temp }}/nights.json
          key: clew-series/my-system/${{ github.run_id }}-${{ github.run_attempt }}
      # Only this file is uploaded. Secrets are masked in it, or their files are left out.
      - name: Archive
        if: always()
        timeout-minutes: 10
        run: npx clew archive store --output "$RUNNER_TEMP/store.tar.gz" --system ./system.ts --nights "$RUNNER_TEMP/nights.json" --artifact store
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: store
          path: ${{ runner.temp }}/store.tar.gz
          overwrite: true
          retention-days: 14
