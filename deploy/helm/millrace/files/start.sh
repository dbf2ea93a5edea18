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
