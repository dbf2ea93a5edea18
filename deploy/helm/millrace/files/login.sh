# Sourced by the other scripts. Commands in pods log in as a super user whose password is derived from the token.
operator=millrace-operator
password=$(printf '%s:%s' "$operator" "$MILLRACE_TOKEN" | sha256sum | cut -c1-64)
login_module='org.apache.kafka.common.security.plain.PlainLoginModule required'

# write_secret FILE: replaces the file with standard input
write_secret() {
  (umask 077 && cat >"$1.new")
  mv "$1.new" "$1"
}

# write_command_config HOST CA_FILE
write_command_config() {
  write_secret "$MILLRACE_COMMAND_CONFIG" <<END
bootstrap.servers=$1:9092
security.protocol=SASL_SSL
sasl.mechanism=PLAIN
sasl.jaas.config=$login_module username="$operator" password="$password";
ssl.truststore.type=PEM
ssl.truststore.location=$2
END
}
