# Applies the objects from the chart's values.
trap 'exit 143' TERM
cd /tmp # not every user may enter the working directory of the image
. /etc/millrace/login.sh

[ -n "${CA_FILE:-}" ] || millrace cert ca >/tmp/ca.pem
write_command_config "$SERVICE" "${CA_FILE:-/tmp/ca.pem}" "$MILLRACE_TOKEN"

echo "waiting for $SERVICE"
until timeout 3 nc -w 2 "$SERVICE" 9092 </dev/null >/dev/null 2>&1; do sleep 2; done
exec millrace apply --file /etc/millrace-apply/cluster.yaml --timeout 1m "$@"
