#!/bin/bash
# boot.sh ROOT SCRATCH CHECKOUT COMMAND: makes the namespaces that it runs in a machine with that root file system, and runs
# the command there. All writes go to SCRATCH. The checkout is at /clew, and SCRATCH/shared at /shared.
set -eu
root=$1 scratch=$2 checkout=$3
cd "$scratch"
mkdir -p upper work merged shared engine
mount -t overlay overlay -o "lowerdir=$root,upperdir=upper,workdir=work" merged
cd merged
mkdir clew shared engine old
mount --bind -o ro "$checkout" clew
mount --bind ../shared shared
# An engine's own overlays can't lie on this one.
mount --bind ../engine engine
mount --rbind /dev dev
mount -t tmpfs shm dev/shm
# Rootless engines need this device, which distributions open to all users.
mount -t tmpfs net dev/net
mknod -m 666 dev/net/tun c 10 200
mount -t proc proc proc
mount -t sysfs sys sys
mount --rbind /sys/fs/cgroup sys/fs/cgroup
mount -t tmpfs -o mode=755 run run
pivot_root . old
cd /
umount -l /old
mount --make-rshared /
ip link set lo up
echo '127.0.0.1 localhost' >/etc/hosts
echo 'nameserver 127.0.0.1' >/etc/resolv.conf
echo 'user:x:1000:1000::/engine/user:/bin/sh' >>/etc/passwd
echo 'user:x:1000:' >>/etc/group
echo 'user:100000:65536' | tee /etc/subuid >/etc/subgid
install -d -o user -g user /engine/user /run/user/1000
bash -c "$4" &
# The machine ends with the test that holds this pipe.
read -r _
