# shellcheck shell=bash
# A part of node.sh. Without this isolation, a kubelet changes kernel settings of the whole machine.

make_read_only() {
  mount --bind "$1" "$1"
  mount -o remount,bind,ro "$1"
}

isolate_files() {
  mount --make-rprivate /
  # Private copies of other programs' mounts would keep those in use.
  for path in $(findmnt -rn -o TARGET | grep -E '^/(var|run|tmp)/' | sort -r); do umount -l "$path" || true; done
  mount --bind "$STATE" "$STATE"
  cd "$STATE" || exit 1
  # These hide the sockets and the data of the machine's Docker and containerd.
  mount -t tmpfs none /run
  mount --bind var /var
  ln -s /run /var/run
  mount --bind /var/lib/kubelet /var/lib/kubelet
  mount --make-shared /var/lib/kubelet
  mount -o remount,bind,ro /
  export TMPDIR=$STATE/tmp
  hostname node
  printf '127.0.0.1 localhost\n%s node\n' "$1" >hosts
  echo "nameserver $1" >resolv.conf
  mount --bind hosts /etc/hosts
  mount --bind resolv.conf /etc/resolv.conf
}

# The kubelet insists on six settings that belong to the whole machine. It gets plain files with its values.
isolate_kernel_settings() {
  local setting file
  make_read_only /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,rw /proc/sys/net
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    file=settings/$(basename "${setting%=*}")
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
  : >kmsg
  mount --bind kmsg /dev/kmsg
}

# Only the subtrees of run.sh are left.
isolate_cgroups() {
  umount -R /sys
  mount -t sysfs none /sys
  mount -o remount,bind,ro /sys
  mount -t tmpfs none /sys/fs/cgroup
  for controller in $CONTROLLERS; do
    mkdir "/sys/fs/cgroup/$controller"
    mount -t cgroup -o "$controller" cgroup "/sys/fs/cgroup/$controller"
  done
}

# The namespace `outside` stands for a user's machine. It reaches the API server, and has no route to the pods.
isolate_network() {
  ip link set lo up
  ip netns add outside
  ip link add eth0 type veth peer name eth0 netns outside
  ip addr add "$1/24" dev eth0
  ip link set eth0 up
  ip -n outside addr add "${1%.*}.2/24" dev eth0
  ip -n outside link set eth0 up
  ip -n outside link set lo up
}

require_isolation() {
  local path
  for path in /usr /etc /proc/sys/vm /proc/sys/kernel /sys/kernel; do
    findmnt -n -o VFS-OPTIONS -T "$path" | tail -n 1 | grep -q '^ro' || { echo "$path is writable" >&2 && exit 1; }
  done
  if [ -n "$(ip route show default)" ] || [ -e /run/docker.sock ] || [ -e /var/lib/docker ]; then
    echo 'the node is not isolated' >&2
    exit 1
  fi
}

isolate() { # <address of the node>
  isolate_files "$1"
  isolate_kernel_settings
  isolate_cgroups
  isolate_network "$1"
  require_isolation
}
