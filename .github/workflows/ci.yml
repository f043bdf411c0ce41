name: ci
on:
  push:
    branches: ['**']
  pull_request:
  # By a release, for its tag.
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
env:
  # .npmrc hides warnings.
  npm_config_loglevel: warn
jobs:
  ci:
    name: ${{ matrix.job }}
    strategy:
      fail-fast: false
      matrix:
        # All of `.ci/run --list`.
        job:
          [
            browser,
            check,
            compat,
            docker,
            go,
            long,
            netns,
            package,
            quick,
            quick-root,
            raft-docker,
            raft-netns,
            readme,
            user,
          ]
    runs-on: ubuntu-24.04
    timeout-minutes: 35
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-go@v6
        with:
          go-version: 1.27.5
          cache: false
      - uses: actions/setup-python@v6
        with:
          python-version: '3.15'
      - name: Let any user make namespaces
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Have netem, so that the tests of netns measure its delays
        run: |
          sudo modprobe sch_netem ||
            { sudo apt-get update -q && sudo apt-get install -q -y "linux-modules-extra-$(uname -r)" && sudo modprobe sch_netem; } ||
            echo '::warning::this kernel has no netem: its delays are not measured'
      - run: .ci/run ${{ matrix.job }}
  binaries:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/micromamba
      - run: .ci/rebuild-binaries
  # The two commands of the README and a campaign.
  readme:
    name: ${{ matrix.os }}, ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
        command: ['npm run test:jepsen -- raft', 'npm test', 'npm run clew -- fuzz raft --seeds 1..20']
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        # PowerShell takes the `--` for itself.
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: ${{ matrix.command }}
