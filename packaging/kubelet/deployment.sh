# shellcheck shell=bash
# Scenarios of packaging/kubelet/test that run examples/kubernetes/deployment.yaml as it is.

work=${work:?} address=${address:?}

# import_program: gives the node the image that the example names. Its port for clients lets the scenarios see the data.
import_program() {
  local images=$work/images
  umoci raw add-layer --image "$images:pause" --tag shop "$work/program/layer.tar"
  umoci config --image "$images:shop" --config.user=1000 --config.env=METASTORE_EMBEDDED_CLIENTADDRESS=0.0.0.0:2379 \
    --config.cmd={/shop/runtime/bin/java,-XX:TieredStopAtLevel=1,-jar,/shop/reports.jar}
  tar -c -C "$images" . | ctr images import --base-name localhost/node -
  ctr images tag localhost/node:shop registry.example.com/shop:1
}

start_bucket() {
  mkdir /var/lib/bucket
  jq -n '{identities: [{name: "shop", actions: ["Read", "Write", "List"],
    credentials: [{accessKey: "shop", secretKey: "secret"}]}]}' >"$work/s3.json"
  daemon weed -logtostderr server -dir=/var/lib/bucket -ip="$address" -master.telemetry=false -master.peers=none \
    -master.volumeSizeLimitMB=256 -volume.max=64 -volume.minFreeSpace=0 -s3 -s3.config="$work/s3.json" \
    -filer.localSocket=/run/filer.sock -s3.localSocket=/run/s3.sock -s3.port.iceberg=0
  await curl -sSf "http://$address:8333/status"
  await curl -sSf --request POST "http://$address:8888/buckets/your-bucket/"
}

shop_pods() {
  kubectl get pods --selector=app=shop "$@"
}

# shop_client ADDRESS ARGUMENT...
shop_client() {
  etcdctl --endpoints="$1:2379" --dial-timeout=60s --command-timeout=60s "${@:2}"
}

# shop_members ADDRESS: prints the numbers of voters and of members.
shop_members() {
  shop_client "$1" member list | awk '/false$/ { voters++ } END { print voters, NR }'
}

shop_states() {
  shop_pods --output=json | jq -r '[.items[].status.containerStatuses[0].ready] | "\(length) \(all)"'
}

# shop_settles REPLICAS: waits for so many ready pods, three of which vote. Checks that none was restarted, and that
# each has one key for each call so far. So a key is written right before the next step.
shop_settles() {
  local pod pods
  await is "$1 true" shop_states
  read -ra pods <<<"$(shop_pods --output=jsonpath='{.items[*].status.podIP}')"
  await is "3 $1" shop_members "${pods[0]}"
  is 0 jq '[.items[].status.containerStatuses[0].restartCount] | add' <(shop_pods --output=json)
  shop_client "${pods[0]}" put "order/$((++orders))" paid
  for pod in "${pods[@]}"; do
    is "$orders" grep -c order/ <(shop_client "$pod" get --prefix --keys-only order/)
  done
}

# deploy_shop: applies the example, unless an earlier scenario has done so.
deploy_shop() {
  ! kubectl get deployment/shop >/dev/null 2>&1 || return 0
  uninstall_chart
  claim 'the example Deployment founds a cluster'
  import_program
  start_bucket
  kubectl create secret generic shop-cluster --from-literal=token=shop
  kubectl create secret generic shop-bucket --from-literal={AWS_ACCESS_KEY_ID=shop,AWS_SECRET_ACCESS_KEY=secret} \
    --from-literal={AWS_ENDPOINT_URL="http://$address:8333",AWS_EC2_METADATA_DISABLED=true}
  kubectl apply --filename=examples/kubernetes/deployment.yaml
  orders=0
  shop_settles 3
}

scenario_rollout() {
  deploy_shop
  claim 'a rolling update replaces all pods'
  kubectl rollout restart deployment/shop
  kubectl rollout status deployment/shop --timeout=15m
  shop_settles 3
}

scenario_replicas() {
  deploy_shop
  claim 'the Deployment scales to five and back'
  kubectl scale deployment/shop --replicas=5
  shop_settles 5
  kubectl scale deployment/shop --replicas=3
  shop_settles 3
}

scenario_deletion() {
  deploy_shop
  claim 'all pods are deleted at once'
  kubectl delete pods --selector=app=shop
  shop_settles 3
}

scenario_latecomers() {
  deploy_shop
  claim 'two pods are gone before their successors can start'
  kubectl cordon node
  shop_pods --output=name | sed 1d | xargs kubectl delete
  kubectl uncordon node
  shop_settles 3
}
