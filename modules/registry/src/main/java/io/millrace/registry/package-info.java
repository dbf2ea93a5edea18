/// # registry: a schema registry without I/O
///
/// Clients register the schemas of their records here, and find them by the id at the beginning of each record. It
/// has the REST API and the stored format of Confluent's Schema Registry.
///
/// - **Responsible for** the state of the registry, its REST API, compatibility of Avro, Protobuf and JSON
///   schemas, and decoding records.
/// - **Not responsible for** HTTP connections, access rights, and the topic `_schemas`: the caller reads it, and
///   appends to it.
/// - **Used by** `http`, which serves the API.
/// - **Thread** one at a time for each [SchemaRegistry].
///
/// Read [SchemaRegistry] first: it is all that callers need.
///
/// Packages, from the bottom up: `schema` (what all types have in common), `avro`, `protobuf`,
/// `jsonschema`, `state` (the state machine), `rest`. The libraries for a type of schema are loaded with its first
/// schema.
///
/// ## Schemas
///
/// 1. `SchemaApi` has a virtual thread for each HTTP request. `SchemaStore` reads the topic `_schemas` to its end.
///    On another thread, a copy of `SchemaRegistry` decides the response, and which records to append.
/// 2. The leader of the partition appends them if nothing has come after what this node has read. Otherwise it
///    reads on and decides again, so any node can write (docs/decisions/0033).
@NullMarked
package io.millrace.registry;

import org.jspecify.annotations.NullMarked;
