# Measurements take hours, or depend on what others publish. So they start by hand, and decide no release.
name: measurements
on:
  workflow_dispatch:
    inputs:
      job:
        description: What to measure
        type: choice
        required: true
        options:
          - known-bugs
          - replicated-bugs
          - findings
          - published
          - products
          - linux-conformance
          - linux-servers
          - node-conformance
          - compose
permissions:
  contents: read
env:
  # A seed is the same run only with the same compiler.
  GO_VERSION: 1.26.8
jobs:
  # Default campaigns on the bugs that real projects had: bench/known-bugs. Fails if the total is below its expected range.
  known-bugs:
    if: inputs.job == 'known-bugs'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ env.GO_VERSION }}
          cache: false
      # The runner's image has PostgreSQL.
      - run: npm run --silent bench -- known-bugs node go --results known-bugs >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: known-bugs
          path: known-bugs/
          retention-days: 30
  replicated-bugs:
    if: inputs.job == 'replicated-bugs'
    runs-on: ubuntu-24.04
    timeout-minutes: 200
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ env.GO_VERSION }}
          cache: false
      # The runner's image has Java and Maven.
      - uses: ./.github/actions/micromamba
      - run: npm run --silent bench -- known-bugs replicated --profiles --results known-bugs >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: replicated-bugs
          path: known-bugs/
          retention-days: 30
  # Each campaign that a page of docs/findings names for a library. The runner's image has Rust, Python, Maven and PostgreSQL.
  findings:
    if: inputs.job == 'findings'
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ env.GO_VERSION }}
          cache: false
      - run: CLEW_SAMPLE=all npx vitest run --project slow findings/campaigns
  # The anomalies that others have published about real servers, and their safe settings: bench/published.
  published:
    if: inputs.job == 'published'
    runs-on: ubuntu-24.04
    timeout-minutes: 190
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: ./.github/actions/servers
      - name: Reproduce each result, and run its safe setting five times
        run: >-
          sudo env "PATH=$PATH:/opt/clew-servers/bin" KAFKA_HOME=/opt/clew-servers/kafka
          npm run --silent bench -- published --results published >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        run: sudo chown -R "$USER" published
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: published
          path: published/
          retention-days: 14
  # The default test on products with an unsafe and a safe setting: bench/published/products.ts.
  products:
    if: inputs.job == 'products'
    runs-on: ubuntu-24.04
    timeout-minutes: 210
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: ./.github/actions/servers
      - run: >-
          sudo env "PATH=$PATH:/opt/clew-servers/bin" KAFKA_HOME=/opt/clew-servers/kafka
          npm run --silent bench -- published --products 3 --results products >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        run: sudo chown -R "$USER" products
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: products
          path: products/
          retention-days: 14
  # The test suites of CPython and Go, on Linux and in the simulator: test/linux-suites/README.md.
  linux-conformance:
    if: inputs.job == 'linux-conformance'
    runs-on: ubuntu-24.04
    # The listed causes are for these releases of the suites. Making a network namespace needs the privileges.
    container:
      image: golang:1.26.8-bookworm
      options: --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: apt-get update && apt-get install -y --no-install-recommends python3 libpython3.11-testsuite iproute2 netbase procps
      - run: npm run --silent conformance:linux -- --keep suites >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: linux-conformance
          path: suites/*.*
          retention-days: 14
  # Real servers in the simulator: each seed must give the same hash twice, and campaigns must find two known anomalies.
  linux-servers:
    if: inputs.job == 'linux-servers'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      # The runner's image has PostgreSQL. Its MySQL conflicts with MariaDB.
      - name: Install the servers
        run: |
          sudo apt-get update
          sudo apt-get purge -y 'mysql-server*' 'mysql-client*'
          sudo rm -rf /var/lib/mysql /etc/mysql
          sudo apt-get install -y --no-install-recommends redis-server etcd-server mariadb-server zookeeper libgoogle-gson-java libmariadb-java
      - name: The same hash twice
        run: |
          npm run --silent bench -- linux redis-sentinel --seeds 1..100 --length 2 --rate 20
          npm run --silent bench -- linux etcd --set etcd=installed --seeds 1..20 --length 2 --rate 20
          for system in postgres mariadb zookeeper; do
            npm run --silent bench -- linux "$system" --seeds 1..20 --length 2 --rate 20
          done
      - name: The speed
        if: ${{ !cancelled() }}
        run: npm run --silent bench -- linux redis-sentinel --seeds 1..10 --once --length 15 >> "$GITHUB_STEP_SUMMARY"
      # Exit code 1: a violation.
      - name: Lost writes and lost updates
        if: ${{ !cancelled() }}
        run: |
          finds() {
            local status=0
            npx clew fuzz "${@:2}" --fail-fast --budget 20m > found.txt || status=$?
            cat found.txt
            test "$status" -eq 1 && grep -q "$1" found.txt
          }
          finds lost redis-sentinel --set mayLose=false
          finds consistency mariadb --consistency snapshot-isolation
  # Node's own tests as simulated programs: none of test/node-suite/passes.txt may fail.
  node-conformance:
    if: inputs.job == 'node-conformance'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/checkout@v7
        with:
          repository: denoland/node_test
          ref: c5baef08e6692c16940b82e2ee5d778a11da64d7
          path: node-suite
      - run: |
          mv node-suite "$RUNNER_TEMP"
          test/node-suite/prepare.sh "$RUNNER_TEMP/node-suite"
          npm run --silent conformance:node -- "$RUNNER_TEMP/node-suite" --jobs=4 >> "$GITHUB_STEP_SUMMARY"
  # Compose changes what `config` prints from version to version, and runners have an older one.
  compose:
    if: inputs.job == 'compose'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: sudo apt-get update && sudo apt-get install -y busybox-static
      - name: Install the latest Compose
        run: |
          sudo curl --fail --location --create-dirs --output /usr/local/lib/docker/cli-plugins/docker-compose \
            https://github.com/docker/compose/releases/latest/download/docker-compose-linux-x86_64
          sudo chmod +x /usr/local/lib/docker/cli-plugins/docker-compose
          docker compose version
      - run: npm run test:docker -- test/docker/compose
      - name: Simulate official images
        if: ${{ !cancelled() }}
        run: CLEW_PULLS_IMAGES=1 npx vitest run --project slow compose/official
