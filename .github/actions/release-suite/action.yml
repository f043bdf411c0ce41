name: release-suite
description: Runs .ci/run release, and keeps the logs of its jobs
inputs:
  job:
    description: One job of the suite; by default all
  seed:
    description: Selects the sample of repeated cases; by default the number of the day
runs:
  using: composite
  steps:
    - uses: ./.github/actions/setup
    - uses: actions/setup-go@v6
      with:
        go-version: 1.27.5
        cache: false
    - uses: ./.github/actions/servers
    # Some tests run as other users, who have to reach the checkout. The runner's image has Rust.
    - run: |
        chmod o+x "$HOME"
        sudo git config --global --add safe.directory "$PWD"
        sudo git config --global --add safe.directory "$PWD/.git"
        sudo env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" "CLEW_SAMPLE=$SEED" .ci/run release ${JOB:+"$JOB"}
      shell: bash
      env:
        SEED: ${{ inputs.seed }}
        JOB: ${{ inputs.job }}
    - uses: actions/upload-artifact@v7
      if: always()
      with:
        name: release-suite-${{ inputs.job || 'all' }}
        path: .ci/results/
        include-hidden-files: true
        retention-days: 14
