# shellcheck shell=bash
# Functions that make a Kubernetes cluster of one node inside the namespaces of packaging/kubelet/test. Its store is
# kubeadm's static pod with etcd. The rest of the control plane runs as processes, and dnsmasq stands in for CoreDNS.

work=${work:?} logs=${logs:?} tools=${tools:?}
address=192.0.2.1 repository=registry.example.org/metastore
export KUBECONFIG=/etc/kubernetes/super-admin.conf CONTAINERD_NAMESPACE=k8s.io

claim() {
  echo "[$SECONDS s] $1" >&3
}

# await COMMAND...: repeats a command until it succeeds.
await() {
  local deadline=$((SECONDS + 600))
  until "$@" >"$logs/await.log" 2>&1; do
    ((SECONDS < deadline)) || fail "still fails: $*: $(<"$logs/await.log")"
    sleep 2
  done
}

# daemon PROGRAM ARGUMENT...
daemon() {
  "$@" >"$logs/$1.log" 2>&1 &
}

# isolate: keeps all that the node writes away from the machine.
isolate() {
  local folder setting controllers
  # An overlay may cover the checkout.
  mkdir "$work/logs"
  mount --bind "$logs" "$work/logs"
  logs=$work/logs
  for folder in etc usr var; do
    mkdir "$work/$folder" "$work/$folder.work"
    mount -t overlay -o "lowerdir=/$folder,upperdir=$work/$folder,workdir=$work/$folder.work" overlay "/$folder"
  done
  mkdir -p "$work/lib" /etc/kubernetes /etc/cni
  mount --bind "$work/lib" /var/lib
  mount --bind "$logs" /var/log
  for folder in /run /etc/kubernetes /etc/cni /sys/fs/cgroup; do
    mount -t tmpfs tmpfs "$folder"
  done
  while IFS=: read -r _ controllers _; do
    [[ -n $controllers ]] || continue
    mkdir "/sys/fs/cgroup/${controllers#name=}"
    mount -t cgroup -o "${controllers/name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
  done </proc/self/cgroup

  # The kubelet writes these settings, which belong to no namespace. It gets plain files in their place.
  for folder in vm kernel fs; do
    mount --bind -o ro "/proc/sys/$folder" "/proc/sys/$folder"
  done
  for setting in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
    cat "/proc/sys/$setting" >"$work/${setting##*/}"
    mount --bind "$work/${setting##*/}" "/proc/sys/$setting"
  done

  ip link set lo up
  ip link add pods address 02:00:00:00:00:01 up type bridge
  ip address add "$address/24" dev pods
  rm -f /etc/resolv.conf
  echo "nameserver $address" >/etc/resolv.conf
}

start_containerd() {
  mkdir /etc/cni/net.d
  jq -n '{cniVersion: "1.0.0", name: "pods",
    plugins: [{type: "bridge", bridge: "pods", ipam: {type: "host-local", subnet: "192.0.2.0/24"}}]}' \
    >/etc/cni/net.d/pods.conflist
  cat >"$work/containerd.toml" <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/node:pause"
# The pods get no advantage over the machine's processes, and load no profile into its kernel.
restrict_oom_score_adj = true
disable_apparmor = true
cni = {bin_dir = "$tools/usr/lib/cni"}
END
  daemon containerd --config="$work/containerd.toml"
  await ctr version
}

# import_image ARCHIVE TAG
import_image() {
  ctr images import "$1"
  ctr images tag "$(tar -xOf "$1" index.json | jq -r '.manifests[0].annotations["io.containerd.image.name"]')" \
    "$repository:$2"
}

# build_node_images ARCHIVE: builds the images of the sandbox and of etcd on the base layer of ours.
build_node_images() {
  local images=$work/images
  tar -xOf "$1" "$(tar -xOf "$1" manifest.json | jq -r '.[0].Layers[0]')" | gzip -d >"$work/base.tar"
  # Debian's etcd is older than two of kubeadm's flags.
  cat >"$work/etcd" <<'END'
#!/bin/sh
exec /usr/bin/etcd $(printf '%s\n' "$@" | grep -v -e feature-gates -e watch-progress)
END
  tar -cf "$work/etcd.tar" --mode=755 --transform='s,^etcd,usr/sbin/&,' -C "$work" etcd -C / usr/bin/etcd
  umoci init --layout "$images"
  umoci new --image "$images:pause"
  umoci raw add-layer --image "$images:pause" "$work/base.tar"
  umoci config --image "$images:pause" --config.env=PATH=/usr/sbin:/usr/bin --config.cmd=sleep --config.cmd=1000000
  umoci raw add-layer --image "$images:pause" --tag etcd "$work/etcd.tar"
  tar -c -C "$images" . | ctr images import --base-name localhost/node -
  ctr images tag localhost/node:etcd "$(sed -n 's/^ *image: //p' /etc/kubernetes/manifests/etcd.yaml)"
}

run_kubeadm() {
  local phase
  cat >"$work/kubeadm.yaml" <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $address}
nodeRegistration: {name: node, criSocket: "unix:///run/containerd/containerd.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
encryptionAlgorithm: ECDSA-P256
END
  for phase in certs/all kubeconfig/all etcd/local control-plane/all; do
    kubeadm init phase "${phase%/*}" "${phase#*/}" --config="$work/kubeadm.yaml" 2>&1
  done
  mv /etc/kubernetes/manifests/kube-*.yaml "$work"
}

start_kubelet() {
  cat >"$work/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
staticPodPath: /etc/kubernetes/manifests
authentication: {x509: {clientCAFile: /etc/kubernetes/pki/ca.crt}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$address]
clusterDomain: cluster.local
failSwapOn: false
makeIPTablesUtilChains: false
oomScoreAdj: 0
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}
END
  daemon kubelet --config="$work/kubelet.yaml" --kubeconfig=/etc/kubernetes/kubelet.conf --hostname-override=node \
    --node-ip="$address"
}

# start_component NAME FLAG...: runs the command of kubeadm's manifest.
start_component() {
  local flags
  mapfile -t flags < <(sed -n 's/^    - --/--/p' "$work/$1.yaml")
  daemon "$1" "${flags[@]}" "${@:2}"
}

# serve_names: answers for Services with the addresses of their pods, as for headless ones, and for those pods.
serve_names() {
  local dns slice hosts
  mkdir "$work/hosts"
  dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --addn-hosts="$work/hosts" &
  dns=$!
  while :; do
    kubectl get endpointslices --watch --output-watch-events --output=json |
      jq --unbuffered -r '.object.metadata as $slice | $slice.name + " " + ([select(.type != "DELETED").object.endpoints[]?
        | select(.conditions.ready) | "\($slice.labels["kubernetes.io/service-name"]).default.svc.cluster.local" as $service
        | "\(.addresses[0]) \($service)", "\(.addresses[0]) \(.hostname // empty).\($service)"]
        | join(","))' |
      while read -r slice hosts; do
        tr , '\n' <<<"$hosts" >"$work/hosts/$slice"
        kill -HUP "$dns"
      done || sleep 1
  done
}

# make_volumes: creates local volumes that belong to root, as a provisioner would.
make_volumes() {
  local number
  for number in {1..30}; do
    mkdir -p "/var/lib/volumes/v$number"
    jq -n --arg name "v$number" '{apiVersion: "v1", kind: "PersistentVolume", metadata: {$name}, spec: {
      capacity: {storage: "20Gi"}, accessModes: ["ReadWriteOnce"], local: {path: "/var/lib/volumes/\($name)"},
      nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: "kubernetes.io/os", operator: "Exists"}]}]}}}}'
  done | kubectl create --filename=-
}

# start_node ARCHIVE PREVIOUS_ARCHIVE: sets $version to that of the chart.
start_node() {
  claim 'containerd has the images'
  version=$(helm show chart packaging/helm/metastore 2>&1 | sed -n 's/^appVersion: //p')
  isolate
  start_containerd
  run_kubeadm
  build_node_images "$1"
  import_image "$2" previous
  import_image "$1" "$version"
  mkdir "$work/image"
  ctr images mount "$repository:$version" "$work/image"
  PATH=$PATH:$work/image/opt/metastore/bin

  claim "the kubelet runs kubeadm's etcd, and the node is ready"
  start_kubelet
  await curl -sSf http://127.0.0.1:2381/health
  start_component kube-apiserver
  await kubectl get --raw=/readyz
  # Without elections, these two outlast the switch of the store.
  start_component kube-controller-manager --leader-elect=false
  start_component kube-scheduler --leader-elect=false
  daemon serve_names
  make_volumes
  await kubectl wait --for=condition=Ready node/node
  await kubectl get serviceaccount/default
}
