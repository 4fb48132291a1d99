# Simulated cloud volumes with ext4, one for each member. Scripts source it after servers.sh and generator.sh.
# The images are in memory, so that the machine's own disk adds no noise.
# shellcheck shell=bash
# shellcheck disable=SC2154  # servers.sh sets root

# Debian has mkfs.ext4 and losetup there, and "su" does not add these folders.
PATH=$PATH:/usr/sbin:/sbin

# The loop device of each member.
devices=()

build_volume() {
  ((EUID == 0)) || refuse "volumes need root"
  # shellcheck disable=SC2046  # the flags are meant to be split into words
  gcc -O2 -Wall -o "$WORK/cloud-volume" "$root/tests/benchmarks/cloud-volume.c" $(pkg-config --cflags --libs fuse3) -lm ||
    refuse "volumes need gcc, pkg-config and libfuse3-dev"
}

# The folder in which a member's volume is mounted.
volume() { # member
  echo "$WORK/volumes/$1"
}

block_folder() { # member
  echo "/sys/block/${devices[$1]##*/}"
}

attach_volumes() { # latency-millis iops megabytes-per-second
  local m folder
  mkdir -p "$WORK/volumes"
  mount -t tmpfs tmpfs "$WORK/volumes"
  for m in $(members); do
    folder=$(volume "$m")
    mkdir "$folder"
    truncate -s 4G "$folder.image" "$folder.delayed"
    mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$folder.image"
    "$WORK/cloud-volume" "$folder.image" "$folder.delayed" $(($1 * 1000)) "$2" "$3"
    devices[m]=$(losetup --direct-io=on --show --find "$folder.delayed")
    echo 'write through' >"$(block_folder "$m")/queue/write_cache"
    mount "${devices[m]}" "$folder"
  done
}

detach_volumes() {
  local m
  for m in "${!devices[@]}"; do
    umount "$(volume "$m")" || true
    # The next user of the loop device would inherit the setting.
    echo 'write back' >"$(block_folder "$m")/queue/write_cache" || true
    losetup --detach "${devices[m]}"
  done
  devices=()
  if mountpoint -q "$WORK/volumes"; then umount --recursive --lazy "$WORK/volumes"; fi
}

# The mean number of requests that a volume has got so far.
volume_requests() { # reads|writes
  local m
  for m in $(members); do cat "$(block_folder "$m")/stat"; done |
    awk -v kind="$1" '{ sum += kind == "reads" ? $1 : $5 } END { printf "%.0f", sum / NR }'
}

# The milliseconds of one durable write of a block.
write_millis() {
  local write=(dd if=/dev/zero "of=$(volume 1)/probe" bs=4k count=200 status=none) began
  "${write[@]}" conv=fsync
  began=$EPOCHREALTIME
  "${write[@]}" conv=notrunc oflag=direct,dsync
  calculate "($EPOCHREALTIME - $began) * 1000 / 200"
}

# Writes and syncs files of 60 MB on a member's volume, while the file "running" exists.
keep_busy() { # member
  while [ -e "$WORK/running" ]; do dd if=/dev/zero "of=$(volume "$1")/busy" bs=1000000 count=60 conv=fsync status=none; done
}

# Reads the files of both servers' stores now and then, because some machines evict idle pages from their page cache.
keep_cached() {
  local second=0
  while [ -e "$WORK/running" ]; do
    if ((++second % 30 == 0)); then
      # A file that is deleted meanwhile is no failure.
      chrt --idle 0 find "$WORK"/volumes/*/data -type f \( -name db -o -name '*.sst' -o -name '*.blob' \) -exec cat {} + &>/dev/null || true
    fi
    sleep 1
  done
}
