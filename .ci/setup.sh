# shellcheck shell=bash disable=SC2034,SC2154 # part of .ci/run
# Installs what the jobs need, and starts Docker.

as_root() {
  if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi
}

missing() { # <package> <command>: prints the package unless the command is there
  command -v "$2" >/dev/null || PATH=$PATH:/usr/sbin:/sbin command -v "$2" >/dev/null || printf '%s\n' "$1"
}

install_missing() {
  local packages=()
  mapfile -t packages < <(
    missing git git
    missing docker.io dockerd
    missing iptables iptables
    missing nftables nft
    missing iproute2 ip
    missing tcpdump tcpdump
    missing gcc gcc
    missing gdb gdb
    dpkg -s busybox-static >/dev/null 2>&1 || printf 'busybox-static\n'
    [ -e /usr/include/stdio.h ] || printf 'libc6-dev\n'
    missing e2fsprogs mkfs.ext4
    missing etcd-server etcd
    missing redis-server redis-server
    docker compose version >/dev/null 2>&1 || missing docker-compose docker-compose
    find_chromium >/dev/null || printf 'chromium\n'
  )
  [ "${#packages[@]}" -gt 0 ] || return 0
  printf 'installing %s\n' "${packages[*]}"
  as_root timeout 60 apt-get update -q
  as_root timeout 200 apt-get install -q -y --no-install-recommends "${packages[@]}"
}

# Its programs alone: the package would start a server, which nothing here wants.
install_postgresql() {
  compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null && return 0
  as_root timeout 60 apt-get update -q
  as_root timeout 100 apt-get install -q -y --no-install-recommends postgresql-common
  as_root sed -ri 's/^#?\s*create_main_cluster\b.*/create_main_cluster = false/' /etc/postgresql-common/createcluster.conf
  as_root timeout 200 apt-get install -q -y --no-install-recommends postgresql
}

find_chromium() {
  command -v "${CHROMIUM:-chromium}" || command -v chromium-browser || command -v google-chrome
}

start_dockerd() {
  docker version >/dev/null 2>&1 && return 0
  as_root groupadd --system --force docker
  if docker version 2>&1 | grep -qi 'permission denied'; then
    printf 'a Docker engine is there, but this user may not use it: add the user to the group docker\n'
    return 0
  fi
  local log="$work/dockerd.log"
  as_root setsid nohup dockerd >"$log" 2>&1 &
  local starter=$!
  for _ in $(seq 300); do
    if docker version >/dev/null 2>&1; then
      dockerd_pid=$(cat /var/run/docker.pid)
      return 0
    fi
    kill -0 "$starter" 2>/dev/null || break
    sleep 0.1
  done
  printf 'dockerd did not start; its last words:\n'
  tail -n 20 "$log"
}

# Only the engine that this script started is ended, by its own pid.
stop_dockerd() {
  [ -n "$dockerd_pid" ] || return 0
  as_root kill "$dockerd_pid" 2>/dev/null || true
  for _ in $(seq 100); do
    as_root kill -0 "$dockerd_pid" 2>/dev/null || break
    sleep 0.1
  done
}

set_up() { # <jobs that need none of Debian's packages, whose installation leaves a core idle…>
  export PATH=$PATH:/usr/sbin:/sbin
  (
    install_missing
    install_postgresql
  ) &
  installer_pid=$!
  timeout 300 npm ci --no-audit --no-fund
  in_front "$@"
  wait "$installer_pid"
  installer_pid=
  CHROMIUM=$(find_chromium)
  export CHROMIUM
  start_dockerd
}

# A job that is not listed here gets all servers and tools, so that a new folder of test/slow needs no entry.
install_for_release() { # <job…>
  local job needs=() servers=${CLEW_SERVERS:-/opt/clew-servers}
  for job in "$@"; do
    case $job in
      all-histories | other-prng | slow-causal | slow-checkers | slow-explore | slow-linearizability) ;;
      machines) needs+=(machines) ;;
      slow-ssh) needs+=(ssh) ;;
      slow-kubernetes) needs+=(kubernetes) ;;
      *) needs+=(servers tools) ;;
    esac
  done
  .ci/install-release "$servers" "${needs[@]}"
  export PATH=$PATH:$servers/bin KAFKA_HOME=$servers/kafka CASSANDRA_HOME=$servers/cassandra
}
