# shellcheck shell=bash disable=SC2034,SC2154 # part of .ci/run
# The jobs of the two suites: their commands, their time limits and their order.

# On a busy machine, each restart of a majority on Docker stops Raft for 4 s. In a shorter run two of those are most of the time, and the verdict is unknown.
raft='npm run test:jepsen -- raft --time-limit 30 --fault-interval 3 --cluster'
declare -A gate_jobs=(
  [check]='npm run check'
  [quick]='.ci/new-user npm ci && npm test'
  # The only quick tests that an ordinary user has to skip.
  [quick-root]='npm run test -- test/sim/linux/differential'
  [readme]='.ci/new-user npm ci && npm run test:jepsen -- raft'
  [long]='npm run test:long -- --tags-filter=!exhaustive'
  [netns]='npm run test:netns -- --tags-filter=!exhaustive'
  [docker]='npm run test:docker'
  [go]='npm run test:go -- --tags-filter=!exhaustive'
  [browser]='npm run test:browser'
  [package]='npm run test:package -- --tags-filter=!exhaustive'
  [compat]='npm run test:compat -- --tags-filter=!exhaustive'
  [raft-docker]="$raft docker"
  [raft-netns]="$raft netns"
  [user]=.ci/as-user
)

declare -A release_jobs=(
  [exhaustive-long]='npm run test:long -- --tags-filter=exhaustive'
  [exhaustive-compat]='npm run test:compat -- --tags-filter=exhaustive'
  [exhaustive-go]='npm run test:go -- --tags-filter=exhaustive'
  [exhaustive-netns]='npm run test:netns -- --tags-filter=exhaustive'
  [exhaustive-package]='npm run test:package -- --tags-filter=exhaustive'
  [all-histories]='npx vitest run --project unit test/checkers/ --tags-filter=!exhaustive'
  [machines]='npm run test:machines'
  # The gate skips these tests, because it does not install MariaDB.
  [mariadb-compat]='npm run test:compat -- -t mysql'
  [mariadb-netns]='npm run test:netns -- -t MariaDB'
  [other-prng]='npm run test:other-prng'
)
# Each folder of test/slow is a job, and so is each test file directly in it.
while IFS=/ read -r name rest; do
  release_jobs[slow-${name%.test.ts}]="npx vitest run --project slow test/slow/$name${rest:+/}"
done < <(find test/slow -name '*.test.ts' | cut -d/ -f3-)

# A pattern for the start of the paths that a release job reads, besides those that all jobs share (results.sh).
# test/ci/inputs.test.ts compares it with what the job's tests refer to.
own_inputs() { # <job>
  case $1 in
    # These pack or copy the checkout.
    slow-bench | slow-package | slow-machines | slow-site) echo . ;;
    slow-findings | slow-first-cluster) echo "test/slow/${1#slow-}[/.]|docs/" ;;
    slow-*) echo "test/slow/${1#slow-}[/.]" ;;
    all-histories) echo 'test/checkers/|test/workloads/|bench/|docs/' ;;
    exhaustive-go) echo test/go/ ;;
    *-netns) echo 'test/netns/|docs/' ;;
    *) echo . ;;
  esac
}

# Runs its arguments, with their output in the file $0. Without Docker, the main job would pass on another cluster.
# shellcheck disable=SC2016 # for another shell
on_docker='"$@" | tee "$0" && grep -q " VALID.*raft, register, docker" "$0"'

run_job() { # <job>
  local command
  read -ra command <<<"${commands[$1]}"
  case $1 in
    check | user) step 1800 "$1" "${command[@]}" ;;
    readme) step 900 "$1" bash -o pipefail -c "$on_docker" "$work/readme.log" "${command[@]}" ;;
    quick) CLEW_TESTED_AS=user suite "$1" "${command[@]}" ;;
    raft-*) step 100 "$1" "${command[@]}" --store "$work/store" ;;
    # A quarter of the files, in turns.
    other-prng) CLEW_ROUNDS=0.25 suite "$1" "${command[@]}" -- "$CLEW_SAMPLE" "--shard=$((CLEW_SAMPLE % 4 + 1))/4" ;;
    *package | *compat) with_dist suite "$1" "${command[@]}" ;;
    *) suite "$1" "${command[@]}" ;;
  esac
}

# One at a time: the first builds `dist` and the package, and the second finds them.
with_dist() { # <command…>
  {
    flock 9
    CLEW_TEST_PACKED=$work/packed "$@" 9>&-
  } 9>"$work/dist.lock"
}

# Clusters wait more than they compute: what computes runs beside them. Jobs that use one core come first, and those
# with many small files last, so that no core is idle at the end.
run_gate() {
  # Only root can link and remove another user's files.
  if [ "$(id -u)" -eq 0 ]; then export CLEW_SHARED_MODULES=$work/modules; fi
  beside package compat
  beside go browser quick
  in_front netns docker raft-docker raft-netns readme user
  beside long "${selected[@]}"
  waited
}

# A job that is not listed here may have real clusters, so it runs in front.
run_release() {
  local computing=(
    slow-{verdicts,go,linux,simulator,causal,linearizability,checkers,reports,lockstep,races,replay,linux-calls,site}
    exhaustive-{go,package,compat,long} all-histories other-prng
  ) others
  mapfile -t others < <(printf '%s\n' "${selected[@]}" | grep -vxFf <(printf '%s\n' "${computing[@]}"))
  beside "${computing[@]}"
  in_front "${others[@]}"
  beside "${computing[@]}"
  waited
}
