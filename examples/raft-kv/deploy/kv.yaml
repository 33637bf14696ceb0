apiVersion: v1
kind: Service
metadata:
  name: kv
spec:
  clusterIP: None
  # A pod becomes ready only after it has reached its peers, so their names must resolve earlier.
  publishNotReadyAddresses: true
  selector: {app: kv}
  ports:
    - {name: raft, port: 7000}
    - {name: api, port: 7001}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kv
spec:
  serviceName: kv
  replicas: 3
  # The first pod has no quorum alone, so OrderedReady would never start the second.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: kv}
  template:
    metadata:
      labels: {app: kv}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: kv}
      containers:
        - name: kv
          image: raft-kv:1
          env:
            - name: KV_ORDINAL
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            # This ConfigMap exists only during the first deployment.
            - name: KV_BOOTSTRAP
              valueFrom:
                configMapKeyRef: {name: kv-bootstrap, key: enabled, optional: true}
            - {name: KV_PEERS, value: "kv-0.kv:7000,kv-1.kv:7000,kv-2.kv:7000"}
            - {name: KV_ADDRESS, value: "kv-$(KV_ORDINAL).kv:7000"}
            - {name: KV_BIND, value: 0.0.0.0}
            - {name: KV_API_PORT, value: "7001"}
            - {name: KV_DIRECTORY, value: /data}
            # Unpacks RocksDB's native library under a fixed name, so that crashes leave no copies.
            - {name: ROCKSDB_SHAREDLIB_DIR, value: /tmp}
            - name: JAVA_TOOL_OPTIONS
              value: >-
                -Xmx256m -XX:+ExitOnOutOfMemoryError
                -Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=1
          ports:
            - {name: raft, containerPort: 7000}
            - {name: api, containerPort: 7001}
          startupProbe:
            grpc: {port: 7000, service: alive}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            grpc: {port: 7000, service: alive}
            timeoutSeconds: 5
          readinessProbe:
            grpc: {port: 7000, service: ready}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            # RocksDB and the network buffers use memory outside the heap.
            requests: {cpu: "1", memory: 1536Mi}
            limits: {memory: 1536Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: kv
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: kv}
