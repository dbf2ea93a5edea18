# A cluster of three nodes on Kubernetes 1.27 or newer. docs/operating.md describes how to use and to scale it.
#
#   kubectl create secret generic millrace --from-literal=token="$(openssl rand -hex 32)"
#   kubectl apply -f millrace.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: millrace
  labels: {app.kubernetes.io/name: millrace}
data:
  millrace.properties: |
    # Clients log in over TLS. Only the Kafka clients inside of the pod need no login.
    listeners=SASL_SSL://:9092,PLAINTEXT://127.0.0.1:9094
    sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN
    super.users=User:admin
    # the node issues this certificate to itself
    ssl.keystore.type=PEM
    ssl.keystore.location=/var/lib/millrace/data/server.pem
    log.dirs=/var/lib/millrace/data
    # health checks and metrics; everything else needs a login here, also inside of the pod
    http.listen=:9644
    http.insecure.ok=true
---
# The names of the nodes. They have to be known before a node is ready: the nodes wait for each other.
apiVersion: v1
kind: Service
metadata:
  name: millrace-nodes
  labels: {app.kubernetes.io/name: millrace}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: millrace}
  ports:
    - {name: kafka, port: 9092}
    - {name: cluster, port: 9093}
    - {name: http, port: 9644}
---
# What clients connect to first: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: millrace
  labels: {app.kubernetes.io/name: millrace}
spec:
  selector: {app.kubernetes.io/name: millrace}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: http, port: 9644, targetPort: http}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: millrace
  labels: {app.kubernetes.io/name: millrace}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: millrace}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: millrace
  labels: {app.kubernetes.io/name: millrace}
---
# Before a pod stops, it asks whether it is left over because the StatefulSet was scaled down.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: millrace
  labels: {app.kubernetes.io/name: millrace}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [millrace]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: millrace
  labels: {app.kubernetes.io/name: millrace}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: millrace
subjects:
  - kind: ServiceAccount
    name: millrace
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: millrace
  labels: {app.kubernetes.io/name: millrace}
spec:
  replicas: 3
  serviceName: millrace-nodes
  # After a power failure a node is ready only when others run, too.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {app.kubernetes.io/name: millrace}
  # When the set is scaled to 0, or a node could not be removed, its volume may have the only copies.
  persistentVolumeClaimRetentionPolicy: {whenScaled: Retain, whenDeleted: Retain}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
  template:
    metadata:
      labels: {app.kubernetes.io/name: millrace}
    spec:
      serviceAccountName: millrace
      # The replicas of a node that is removed are copied first. All other stops take seconds.
      terminationGracePeriodSeconds: 86400
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: millrace}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: millrace
          image: millrace:0.4.0
          command: [/bin/sh, -euc]
          args:
            - |
              trap 'exit 143' TERM
              # the data of a node that was removed when the StatefulSet was scaled down
              if [ -e data/removed ]; then mv data removed-data; fi
              rm -rf removed-data

              # A node without data joins any other one that responds. If there is none for some seconds, the first pod
              # begins the cluster.
              join=
              tries=0
              while [ ! -e data/meta.properties ] && [ -z "$join" ]; do
                for other in millrace-0 millrace-1 millrace-2 millrace-3 millrace-4 millrace-5 millrace-6; do
                  if [ "$other" != "$POD" ] && timeout 3 nc -w 2 "$other.$NODES" 9093 </dev/null >/dev/null 2>&1; then
                    join="--join $other.$NODES:9093"
                    break
                  fi
                done
                tries=$((tries + 1))
                if [ "$POD" = millrace-0 ] && [ "$tries" -gt 5 ]; then break; fi
                [ -n "$join" ] || sleep 1
              done

              exec millrace start $join --config /etc/millrace/millrace.properties \
                --set "advertised.listeners=SASL_SSL://$POD.$NODES:9092,PLAINTEXT://127.0.0.1:9094" \
                --set "certificate.hosts=millrace,millrace.$NAMESPACE,millrace.$NAMESPACE.svc"
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: NODES
              value: millrace-nodes.$(NAMESPACE).svc
            - name: MILLRACE_TOKEN
              valueFrom: {secretKeyRef: {name: millrace, key: token}}
            # for commands inside of the pod
            - name: MILLRACE_BOOTSTRAP
              value: 127.0.0.1:9094
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: cluster, containerPort: 9093}
            - {name: http, containerPort: 9644}
          lifecycle:
            preStop:
              exec:
                command:
                  - /bin/sh
                  - -c
                  - |
                    # the output belongs in the log of the container
                    if true 2>/dev/null >>/proc/1/fd/2; then exec >>/proc/1/fd/2 2>&1; fi
                    exec millrace node pre-stop --pod "$POD"
          startupProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/millrace}
            - {name: settings, mountPath: /etc/millrace, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          configMap: {name: millrace}
        - name: tmp
          emptyDir: {}
