/// # http.schemas: the schema registry of a node
///
/// Serves the REST API of Confluent's Schema Registry. The module `registry` decides what a request leads to; this
/// package keeps its state equal to the topic `_schemas`, and appends to that.
///
/// - **Responsible for** HTTP requests and logins ([SchemaApi]), rights ([SchemaRights]), and the topic
///   ([SchemaStore], [SchemaTopic], [SchemaAppends]).
/// - **Not responsible for** the contents of requests and responses, nor for schemas.
/// - **Used by** `node`.
/// - **Thread** a virtual thread for each request, and one of [ComputeThreads] while it is decided.
///
/// Read [SchemaStore] first.
@NullMarked
package io.millrace.http.schemas;

import org.jspecify.annotations.NullMarked;
