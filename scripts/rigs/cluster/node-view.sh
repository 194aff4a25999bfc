#!/bin/sh
# node-view.sh FOLDER GROUP COMMAND...: replaces itself with COMMAND, which sees this machine as a separate node. Runs in a
# new mount namespace (unshare --mount): everything that kubelet and containerd write outside of FOLDER ends with it.
set -eu
folder=$1 group=$2
shift 2

mkdir -p /run/containerd /run/netns /var/lib/kubelet /var/lib/cni
for path in /run/containerd /run/netns /var/lib/kubelet /var/lib/cni; do mount -t tmpfs tmpfs "$path"; done
mkdir -p "$folder/var-log"
mount --bind "$folder/var-log" /var/log

# kubelet would change these settings of the whole machine, so show it the values that it wants.
pretend() {
  mkdir -p "$folder/settings"
  echo "$2" > "$folder/settings/$(basename "$1")"
  mount --bind "$folder/settings/$(basename "$1")" "$1"
}
pretend /proc/sys/vm/overcommit_memory 1
pretend /proc/sys/kernel/panic 10
pretend /proc/sys/kernel/panic_on_oops 1

# kubelet creates the groups of pods inside this one. With the default weight, all pods together would get as much
# processor time as a single process outside, and miss their probes on a busy machine; they get that of eight.
if [ -f /sys/fs/cgroup/cgroup.controllers ]; then
  sed "s#[a-z]\+#+&#g" /sys/fs/cgroup/cgroup.controllers > /sys/fs/cgroup/cgroup.subtree_control
  mkdir -p "/sys/fs/cgroup/$group"
  echo 800 > "/sys/fs/cgroup/$group/cpu.weight"
else
  for hierarchy in cpu cpuacct cpuset memory devices freezer blkio pids systemd; do mkdir -p "/sys/fs/cgroup/$hierarchy/$group"; done
  for file in cpuset.cpus cpuset.mems; do cat "/sys/fs/cgroup/cpuset/$file" > "/sys/fs/cgroup/cpuset/$group/$file"; done
  echo 8192 > "/sys/fs/cgroup/cpu/$group/cpu.shares"
fi
exec "$@"
