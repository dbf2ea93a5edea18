/// # http.rest: the REST API below `/api/v1`
///
/// Translates HTTP requests into calls of the module `client`. Each HTTP client has a `KafkaSession` with its own
/// rights and quotas, and the cluster answers as it would answer any Kafka client. Each request has a virtual
/// thread.
///
/// Read [RestApi] first: it lists all routes. `openapi.json` describes them ([ApiDescription]).
///
/// - `route`: requests, responses and problems
/// - `message`: writing, reading and searching messages
/// - `share`: receiving and acknowledging the messages of share groups
/// - `topic`, `group`, `deadletter`, `cluster`, `metrics`: the routes for each subject
/// - `security`: logins, the guard against pages of other sites, users and ACLs
@NullMarked
package io.millrace.http.rest;

import org.jspecify.annotations.NullMarked;
