# A Spring Boot program with MetaStore's starter, metastore-backup-s3, Actuator and a web server. Its pods form one cluster.
# Set your image and your bucket below, and run:
#   kubectl create secret generic shop-cluster --from-literal=token="$(openssl rand -hex 16)"
#   kubectl create secret generic shop-bucket --from-literal=AWS_ACCESS_KEY_ID=... --from-literal=AWS_SECRET_ACCESS_KEY=...
#   kubectl apply -f deployment.yaml
#
# If all pods are deleted at once, the next ones restore the data from the bucket, which takes about two minutes.
# After a crash, the writes of the last minute may be lost.
#
# To go back to a point in time:
#   1. kubectl delete deployment shop --cascade=foreground
#   2. Add these lines above "containers", with your time and MetaStore's image, and apply this file.
#      runAsUser must be the user of your program's image.
#        initContainers:
#          - name: restore
#            image: registry.example.com/metastore:VERSION
#            args: [snapshot, restore, "s3://your-bucket/shop?region=eu-west-1", "--until=2026-12-22T17:29:59Z",
#                   --data-dir=/data/metastore]
#            envFrom: [{secretRef: {name: shop-bucket}}]
#            securityContext: {runAsUser: 1000}
#            volumeMounts: [{name: data, mountPath: /data}]
#   3. When all pods are ready, remove those lines and apply this file again. Otherwise the next loss of all pods
#      would go back to that time too.
apiVersion: v1
kind: Service
metadata:
  name: shop-peers
spec:
  clusterIP: None
  # A pod becomes ready only after it has found the others. And new pods must also see a cluster that has no leader.
  publishNotReadyAddresses: true
  selector:
    app: shop
  ports:
    - name: peer
      port: 2380
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  # Each write is on two disks. The price: two pods must run, so never scale down to one.
  # Delete one pod at a time. If two go before a successor runs, the cluster pauses until it has restored itself.
  # If two crash and lose their disks, it needs a recovery by hand.
  replicas: 3
  # An old pod stops only when its successor has been ready for this long. So a release that crashes soon replaces no pod.
  minReadySeconds: 30
  strategy:
    # Never Recreate, which deletes all copies of the data.
    type: RollingUpdate
    rollingUpdate:
      # Fewer than the three founders, so that the new pods alone cannot found a cluster.
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      # A stop usually takes seconds. But the last pods stay until the archive has every write, for up to ten minutes.
      # Before that, Spring waits for its requests and jobs. A pod that is killed earlier takes writes with it.
      terminationGracePeriodSeconds: 720
      # Prefers a node of its own for each pod. DoNotSchedule would insist, and could block a rollout.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: shop
          # Only pods of the same release count, because the old ones are about to go. Needs Kubernetes 1.27.
          matchLabelKeys:
            - pod-template-hash
      containers:
        - name: shop
          image: registry.example.com/shop:1
          # Add what your program needs. Without requests, a busy node starves the pods, and they lose their leader.
          # Java takes a quarter of the memory for its heap. The store also needs memory outside the heap.
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
            limits:
              memory: 1Gi
          # With a workload identity, set the pod's serviceAccountName instead.
          envFrom:
            - secretRef:
                name: shop-bucket
          env:
            - name: METASTORE_EMBEDDED_DIRECTORY
              value: /data/metastore
            # Without a limit, the store grows with each write.
            - name: METASTORE_EMBEDDED_MAINTENANCE_HISTORY
              value: 1h
            # Each cluster needs a prefix of its own.
            - name: METASTORE_EMBEDDED_ARCHIVE_TARGET
              value: s3://your-bucket/shop?region=eu-west-1
            # Pods without a cluster wait until they can read the bucket, also at the first start.
            - name: METASTORE_EMBEDDED_ARCHIVE_RESTORELOSTCLUSTER
              value: "true"
            - name: METASTORE_AUTOCLUSTER_ADDRESSES
              value: shop-peers:2380
            - name: METASTORE_AUTOCLUSTER_TOKEN
              valueFrom:
                secretKeyRef:
                  name: shop-cluster
                  key: token
            # A free vote goes to the node with the fewest voters.
            - name: METASTORE_AUTOCLUSTER_NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            # A pod that has lost its cluster is not ready either. A pod with a full store stays ready.
            - name: MANAGEMENT_ENDPOINT_HEALTH_GROUP_READINESS_INCLUDE
              value: readinessState,metastore
          # A start may copy a large store, and ends by itself if it fails. So it gets a day.
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: 8080
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 17280
          # Fails when the member has stopped for good, but not when it lacks a quorum.
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: 8080
            timeoutSeconds: 5
            failureThreshold: 6
            # The container starts again on the same disk, so it need not complete the archive.
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: 8080
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - name: data
              mountPath: /data
      volumes:
        - name: data
          emptyDir: {}
---
# When nodes are drained, the pods leave one at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: shop
