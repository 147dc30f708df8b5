#!/usr/bin/env bash
# Btrfs on Linux 7.3, formatted by btrfs-progs 6.2.
#
# Expected: punching a hole frees its blocks, as fallocate(2) says and as on ext4 and XFS.
# Behaviour: a preallocated range is one extent, which Btrfs keeps while any part of it is in use. The hole frees
# nothing, even after a commit. The same writes without preallocation make small extents, which are freed.
# Output seen: "a hole of 30 MiB frees 30 MiB, or 0 MiB after preallocation"
#
# Needs root, a loop device and btrfs-progs. Ends by itself.
set -euo pipefail

work=$(mktemp -d)
trap 'umount "$work/disk" || true; rm -rf "$work"' EXIT
cd "$work"
mkdir disk
truncate --size=2G image
mkfs.btrfs -q image >/dev/null
mount -o loop image disk

free_bytes() { sync --file-system disk && df -B1 --output=avail disk | tail -1; }

freed_mib() {
  dd if=/dev/zero of="$1" bs=1M count=32 oflag=direct conv=notrunc,fsync status=none
  before=$(free_bytes)
  fallocate --punch-hole --offset 1M --length 30M "$1"
  echo $((($(free_bytes) - before) >> 20))
}

plain=$(freed_mib disk/plain)
fallocate --length 32M disk/preallocated
preallocated=$(freed_mib disk/preallocated)
echo "a hole of 30 MiB frees $plain MiB, or $preallocated MiB after preallocation"
((plain == 30 && preallocated == 0)) || { echo "The behaviour has changed."; exit 1; }
