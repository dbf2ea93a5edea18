# A cluster of three nodes on Kubernetes 1.27 or newer. docs/operate/kubernetes.md describes how to use and to scale it.
# generate.sh makes this file from the Helm chart.
#
#   kubectl create secret generic millrace --from-literal=token="$(openssl rand -hex 32)"
#   kubectl apply -f millrace.yaml
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/part-of: millrace
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app.kubernetes.io/name: millrace}}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/part-of: millrace
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: millrace-settings
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/part-of: millrace
data:
  millrace.properties: |
    # Your settings; docs/reference/configuration.md lists them.
  cluster.env: |
    PEERS=millrace-0.millrace-nodes.$NAMESPACE.svc:9093,millrace-1.millrace-nodes.$NAMESPACE.svc:9093,millrace-2.millrace-nodes.$NAMESPACE.svc:9093
  defaults.properties: |
    log.dirs=/var/lib/millrace/data
    listener.security.protocol.map=SASL_SSL:SASL_SSL,EXTERNAL:SASL_SSL,PLAINTEXT:PLAINTEXT
    sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512,PLAIN
    ssl.keystore.type=PEM
    http.listen=:9644
    # HTTP clients log in with a password or a token, and need no certificate.
    http.insecure.ok=true
    monitoring.listen=:9645
    # The first pod may have lost its disk while the other pods are down. For a single node, set this to false.
    cluster.await.second.node=true
  login.sh: |
    # Sourced by the other scripts. Commands in pods log in as a super user whose password is derived from the token.
    operator=millrace-operator

    # password_of TOKEN: nodes derive the same from the token in use, also after it was replaced
    password_of() {
      case $1 in
        millrace-*) digits=$(echo "${1#millrace-}" | tr _- /+ | base64 -d | od -An -v -tx1 -N 32) ;;
        *) digits=$1 ;;
      esac
      printf '%s:%s' "$operator" "$(echo "$digits" | tr -d '[:space:]' | tr A-F a-f)" | sha256sum | cut -c1-64
    }

    login_module='org.apache.kafka.common.security.plain.PlainLoginModule required'
    plain_users=listener.name.sasl_ssl.plain.sasl.jaas.config

    # read_setting NAME FILE...: prints the last value in those property files that exist
    read_setting() {
      name=$1
      shift
      for file; do
        [ ! -e "$file" ] || sed -n -e '/^[[:space:]]*[#!]/d' -e :join -e '/\\$/{N;s/\\\n[[:space:]]*//;bjoin' -e '}' \
          -e "s/^[[:space:]]*$name *[=:] *//p" "$file"
        echo
      done | grep . | tail -n 1
    }

    # add_operator FILE...: prints the login module of PLAIN, with the users of the property files and the operator
    add_operator() {
      module=$(read_setting $plain_users "$@")
      case ${module:="$login_module;"} in
        *\;*) printf '%s user_%s="%s";\n' "${module%;*}" "$operator" "$(password_of "$MILLRACE_TOKEN")" ;;
        *) echo "$plain_users must end with ';', so that $operator can be added to it" >&2 && return 2 ;;
      esac
    }

    # write_secret FILE: replaces the file with standard input
    write_secret() {
      (umask 077 && cat >"$1.new")
      mv "$1.new" "$1"
    }

    # write_command_config HOST CA_FILE TOKEN
    write_command_config() {
      write_secret "$MILLRACE_COMMAND_CONFIG" <<END
    bootstrap.servers=$1:9092
    security.protocol=SASL_SSL
    sasl.mechanism=PLAIN
    sasl.jaas.config=$login_module username="$operator" password="$(password_of "$3")";
    ssl.truststore.type=PEM
    ssl.truststore.location=$2
    END
    }
  start.sh: |
    # Starts the node of a pod, in the directory of its volume. The StatefulSet and cluster.env set the upper-case
    # variables. The node itself decides whether it begins, joins or restores a cluster.
    trap 'exit 143' TERM
    . /etc/millrace/login.sh
    . /etc/millrace/cluster.env

    legacy_settings=/etc/millrace-legacy/millrace.properties
    listeners=SASL_SSL://:9092
    advertised=SASL_SSL://$POD.$NODES:9092
    keystore=$PWD/data/server.pem

    setting() { printf '%s=%s\n' "$1" "$2" >>/tmp/pod.properties; }

    add_listener() {
      listeners=$listeners,$1://$2
      advertised=$advertised,$1://$3
    }

    # The volume may have the data of a node that was removed when the StatefulSet was scaled down.
    delete_removed_node() {
      if [ -e data/removed ]; then mv data removed-data; fi
      rm -rf removed-data
    }

    # ACLs and HTTPS are on, unless the ConfigMap of release 0.3 is there and the volume has not run without it.
    # After a rollback, earlier charts need the marker file to keep them on.
    set_security_defaults() {
      if [ ! -e data/secure-defaults ] && [ ! -e $legacy_settings ]; then
        mkdir -p -m 700 data
        touch data/secure-defaults
        sync data/secure-defaults data .
      fi
      if [ ! -e $legacy_settings ] || [ -e data/secure-defaults ]; then
        : "${ACLS:=enforced}" "${HTTPS:=enabled}"
      elif [ -z "${ACLS:-}" ] || [ -z "${HTTPS:-}" ]; then
        echo "WARN this cluster keeps the security settings of release 0.3; to turn on ACLs and HTTPS," \
          "see 'Upgrade from the manifest of 0.3' in CHANGELOG.md" >&2
        add_listener PLAINTEXT 127.0.0.1:9094 127.0.0.1:9094
      fi
    }

    # The token on the volume may have replaced the token in the Secret.
    follow_token() {
      token=$(head -n 1 data/cluster.key 2>/dev/null) || token=$MILLRACE_TOKEN
      [ "$token" != "${followed_token:-}" ] || return 0
      write_command_config "$POD.$NODES" "${CA_FILE:-$PWD/data/ca.pem}" "$token" && followed_token=$token
    }

    configure_access() {
      legacy_users=$(read_setting super.users $legacy_settings)
      setting super.users "User:admin;User:$operator${SUPER_USERS:+;$SUPER_USERS}${legacy_users:+;$legacy_users}"
      module=$(add_operator $legacy_settings /etc/millrace/millrace.properties)
      setting $plain_users "$module"
      follow_token
      while sleep 2 && kill -0 $$; do follow_token || true; done >/dev/null 2>&1 &

      authorizer=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      case ${ACLS:-} in
        enforced) setting authorizer.class.name $authorizer && setting allow.everyone.if.no.acl.found false ;;
        permissive) setting authorizer.class.name $authorizer && setting allow.everyone.if.no.acl.found true ;;
        disabled) setting authorizer.class.name '' ;;
        ?*) echo "ACLS must be enforced, permissive or disabled" >&2 && exit 2 ;;
      esac
    }

    # A node reads its key and certificate from one file, and reloads the file when it changes.
    copy_certificate() {
      pem=$(cat /etc/millrace-tls/tls.key && echo && cat /etc/millrace-tls/tls.crt) || return
      if [ "$pem" != "${copied_pem:-}" ]; then echo "$pem" | write_secret /tmp/tls.pem; fi
      copied_pem=$pem
    }

    configure_tls() {
      if [ -n "${TLS_SECRET_FOR:-}" ]; then
        copy_certificate
        while sleep 10; do copy_certificate || echo "WARN cannot read the certificate; the old one stays" >&2; done &
        setting ssl.allow.dn.changes true
        setting ssl.allow.san.changes true
      fi
      case ${TLS_SECRET_FOR:-} in
        all) keystore=/tmp/tls.pem ;;
        external) setting listener.name.external.ssl.keystore.location /tmp/tls.pem ;;
      esac
      setting ssl.keystore.location "$keystore"
      setting certificate.hosts "$CERTIFICATE_HOSTS"
      case ${HTTPS:-disabled} in
        enabled) setting listener.name.http.ssl.keystore.location "$keystore" ;;
        disabled) ;;
        *) echo "HTTPS must be enabled or disabled" >&2 && exit 2 ;;
      esac
    }

    # The metrics have the names of topics and groups. Without a Secret, they need a token that nobody has.
    configure_metrics() {
      token=$(printf %s "${METRICS_TOKEN:-}" | tr -d '[:space:]' | sed 's/\\/&&/g')
      setting monitoring.token "${token:-$(head -c 32 /dev/urandom | sha256sum | cut -c1-64)}"
    }

    configure_location() {
      location=
      if [ -n "${RACK_LABEL:-}${EXTERNAL_SERVICE:-}" ]; then
        location=$(millrace node locate --machine "$MACHINE" --rack-label "${RACK_LABEL:-}" \
          --service "${EXTERNAL_SERVICE:-}" --host "${EXTERNAL_HOST:-}")
      fi
      rack=$(echo "$location" | sed -n 's/^rack //p')
      address=$(echo "$location" | sed -n 's/^address //p')
      if [ -n "$rack" ]; then setting broker.rack "$rack"; fi
      # controllers need the same listeners as brokers, but have no outside address
      if [ -n "${EXTERNAL_TYPE:-}" ]; then add_listener EXTERNAL :9095 "${address:-$POD.$NODES:9095}"; fi
      setting listeners "$listeners"
      setting advertised.listeners "$advertised"
    }

    write_secret /tmp/pod.properties </dev/null
    delete_removed_node
    set_security_defaults
    configure_access
    configure_tls
    if [ -n "${METRICS_LOGIN:-}" ]; then configure_metrics; fi
    configure_location
    if [ -n "${ROLE:-}" ]; then setting process.roles "$ROLE" && setting process.roles.change "${CHANGE_ROLES:-false}"; fi
    setting controller.quorum.voters ''
    setting controller.quorum.bootstrap.servers "$PEERS"
    setting cluster.advertise "$POD.$NODES:9093"

    # A restarted pod has a new IP address, but Java caches the old address for 30 seconds by default.
    export MILLRACE_JVM_OPTS="-Dsun.net.inetaddr.ttl=2 ${MILLRACE_JVM_OPTS:-}"

    set -- --config /etc/millrace/defaults.properties
    if [ -e $legacy_settings ]; then set -- "$@" --config $legacy_settings; fi
    if [ -n "${RESTORE_FROM:-}" ]; then set -- "$@" --restore-from "$RESTORE_FROM"; fi
    if [ -n "${RESTORE_AT:-}" ]; then set -- "$@" --at "$RESTORE_AT"; fi
    exec millrace start "$@" --config /etc/millrace/millrace.properties --config /tmp/pod.properties

---
# Before a pod stops, it asks whether its StatefulSet was scaled down, and which other pods are stopping.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/part-of: millrace
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [millrace, millrace-controller]
    verbs: [get]
  - {apiGroups: [""], resources: [pods], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/part-of: millrace
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: millrace}
subjects:
  - {kind: ServiceAccount, name: millrace}

---
# What clients connect to first: any broker that is ready.
apiVersion: v1
kind: Service
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/part-of: millrace
spec:
  selector: {app.kubernetes.io/name: millrace}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: http, port: 9644, targetPort: http}
---
# The names of the nodes. They have to be known before a node is ready: the nodes wait for each other.
apiVersion: v1
kind: Service
metadata:
  name: millrace-nodes
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/part-of: millrace
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: millrace}
  ports:
    - {name: kafka, port: 9092}
    - {name: cluster, port: 9093}
    - {name: http, port: 9644}
    - {name: monitoring, port: 9645}

---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: millrace
  labels:
    app.kubernetes.io/name: millrace
    app.kubernetes.io/instance: millrace
    app.kubernetes.io/part-of: millrace
spec:
  replicas: 3
  minReadySeconds: 10
  # When the set is scaled to 0, or a node could not be removed, its volume may have the only copies.
  persistentVolumeClaimRetentionPolicy: {whenScaled: Retain, whenDeleted: Retain}
  serviceName: millrace-nodes
  # After a power failure a node is ready only when others run, too.
  podManagementPolicy: Parallel
  selector: {matchLabels: {app.kubernetes.io/name: millrace}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: millrace
        app.kubernetes.io/instance: millrace
        app.kubernetes.io/part-of: millrace
      annotations:
        checksum/settings: acc417c508a2e065b6dd820fcb31f95b7fca5cc933cf1954b5d5ce503ec5b545
    spec:
      serviceAccountName: millrace
      # The preStop hook may copy the replicas of a removed node, or wait for another node. Other stops take seconds.
      terminationGracePeriodSeconds: 86400
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: {matchLabels: {app.kubernetes.io/name: millrace}}
      enableServiceLinks: false
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10001
        runAsNonRoot: true
        runAsUser: 10001
        seccompProfile:
          type: RuntimeDefault
      volumes:
        - name: settings
          configMap: {name: millrace-settings}
        - name: tmp
          emptyDir: {}
        # only a cluster from the manifest of release 0.3 has this ConfigMap
        - name: legacy-settings
          configMap: {name: millrace, optional: true}
      containers:
        - name: millrace
          image: millrace:0.7.0
          imagePullPolicy: IfNotPresent
          command: [/bin/sh, -eu]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: settings, mountPath: /etc/millrace, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: legacy-settings, mountPath: /etc/millrace-legacy, readOnly: true}
            - {name: data, mountPath: /var/lib/millrace}
          args: [/etc/millrace/start.sh]
          workingDir: /var/lib/millrace
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: MACHINE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - {name: NODES, value: millrace-nodes.$(NAMESPACE).svc}
            - {name: STATEFUL_SETS, value: millrace}
            - name: CERTIFICATE_HOSTS
              value: millrace,millrace.$(NAMESPACE),millrace.$(NAMESPACE).svc,millrace.$(NAMESPACE).svc.cluster.local,$(POD).millrace-nodes,$(POD).millrace-nodes.$(NAMESPACE),$(POD).millrace-nodes.$(NAMESPACE).svc,$(POD).millrace-nodes.$(NAMESPACE).svc.cluster.local
            - {name: METRICS_LOGIN, value: required}
            - name: METRICS_TOKEN
              valueFrom:
                secretKeyRef:
                  name: millrace-metrics
                  key: token
                  optional: true
            - name: MILLRACE_TOKEN
              valueFrom: {secretKeyRef: {name: millrace, key: token}}
            - {name: MILLRACE_COMMAND_CONFIG, value: /tmp/operator.properties}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: cluster, containerPort: 9093}
            - {name: http, containerPort: 9644}
            - {name: monitoring, containerPort: 9645}
          lifecycle:
            preStop:
              exec:
                command:
                  - /bin/sh
                  - -c
                  - |
                    # the output belongs in the log of the container
                    if true 2>/dev/null >>/proc/1/fd/2; then exec >>/proc/1/fd/2 2>&1; fi
                    exec millrace node pre-stop --pod "$POD" --wait
          startupProbe:
            httpGet: {path: /health/live, port: monitoring}
            periodSeconds: 5
            failureThreshold: 120
            terminationGracePeriodSeconds: 60
          livenessProbe:
            httpGet: {path: /health/live, port: monitoring}
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet: {path: /health/caught-up, port: monitoring}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 2Gi
