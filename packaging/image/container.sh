# shellcheck shell=bash
# Functions that run an unpacked image as an engine would: in namespaces and a control group of its own, with the
# image's configuration and a read-only root. They need root, a private mount namespace, and a folder in $work.

work=${work:?}
declare -A launchers=()
groups=()

# unpack ARCHIVE NAME: unpacks an OCI archive, which becomes the image of the following containers. Sets $layout,
# $manifest, $config and $root.
unpack() {
  layout=$work/$2.layout root=$work/$2.root
  mkdir "$layout"
  tar -xf "$1" -C "$layout"
  manifest=$(blob '.manifests[0]' "$layout/index.json")
  config=$(blob .config "$manifest")
  umoci --log=error raw unpack --image "$layout:$(reference)" "$root"
  protect_root
}

# protect_root: adds the mount points to $root, and makes it read-only.
protect_root() {
  mkdir -p "$root"/{dev,proc,sys}
  touch "$root/etc/hosts"
  mount --bind -o ro "$root" "$root"
}

reference() {
  jq -r '.manifests[0].annotations["org.opencontainers.image.ref.name"]' "$layout/index.json"
}

# blob DESCRIPTOR_FILTER FILE: prints the path of the blob that a descriptor in FILE names.
blob() {
  echo "$layout/blobs/$(jq -r "$1.digest | sub(\":\"; \"/\")" "$2")"
}

# in_network NAME COMMAND...: runs a command of this machine in a network namespace.
in_network() {
  nsenter --net="$work/$1.net" "${@:2}"
}

make_network() {
  touch "$work/$1.net"
  unshare --net="$work/$1.net" ip link set lo up
}

# create NAME USER MEMORY_BYTES: creates the network, the control group and the volume of a container. The containers
# are connected by a bridge in the network "hub", at $work/NAME.address, and reach nothing else.
create() {
  local name=$1 address=192.0.2.$((${#groups[@]} + 2)) group limit=memory.max
  if [[ ! -e $work/hub.net ]]; then
    make_network hub
    in_network hub sh -ec 'ip link add hub up type bridge; ip address add 192.0.2.1/24 dev hub'
    echo '127.0.0.1 localhost' >"$work/hosts"
  fi
  make_network "$name"
  in_network hub ip link add "to-$name" up master hub type veth peer name eth0 netns "$work/$name.net"
  in_network "$name" sh -ec "ip address add $address/24 dev eth0; ip link set eth0 up; ip route add default dev eth0"
  echo "$address" >"$work/$name.address"
  echo "$address $name" >>"$work/hosts"
  echo "$2" >"$work/$name.user"

  group=/sys/fs/cgroup
  if [[ -d $group/memory ]]; then
    group+=/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup) limit=memory.limit_in_bytes
  fi
  group+=/metastore-${work##*/}-$name
  mkdir "$group"
  groups+=("$group")
  echo "$3" >"$group/$limit"
  ln -s "$group" "$work/$name.group"
  cp -a "$root/var/lib/metastore" "$work/$name.volume"
}

# enter NAME [VARIABLE=VALUE]... COMMAND...: replaces a subshell with a command in a container.
enter() {
  local name=$1 user environment
  shift
  user=$(<"$work/$name.user")
  mapfile -t environment < <(jq -r '.config.Env[]' "$config")
  # shellcheck disable=SC2016 # The inner shell expands them.
  exec nsenter --net="$work/$name.net" unshare --mount --uts sh -ec '
    root=$1 own=$2/$3
    echo 0 >"$own.group/cgroup.procs"
    hostname "$3"
    mount --bind "$own.volume" "$root/var/lib/metastore"
    mount --bind -o ro "$2/hosts" "$root/etc/hosts"
    mount -t tmpfs -o noexec tmpfs "$root/tmp"
    mount -t tmpfs tmpfs "$root/dev"
    cp -a /dev/null /dev/zero /dev/random /dev/urandom "$root/dev"
    group=$root/sys/fs/cgroup
    [ -f "$own.group/memory.max" ] || group=$group/memory
    mount -t tmpfs tmpfs "$root/sys"
    mkdir -p "$group"
    mount --bind -o ro "$own.group" "$group"
    shift 3
    exec "$@"' sh "$root" "$work" "$name" \
    unshare --pid --fork --mount-proc --root="$root" --wd="$(jq -r .config.WorkingDir "$config")" \
    --setuid="${user%:*}" --setgid="${user#*:}" /usr/bin/env -i "${environment[@]}" "$@"
}

# run NAME [VARIABLE=VALUE]... COMMAND...: runs a command in a container until it ends.
run() {
  (enter "$@")
}

# start NAME [VARIABLE=VALUE]... COMMAND...: starts the first process of a container, and waits until it runs or has
# ended. Its output is in $work/NAME.log.
start() {
  enter "$@" >"$work/$1.log" 2>&1 &
  launchers[$1]=$!
  while ! process "$1" >/dev/null && [[ -d /proc/${launchers[$1]} ]]; do
    sleep 0.05
  done
}

# process NAME: prints the id of the first process of a container. Other children of the launcher set the container up.
process() {
  local child
  child=$(pgrep --parent "${launchers[$1]}") && grep -qsP '^NSpid:.*\t1$' "/proc/$child/status" && echo "$child"
}

# stop NAME SIGNAL: ends a container, and returns its exit code.
stop() {
  local launcher=${launchers[$1]}
  kill "-$2" "$(process "$1")"
  unset "launchers[$1]"
  wait "$launcher"
}

# is_healthy NAME: runs the health check of the image.
is_healthy() {
  run "$1" sh -c "$(jq -r '.config.Healthcheck.Test | select(.[0] == "CMD-SHELL")[1] // "false"' "$config")" 2>/dev/null
}

remove_containers() {
  local name
  for name in "${!launchers[@]}"; do
    stop "$name" KILL 2>/dev/null || true
  done
  ((${#groups[@]} == 0)) || rmdir "${groups[@]}"
}
