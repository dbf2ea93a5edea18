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
