#!/bin/sh
# Works on the jobs of a share group, with curl and jq: sh worker.sh GROUP. NODE_URL is the address of any node.
api=${NODE_URL:-http://127.0.0.1:9644}/api/v1/share-groups/${1:?name a share group}

post() {
  response=$(curl --silent --show-error --fail-with-body "$api/$1" --data "$2") && return
  printf '%s\n' "$response" >&2 # a job that is not accepted comes again
  sleep 1
  return 1
}
field() { printf '%s' "$response" | jq --raw-output ".messages[].$1"; }

while :; do
  post receive '{"wait_ms": 20000}' && receipt=$(field receipt) && [ -n "$receipt" ] || continue
  job=$(field value)
  printf '%s, delivery %s\n' "$job" "$(field delivery_count)"
  case $job in
    busy) action=release ;; # deliver it again
    bad) action=reject ;;   # it can never be processed
    *) action=accept ;;
  esac
  post $action '{"receipt": "'"$receipt"'"}'
done
