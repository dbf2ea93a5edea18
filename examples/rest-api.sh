#!/bin/sh
# Uses the whole REST API with curl, and prints each request with its response:
#
#   examples/rest-api.sh
#
# NODE is the address of any node, if there is none on this machine. LOGIN is a name and password, if one is needed:
#
#   NODE=https://node1.example.com:9644 LOGIN=billing:secret examples/rest-api.sh
#
# It creates a topic and a user, and deletes them at the end. docs/develop/http.md describes the API.
set -eu

api=${NODE:-http://127.0.0.1:9644}/api/v1
topic=rest-api-$$
group=$topic
user=$topic

# request METHOD PATH [CURL OPTION]...
request() {
  method=$1
  path=$2
  shift 2
  printf '\n%s %s\n' "$method" "$path"
  curl --silent --show-error --fail-with-body ${LOGIN:+--user "$LOGIN"} --request "$method" "$@" "$api/$path"
}

echo '# The cluster'
request GET cluster
request GET nodes
request GET quorum
request GET moves
request GET quotas
request PATCH 'quotas?dry_run=true' --data '{"client_id": "billing", "name": "producer_byte_rate", "limit": 1048576}'
request GET clients
request GET transactions
request GET 'metrics/history?hours=1' --output /dev/null
request GET metrics/topics
request GET metrics/rates

echo
echo '# Changes of the cluster; these leave it as it is'
node=$(request GET nodes | sed -n 's/.*"id":\([0-9]*\),[^}]*"state":"up".*/\1/p')
level=$(request GET cluster | sed -n 's/.*"feature_level":\([0-9]*\),"supported.*/\1/p')
request GET "nodes/$node/settings" --output /dev/null
request PATCH "nodes/$node" --data '{"drained": false}'
request PATCH cluster --data '{"feature_level": '"$level"'}'

echo
echo '# A topic'
request POST topics --data '{"name": "'"$topic"'", "num_partitions": 2, "config": {"retention.ms": 3600000}}'
request PATCH "topics/$topic" --data '{"num_partitions": 3, "config": {"retention.ms": null}}'
request GET topics
request GET "topics/$topic"
request POST partitions/recover --data '{"topic": "'"$topic"'", "partition": 0}' # it has a leader, so nothing changes

echo
echo '# Write messages: one, several, and bytes such as those of a file'
request POST "topics/$topic/messages" --data '{"key": "order-1", "value": {"total": 9.90}, "headers": {"region": "EU"}}'
request POST "topics/$topic/messages" --data '[{"value": "a", "partition": 0}, {"value": "b", "partition": 0}]'
request POST "topics/$topic/messages?key=bytes" --data-binary 'not JSON' --header 'Content-Type: application/octet-stream'

echo
echo '# Write a message once, although the request is repeated: both responses are the same'
key=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
for attempt in 1 2; do
  request POST "topics/$topic/messages" --data '{"value": "once"}' --header "Idempotency-Key: $key"
done

echo
echo '# Count, list, cancel and delete the messages that wait for their time'
request GET "topics/$topic/delayed"
request GET "topics/$topic/delayed/messages?max=10"
request POST "topics/$topic/delayed/cancel" --data '{"key": "order-7"}' || echo 'the topic has no delays'
request DELETE "topics/$topic/delayed"

echo
echo '# Read messages: all, those that match, and as a stream that ends after a second'
request GET "topics/$topic/messages?partition=0&offset=earliest&max=10"
request GET "topics/$topic/search?key=order-1"
request GET "topics/$topic/messages" --header 'Accept: text/event-stream' --max-time 1 --no-show-error ||
  [ $? -eq 28 ]

echo
echo '# Share the messages with the other members of a consumer group'
request GET "topics/$topic/messages?group_id=$group&member_id=worker-1&timeout=10000"
request GET consumer-groups
request GET "consumer-groups/$group"
request GET "consumer-groups/$group/why"
request GET "consumer-groups/$group/history"
request GET "topics/$topic/why"
request GET "topics/$topic/history"
request DELETE "consumer-groups/$group/membership?member_id=worker-1"

echo
echo '# Set, move and delete the offsets of a group that nobody reads with'
request POST "consumer-groups/$group-report/offsets" \
  --data '{"topic": "'"$topic"'", "partitions": [{"partition": 0, "offset": 1}]}'
request POST "consumer-groups/$group-report/transactions" --data '{"messages": [{"topic": "'"$topic"'", "value": "sum"}],
  "offsets": {"topic": "'"$topic"'", "partitions": [{"partition": 1, "offset": 0}]}}'
request GET "consumer-groups/$group-report/offsets"
request POST "consumer-groups/$group-report/offsets/reset" --data '{"topic": "'"$topic"'", "to": "earliest"}'
request GET "topics/$topic/consumers"
request GET "topics/$topic/count"
request DELETE "consumer-groups/$group-report/offsets"
request DELETE "consumer-groups/$group"

echo
echo '# Work on a queue: receive a message, keep it for longer, give it back, and accept it at its next delivery'
queue=share-groups/$group-jobs
receive() {
  response=$(request POST "$queue/receive" --data '{"topics": ["'"$topic"'"], "wait_ms": '"$1"'}')
  printf '%s\n' "$response"
  receipt=$(printf '%s' "$response" | sed -n 's/.*"receipt":"\([^"]*\)".*/\1/p')
}
receive 1000 # a new group begins with new messages
request POST "topics/$topic/messages" --data '{"value": "a job"}'
receive 10000
request POST "$queue/renew" --data '{"receipt": "'"$receipt"'", "lock_ms": 60000}'
request POST "$queue/release" --data '{"receipt": "'"$receipt"'", "delay_ms": 100}'
receive 10000
request POST "$queue/accept" --data '{"receipts": ["'"$receipt"'"]}'
request POST "$queue/reject" --data '{"receipts": []}'

echo
echo '# Create a queue with a topic of its own, change it, look at it, pause it, and delete it'
request POST queues --data '{"name": "'"$group"'-mails", "retries": 5, "backoff_ms": 1000}'
request PATCH "queues/$group-mails" --data '{"ttl_ms": 86400000}'
request POST "topics/$group-mails/messages" --data '{"value": "a mail"}'
request GET queues
request GET "queues/$group-mails"
request POST "queues/$group-mails/pause"
request POST "queues/$group-mails/resume"
request POST "queues/$group-mails/redrive" --data '{"dry_run": true}' || echo 'it has had no dead letter yet'
request POST "queues/$group-mails/purge?allow_loss=true"
request DELETE "queues/$group-mails"

echo
echo '# Show messages that applications could not process, send them back, and delete them'
request POST topics --data '{"name": "dlq.'"$group"'"}'
request GET dlq
request GET "dlq/dlq.$group?max=10"
request POST "dlq/dlq.$group/redrive" --data '{"dry_run": true}'
request POST "dlq/dlq.$group/purge?allow_loss=true" --data '{"redriven": true}'
request DELETE "topics/dlq.$group"

echo
echo '# What is on the disks and in the object store, and a check of the objects'
request GET storage || echo 'the cluster has no object store'
request POST storage/flush --data '{}' || echo 'the cluster has no object store'
request GET storage/backups || echo 'the cluster has no object store'
request POST storage/restore --data '{"topic": "'"$topic"'"}' || echo 'only a deleted topic is restored under its own name'
request POST storage/discard --data '{"dry_run": true}' || echo 'the cluster has no object store'
request POST storage/verify --data '{"topic": "'"$topic"'"}' || echo 'the cluster has no object store'

echo
echo '# A link that copies the topic from the cluster at SOURCE. Without one, the node refuses these requests'
link=links/$topic
from='"from": "'"${SOURCE:-}"'", "topics": ["'"$topic"'"]'
on_link() { request "$@" || echo 'refused'; }
request GET links
on_link POST links --data '{"name": "'"$topic"'", '"$from"', "prefix": "copy.", "schemas": false}'
on_link GET "$link"
on_link PATCH "$link" --data '{"bytes_per_second": 1000000}'
on_link POST "$link/pause"
on_link POST "$link/resume"
on_link POST "$link/forward" --data '{"on": false}'
on_link POST "$link/check"
on_link POST "$link/verify" --data '{"topic": "copy.'"$topic"'", "partition": 0}'
on_link POST "$link/promote" --data '{"timeout_ms": 10000}'
on_link POST "$link/failover?allow_loss=true"
on_link POST "$link/reverse" --data '{'"$from"', "dry_run": true}'
on_link POST links/unfence --data '{"topics": ["'"$topic"'"], "dry_run": true}'
on_link DELETE "$link"

echo
echo '# A user, who may read the topic if the cluster has access control'
request POST users --data '{"name": "'"$user"'", "password": "'"$key"'"}'
request PUT "users/$user" --data '{"password": "'"$key$key"'"}'
request GET users
if request GET acls; then
  acl="principal=User:$user&permission=allow&operation=read&resource_type=topic&resource_name=$topic"
  request POST acls --data '{"principal": "User:'"$user"'", "permission": "allow", "operation": "read",
    "resource_type": "topic", "resource_name": "'"$topic"'"}'
  request DELETE "acls?$acl"
  request POST 'acls/enable?dry_run=true' || echo 'refused'
fi

echo
echo '# The user gets a bearer token, renews it, and revokes it'
(
  LOGIN=$user:$key$key
  created=$(request POST tokens) || { echo "$created"; exit 0; } # tokens may be turned off
  echo "$created"
  id=$(echo "$created" | sed -n 's/.*"token_id":"\([^"]*\)".*/\1/p')
  token=$(echo "$created" | sed -n 's/.*"token":"\([^"]*\)".*/\1/p')
  (LOGIN= && request GET topics --oauth2-bearer "$token")
  request GET tokens
  request POST "tokens/$id/renew"
  request DELETE "tokens/$id"
)
request DELETE "users/$user"

echo
echo '# Empty and delete the topic, and get the description of the API for other tools'
request DELETE "topics/$topic/messages"
request DELETE "topics/$topic"
request GET openapi.json --output /dev/null
