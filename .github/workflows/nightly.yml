# The time limits of a night's jobs add up to at most 10 hours. So systems and groups of jobs take turns: .ci/night.ts.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
    inputs:
      night:
        description: The number of the night, which selects its systems and jobs
permissions:
  contents: read
env:
  NIGHT: ${{ inputs.night || github.run_number }}
  # A seed is the same run only with the same compiler.
  GO_VERSION: 1.26.8
jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      group: ${{ steps.plan.outputs.group }}
      systems: ${{ steps.plan.outputs.systems }}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - id: plan
        run: node .ci/night.ts "$NIGHT" >> "$GITHUB_OUTPUT"
  jepsen:
    name: each fault on ${{ matrix.system.name }}
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: ${{ fromJson(needs.plan.outputs.systems) }}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: npx clew doctor
      - run: |
          code=0
          for cluster in 'sim --runs 10' netns docker; do
            npx clew test-all ${{ matrix.system.name }} --workload ${{ matrix.system.workload }} \
              --faults none --faults each --faults all --time-limit 40 --cluster $cluster || code=1
          done
          exit "$code"
      - run: npx clew pack store --refuse-secrets
        if: failure()
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: store-${{ matrix.system.name }}
          path: store/
          if-no-files-found: warn
          retention-days: 14
      - name: The pages of these runs
        if: always()
        run: npx clew ui --export pages
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: pages-${{ matrix.system.name }}
          path: pages/
          retention-days: 3
  # Compose changes what `config` prints from version to version, and runners have an older one.
  compose:
    needs: plan
    if: needs.plan.outputs.group == 'published'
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
        run: CLEW_PULLS_IMAGES=1 npm run test:slow -- slow/compose
  # Default campaigns on the bugs that real projects had: bench/known-bugs. Fails if the total is below its expected range.
  known-bugs:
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
    needs: plan
    if: needs.plan.outputs.group == 'clusters'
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
      - name: Install micromamba
        run: |
          curl --fail --location https://conda.anaconda.org/conda-forge/linux-64/micromamba-2.9.0-0.tar.bz2 |
            sudo tar -xj -C /usr/local bin/micromamba
      - run: npm run --silent bench -- known-bugs replicated --profiles --results known-bugs >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: replicated-bugs
          path: known-bugs/
          retention-days: 30
  # A failure here is a false alarm, or a bug that the fixed example still has.
  fixed-examples:
    needs: plan
    if: needs.plan.outputs.group == 'services'
    runs-on: ubuntu-24.04
    timeout-minutes: 70
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: |
          code=0
          for definition in examples/services/*.clew.ts examples/go/*/*.clew.ts; do
            npx clew fuzz "./$definition" --set fixed=true --budget 3m || code=1
          done
          npx clew fuzz etcd --budget 15m || code=1
          exit "$code"
      - run: npx clew pack store --refuse-secrets
        if: failure()
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: fixed-examples
          path: store/
          retention-days: 14
  # Each page of docs/findings: its script shows the bug, and its seed finds it.
  findings:
    needs: plan
    if: needs.plan.outputs.group == 'services'
    runs-on: ubuntu-24.04
    # The seeds are for this Rust, and for the Python, Java and C library of Debian 12.
    container:
      image: rust:1.95.0-bookworm
      options: --privileged --init
    timeout-minutes: 80
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ env.GO_VERSION }}
          cache: false
      - run: >-
          apt-get update && apt-get install -y --no-install-recommends
          redis-server postgresql strace btrfs-progs xfsprogs iproute2 procps python3-venv openjdk-17-jdk-headless maven
      - name: Install Valkey
        run: |
          curl --fail --location https://conda.anaconda.org/conda-forge/linux-64/micromamba-2.9.0-0.tar.bz2 |
            tar -xj -C /usr/local bin/micromamba
          micromamba create -y -p /opt/valkey -c conda-forge valkey-server=9.1.0
          ln -s /opt/valkey/bin/valkey-server /usr/local/bin/
      - run: npm run test:slow -- slow/findings
  # The anomalies that others have published about real servers, and their safe settings: bench/published.
  published:
    needs: plan
    if: needs.plan.outputs.group == 'published'
    runs-on: ubuntu-24.04
    timeout-minutes: 190
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: ./.github/actions/servers
      - name: Reproduce each result, and run its safe setting five times
        run: >-
          sudo env "PATH=$PATH:/opt/servers/bin" KAFKA_HOME=/opt/servers/kafka
          npm run --silent bench -- published --results published >> "$GITHUB_STEP_SUMMARY"
      - name: Roles, shard leaders and locks on these servers
        if: ${{ !cancelled() }}
        run: >-
          sudo env "PATH=$PATH:/opt/servers/bin" KAFKA_HOME=/opt/servers/kafka
          npm run test:slow -- slow/servers slow/linux/needs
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
    needs: plan
    if: needs.plan.outputs.group == 'products'
    runs-on: ubuntu-24.04
    timeout-minutes: 210
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: ./.github/actions/servers
      - run: >-
          sudo env "PATH=$PATH:/opt/servers/bin" KAFKA_HOME=/opt/servers/kafka
          npm run --silent bench -- published --products 3 --results products >> "$GITHUB_STEP_SUMMARY"
      - if: always()
        run: sudo chown -R "$USER" products
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: products
          path: products/
          retention-days: 14
  # The test suites of CPython and Go, on Linux and in the simulator: test/linux-suites/RESULTS.md.
  linux-conformance:
    needs: plan
    if: needs.plan.outputs.group == 'linux'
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
    needs: plan
    if: needs.plan.outputs.group == 'linux'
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
      - name: The tests of netns and compat that need MariaDB
        if: ${{ !cancelled() }}
        run: |
          npm run test:netns -- -t MariaDB
          npm run test:compat -- -t mysql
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
  # --cluster ssh, on SSH servers in network namespaces. They need root.
  ssh:
    needs: plan
    if: needs.plan.outputs.group == 'slow'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - run: sudo apt-get update && sudo apt-get install -y openssh-server etcd-server nftables
      # One test logs in as another user, who has to reach Node.js.
      - run: chmod o+x "$HOME" && sudo env "PATH=$PATH" npm run test:slow -- slow/ssh
  # All of test/slow that no other job runs, so a new file there needs no entry here.
  slow:
    needs: plan
    if: needs.plan.outputs.group == 'slow'
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/setup-go@v6
        with:
          go-version: ${{ env.GO_VERSION }}
          cache: false
      # The runner's image has PostgreSQL and Rust.
      - run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends redis-server etcd-server nftables busybox-static libsqlite3-dev liblmdb-dev libleveldb-dev
          rustup target add wasm32-wasip1
      # One test replays as another user, who has to reach Clew.
      - run: chmod o+x "$HOME"
      - name: Install Delve
        run: go install github.com/go-delve/delve/cmd/dlv@v1.28.0 && sudo cp "$(go env GOPATH)/bin/dlv" /usr/local/bin/
      - run: >-
          sudo env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" CI=true
          npm run test:slow -- --exclude 'test/slow/{compose,findings,servers,ssh,verdicts}/**'
      - name: No quick test needs a lucky seed
        if: ${{ !cancelled() }}
        run: sudo env "PATH=$PATH" CI=true npm run test:other-prng -- "$NIGHT"
  # Node's own tests as simulated programs: none of test/node-suite/passes.txt may fail.
  node-conformance:
    needs: plan
    if: needs.plan.outputs.group == 'services'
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
  # Each campaign on several machines, which share its seeds.
  shards:
    name: campaign of ${{ matrix.system.name }}, shard ${{ matrix.shard }}
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 14
    strategy:
      fail-fast: false
      matrix:
        system: ${{ fromJson(needs.plan.outputs.systems) }}
        shard: [1, 2]
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      - uses: actions/cache/restore@v5
        with:
          path: ${{ runner.temp }}/nights
          key: clew-nights/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: clew-nights/
      - name: Seeds that no night had before
        run: >-
          npx clew fuzz ${{ matrix.system.name }}
          --nights "$RUNNER_TEMP/nights/${{ matrix.system.name }}.json"
          --shard ${{ matrix.shard }}/2
          --budget 10m
          --no-shrink
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: shard-${{ matrix.shard }}-of-${{ matrix.system.name }}
          path: store/
          retention-days: 3
  campaign:
    name: campaign of ${{ matrix.system.name }}
    needs: [plan, shards]
    # One shard that broke does not hide what the others found.
    if: ${{ !cancelled() && needs.plan.result == 'success' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 12
    strategy:
      fail-fast: false
      matrix:
        system: ${{ fromJson(needs.plan.outputs.systems) }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/setup
      - uses: actions/cache/restore@v5
        with:
          path: ${{ runner.temp }}/nights
          key: clew-nights/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: clew-nights/
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*-of-${{ matrix.system.name }}
          path: ${{ runner.temp }}/shards
      # Exit code 2: nothing failed, but runs had no verdict, or a shard is missing, whose own job has failed.
      - name: Merge the shards, and say what is new
        timeout-minutes: 9
        run: >-
          npx clew fuzz ${{ matrix.system.name }}
          --nights "$RUNNER_TEMP/nights/${{ matrix.system.name }}.json"
          --merge "$RUNNER_TEMP/shards"
          --shrink-budget 60
          --check-budget 2m
          || test $? -eq 2
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: nights-${{ matrix.system.name }}
          path: ${{ runner.temp }}/nights/${{ matrix.system.name }}.json
          retention-days: 30
      - run: npx clew pack store --refuse-secrets
        if: failure()
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: campaign-${{ matrix.system.name }}
          path: store/
          if-no-files-found: warn
          retention-days: 30
      - name: The pages of these runs
        if: always()
        run: npx clew ui --export pages
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: pages-campaign-${{ matrix.system.name }}
          path: pages/
          retention-days: 3
  # All of them in one place, with what the nights before have found: what is new stands at the top.
  pages:
    needs: [plan, jepsen, campaign]
    if: ${{ !cancelled() && needs.plan.result == 'success' }}
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/setup
      # One cache for all systems: GitHub drops a cache after a week without use, and a system may wait longer for its turn.
      - uses: actions/cache/restore@v5
        with:
          path: ${{ runner.temp }}/nights
          key: clew-nights/${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: clew-nights/
      - uses: actions/download-artifact@v8
        with:
          pattern: nights-*
          merge-multiple: true
          path: ${{ runner.temp }}/nights
      - uses: actions/cache/save@v5
        with:
          path: ${{ runner.temp }}/nights
          key: clew-nights/${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/cache@v5
        with:
          path: nights/before
          key: nights-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nights-
      - uses: actions/download-artifact@v8
        with:
          pattern: pages-*
          path: nights/tonight/
      - run: npx clew ui --store nights --export pages
      - uses: actions/upload-artifact@v7
        with:
          name: nightly-pages
          path: pages/
          retention-days: 30
      - name: Keep them for the next night
        run: |
          rm -rf nights/before
          cp -r pages nights/before
