# shellcheck shell=bash
# Scenarios of packaging/kubelet/test.

work=${work:?} repository=${repository:?}
chart=packaging/helm/metastore
# Five members must fit on a small node.
values=image.repository=$repository,allowAnonymousClients=true,resources.requests.cpu=100m
values+=,resources.requests.memory=384Mi,resources.limits.memory=384Mi

# manual HEADING LANGUAGE: prints the first block in a language below a heading of the page on Kubernetes.
manual() {
  awk -v heading="### $1" -v fence="\`\`\`$2" '
    inside && /^```/ { exit }
    inside { print }
    $0 == heading { here = 1 }
    here && $0 == fence { inside = 1 }' docs/kubernetes.md
}

# is EXPECTED COMMAND...
is() {
  local actual
  actual=$("${@:2}") || return
  [[ $actual == "$1" ]] || {
    echo "${*:2}: expected '$1', but was '$actual'" >&2
    return 1
  }
}

# client ORDINAL ARGUMENT...: runs etcdctl against a pod of the StatefulSet $set.
client() {
  etcdctl --endpoints="$set-$1.$set-peers.default.svc.cluster.local:2379" --dial-timeout=60s --command-timeout=60s "${@:2}"
}

voters() {
  client 0 member list | grep -c ', started, .*false$'
}

# settles REPLICAS: waits for the rollout, and checks that each pod is a voter with one key for each call so far.
settles() {
  local ordinal
  kubectl rollout status "statefulset/$set" --timeout=30m
  await is "$1 $1" kubectl get "statefulset/$set" --output=jsonpath='{.status.replicas} {.status.readyReplicas}'
  await is "$1" voters
  client 0 put "step/$((++steps))" value
  for ((ordinal = 0; ordinal < $1; ordinal++)); do
    is "$steps" grep -c step/ <(client "$ordinal" get --prefix --keys-only step/)
  done
}

# Every run begins with this, because Debian's etcd lacks the paths of kubeadm's probes.
switch_from_etcd() {
  claim "the manual's steps switch the control plane from etcd"
  kubectl create configmap before --from-literal=store=etcd
  mkdir /etc/kubernetes/patches
  manual kubeadm yaml >/etc/kubernetes/patches/etcd.yaml
  bash -ec "$(manual kubeadm sh)"
  await curl -sSf http://127.0.0.1:2381/readyz
  grep -q ^metastore_build_info <(curl -s http://127.0.0.1:2381/metrics)
  await is etcd kubectl get configmap/before --output=jsonpath='{.data.store}'
  await is '0 true 0' kubectl get --namespace=kube-system pod/etcd-node --output=jsonpath='{..runAsUser} {..ready} {..restartCount}'
}

# install_chart [TAG]: installs three members, unless an earlier scenario has done so.
install_chart() {
  ! helm status store >/dev/null 2>&1 || return 0
  set=store-metastore steps=0
  claim 'helm installs three members'
  helm install store "$chart" --set "$values${1:+,image.tag=$1}"
  settles 3
}

uninstall_chart() {
  helm status store >/dev/null 2>&1 || return 0
  helm uninstall store --wait
  kubectl delete pvc data-store-metastore-{0,1,2}
}

scenario_upgrade() {
  uninstall_chart
  install_chart previous
  claim 'an upgrade replaces the image'
  helm upgrade store "$chart" --set "$values"
  settles 3
}

scenario_losses() {
  install_chart
  claim 'a deleted pod returns'
  kubectl delete "pod/$set-1"
  settles 3

  claim 'a member returns without its volume'
  kubectl delete "pvc/data-$set-0" "pod/$set-0"
  settles 3
}

scenario_scale() {
  install_chart
  claim "the manual's commands scale to five and back"
  bash -ec "$(manual Scale sh | head -n 1)"
  settles 5
  bash -ec "$(manual Scale sh | tail -n +2)"
  settles 3
}

scenario_memory() {
  local restarts
  install_chart
  claim 'no pod is killed when it stores more than its memory limit'
  restarts=$(kubectl get pods --output=jsonpath='{..restartCount}')
  metastore bench put --endpoints "$set-0.$set-peers.default.svc.cluster.local:2379" --total 30000 --key-space 30000 \
    --val-size 16384 --clients 64 --warmup 0s --give-up 60s
  is value kubectl exec "$set-0" -- metastore get step/1 --command-timeout=60s
  kubectl exec "$set-0" -- grep -E '^(rss |cache |[0-9])' /sys/fs/cgroup/memory/memory.{stat,max_usage_in_bytes}
  settles 3
  is "$restarts" kubectl get pods --output=jsonpath='{..restartCount}'
}

# sync_release VALUES: does what Argo CD does: it renders without a cluster, runs the hook, and then applies the other objects.
sync_release() {
  helm template gitops "$chart" --set "$values,$1" --show-only templates/scale-down.yaml | kubectl create --filename=-
  kubectl wait "job/$set-scale-down" --for=jsonpath='{.status.conditions[0]}' --timeout=5m
  kubectl logs "job/$set-scale-down"
  kubectl wait "job/$set-scale-down" --for=condition=Complete
  kubectl delete "job/$set-scale-down" --cascade=foreground
  helm template gitops "$chart" --set "$values,$1" --no-hooks | kubectl apply --filename=-
}

scenario_template() {
  local set=gitops-metastore steps=0
  uninstall_chart
  claim 'the first sync passes its hook, though a secret is missing'
  # No volume has this class, so the third pod never runs.
  jq -n --arg name "data-$set-2" '{apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: {$name}, spec:
    {storageClassName: "none", accessModes: ["ReadWriteOnce"], resources: {requests: {storage: "8Gi"}}}}' |
    kubectl create --filename=-
  sync_release replicaCount=3,rootPasswordSecret=later
  await is 'true true' kubectl get pods "$set"-{0,1} --output=jsonpath='{..started}'

  claim 'a sync scales to one member if the third pod never ran'
  sync_release replicaCount=1
  settles 1
  kubectl delete pvc "data-$set"-{1,2}

  claim 'syncs scale to three and back'
  sync_release replicaCount=3
  settles 3
  sync_release replicaCount=1
  settles 1
}
