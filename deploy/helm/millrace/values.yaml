# docs/operate/kubernetes.md has examples.

# For the `condition` of a parent chart.
enabled: true
# Objects are named after the release, or RELEASE-nameOverride, or fullnameOverride. Choose before the installation.
nameOverride: ""
fullnameOverride: ""
# Labels of all objects and pods.
commonLabels: {}

image:
  repository: millrace
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The nodes that hold partitions. Without dedicated controllers they also vote on the metadata.
brokers:
  replicas: 3
  # Kubernetes does not allow changing this after the installation.
  storage: {size: 50Gi, className: ""}
  resources:
    requests: {cpu: 500m, memory: 2Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []
  # Default: prefer a different machine for each pod.
  affinity: {}

# Controller-only nodes: 0, 1, 3 or 5.
controllers:
  replicas: 0
  # Takes the votes from brokers that have run without controllers. A rollback cannot undo this.
  exclusive: false
  storage: {size: 10Gi, className: ""}
  resources:
    requests: {cpu: 250m, memory: 2Gi}
    limits: {memory: 2Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Settings of all nodes, from docs/reference/configuration.md.
settings: {}
# More environment variables of all nodes, such as MILLRACE_JVM_OPTS, in the syntax of a container.
env: []
# More volumes of all nodes, such as a CA certificate or a keytab, in the syntax of a pod and of a container.
extraVolumes: []
extraVolumeMounts: []
podLabels: {}
podAnnotations: {}
priorityClassName: ""
# The default name is that of the other objects. The chart binds its roles also to an account that it does not create.
serviceAccount: {create: true, name: ""}
serviceAccountAnnotations: {}
clusterDomain: cluster.local

# Leaves runAsUser, runAsGroup and fsGroup to the cluster, as OpenShift requires.
openShift: false
# Of all pods, and of their containers. null removes a field, but not in the values.yaml of a parent chart.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

security:
  # A Secret whose key `token` has 64 hexadecimal digits. Default: the chart generates the Secret.
  tokenSecret: ""
  # enforced, permissive (resources without an ACL are open to all users) or disabled.
  # auto is enforced, except that a cluster from the manifest of release 0.3 stays as it was.
  acls: auto
  # enabled or disabled. auto is enabled, with the same exception.
  https: auto
  # Besides User:admin.
  superUsers: []

# Default: the nodes issue their own certificates.
tls:
  # A Secret with tls.key, tls.crt and ca.crt.
  secret: ""
  # Or an issuer of cert-manager, such as {name: company, kind: ClusterIssuer}.
  issuerRef: {}
  # Use that certificate for outside clients only. It then needs neither ca.crt nor the names of the Services.
  externalOnly: false

# Access from outside of Kubernetes, through a Service for each broker.
external:
  # None, NodePort or LoadBalancer.
  type: None
  # Advertise POD.DOMAIN instead of the address of the machine or the load balancer.
  domain: ""
  # The node port of the first broker; the other brokers get the next ports. 0 lets Kubernetes choose.
  firstNodePort: 0
  loadBalancerSourceRanges: []
  annotations: {}

# Spread the pods over zones, and use the zone of each pod as its rack.
zones:
  enabled: false
  label: topology.kubernetes.io/zone

objectStore:
  # s3://BUCKET/PREFIX or azure://ACCOUNT/CONTAINER/PREFIX
  url: ""
  endpoint: ""
  region: ""
  # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Default: the role of the service account.
  # For Azure: a Secret with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
  credentialsSecret: ""
  # For Azure, instead of a Secret: the identity that trusts the service account. The default tenant is the cluster's.
  azureWorkloadIdentity: {clientId: "", tenantId: ""}

# If no pod has data, begin with a backup in the object store. Without this, the pods refuse a store that has a cluster.
restore:
  enabled: false
  # The last backup until then, such as "2026-12-24T18:00:00Z". Default: the newest backup.
  at: ""

monitoring:
  # A Secret whose key `token` is the bearer token that /metrics requires. Default: NAME-metrics, which the chart creates
  # for the ServiceMonitor. Without the Secret, nobody can read the metrics. Tools that use `helm template` need your own.
  tokenSecret: ""
  # These two need the Prometheus Operator.
  serviceMonitor: {enabled: false, interval: 30s, labels: {}}
  alerts: {enabled: false, labels: {}}
  # A ConfigMap for Grafana's sidecar.
  dashboard: {enabled: false, labels: {grafana_dashboard: "1"}}

# Runs `millrace apply` after each installation and upgrade.
apply:
  # The owner and the lists of docs/operate/apply.md: topics, views, queues, schemas, users, acls and quotas.
  objects: {}
  # Lets the objects lose records. Otherwise such a change fails the Job, and nothing is changed.
  allowLoss: false
  # A Secret with the variables that `password-env` names.
  passwordsSecret: ""

# Do not set this. It tells these defaults from earlier ones, which `helm upgrade --reuse-values` keeps.
valuesVersion: 2
