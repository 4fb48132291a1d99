# docs/kubernetes.md explains the chart. values.schema.json refuses unknown keys and wrong values.

# Voters. Three survive the loss of one, five the loss of two. Change it with helm upgrade, not with kubectl scale.
replicaCount: 3

# Members without a vote that serve clients, with a StatefulSet and a Service of their own.
readReplicas:
  # 0 to 50. Without a number, the release has no objects for read replicas.
  count: null
  # Default: the voters' resources.
  resources: {}
  # Flags that add to the voters' settings, or replace them.
  settings: {}
  # Each replica's volume, which is deleted with its pod. Default: persistence.size.
  size: ''
  # Default: no claim, but an emptyDir on the node's disk.
  storageClass: ''

image:
  # Where you have pushed the image.
  repository: metastore
  # Default: the version of the chart.
  tag: ''
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# Name of the StatefulSet and of the Service for clients. Default: the release's name, with "-metastore" if it lacks that.
fullnameOverride: ''
clusterDomain: cluster.local

# In a cluster with IPv6: '[::]'
listenAddress: 0.0.0.0
ports:
  client: 2379
  peer: 2380
  # Metrics and probes, without TLS.
  metrics: 2381

# Further flags of metastore serve, without the dashes.
settings:
  auto-compaction-retention: 1h
  # An archive in a bucket. Its credentials come from env or serviceAccountName.
  # archive-dir: s3://bucket/prefix?region=eu-west-1

# The heap and the caches follow the memory limit, which is at least 384Mi.
# Half a CPU serves 150 writes per second. Set no CPU limit below 1: a new member needs more while it compiles its code.
resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 1Gi

# Each member's volume. Kubernetes refuses to change this after the installation.
persistence:
  size: 8Gi
  # Default: the cluster's default class.
  storageClass: ''

# Each member saves snapshots on a second volume. Only schedule and keep can change after the installation.
snapshots:
  enabled: true
  # An interval such as 6h, or times of the day in UTC such as '02:30,14:30'.
  schedule: 6h
  # If fewer fit, the oldest ones make room for a new one.
  keep: 8
  # At least two snapshots must fit, so more than twice persistence.size. An installed release keeps its size.
  size: 20Gi
  storageClass: ''
  # A ReadWriteMany claim for all members, instead of a volume for each.
  existingClaim: ''

# TLS for clients and between the members. It needs either secretName or certManager.issuerRef.
tls:
  enabled: false
  # A secret with tls.crt, tls.key and ca.crt.
  secretName: ''
  certManager:
    # Such as {name: my-ca, kind: ClusterIssuer}. The issuer must fill ca.crt, as CA issuers do.
    issuerRef: {}
  # Clients need a certificate of the same CA.
  clientAuth: true

# Clients need a password or a certificate (tls.clientAuth), unless allowAnonymousClients is true.
# The members turn authentication on, with the password of rootPasswordSecret, before they serve a client.
enableAuthentication: false
# A secret with root's password in the key "password". Keep it up to date, because new pods and scaling down need it.
rootPasswordSecret: ''
# Allows a release in which every pod of the Kubernetes cluster can read and change all keys.
allowAnonymousClients: false

# required: at most one member on a node. preferred: members share a node if there are too few.
antiAffinity: preferred
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ''
# An existing service account, such as one with a workload identity for a bucket.
serviceAccountName: ''
podAnnotations: {}
podLabels: {}
# Further environment variables, as in a container.
env: []

# Where the platform assigns the ids, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# Only members may connect to the peer port.
networkPolicy:
  enabled: true

monitoring:
  # For the Prometheus operator.
  serviceMonitor: false
  # A PrometheusRule, and a ConfigMap with the label grafana_dashboard. Both cover all clusters that Prometheus
  # scrapes, so one release with them is enough.
  alerts: false
  dashboard: false
  interval: 30s
  # Labels by which your Prometheus selects these objects.
  labels: {}
