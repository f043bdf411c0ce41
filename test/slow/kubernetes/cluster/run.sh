#!/usr/bin/env bash
# Runs a Kubernetes of one node in the foreground, until it gets SIGTERM. It has started when STATE/ready exists.
#
#   run.sh STATE
#
# It needs root, cgroup v1, Kubernetes's programs on the PATH, and the images of images.sh in STATE/images. It has its own
# processes, cgroups and containerd, can write only below STATE, and has a network without a way out.
set -euo pipefail
state=$(realpath "$1")
for program in containerd etcd kube-apiserver kube-controller-manager kube-scheduler kubelet kube-proxy kubectl; do
  command -v "$program" >/dev/null || { echo "run.sh: $program is not on the PATH" >&2 && exit 1; }
done
# Without the memory controller, pods stay under the caller's limit.
controllers=(cpu cpuacct cpuset devices freezer pids blkio)
group=clew-kubernetes-$$

remove_cgroups() {
  local controller
  for controller in "${controllers[@]}"; do
    for _ in $(seq 50); do
      find "/sys/fs/cgroup/$controller/$group" -depth -type d -exec rmdir {} + 2>/dev/null && break
      sleep 0.2
    done
  done
  rm -f "$state/pid" "$state/ready"
}
trap remove_cgroups EXIT

for controller in "${controllers[@]}"; do mkdir "/sys/fs/cgroup/$controller/$group"; done
for file in cpus mems; do cat "/sys/fs/cgroup/cpuset/cpuset.$file" >"/sys/fs/cgroup/cpuset/$group/cpuset.$file"; done
(
  for controller in "${controllers[@]}"; do echo "$BASHPID" >"/sys/fs/cgroup/$controller/$group/cgroup.procs"; done
  # The environment may name a proxy, which would be a way out.
  exec env -i STATE="$state" HOME="$state" CONTROLLERS="${controllers[*]}" PATH="$PATH:/usr/sbin" \
    unshare --net --mount --pid --ipc --uts --cgroup --fork --kill-child --mount-proc bash "$(dirname "$(realpath "$0")")/node.sh"
) &
child=$!
echo "$child" >"$state/pid"
# The end of the first process of the namespace ends all others.
trap 'kill -9 $child' TERM INT
wait "$child" || true
