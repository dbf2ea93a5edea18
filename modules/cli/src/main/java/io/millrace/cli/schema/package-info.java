/// # cli.schema: the commands `millrace schema`
///
/// They use the REST API of the schema registry, at the HTTP port of a node ([RegistryConnection]).
///
/// - **Used by** `cli`, and by `cli.records` for records ([TopicSchemas], [SchemaEncoder]).
/// - **Thread** the main thread.
@NullMarked
package io.millrace.cli.schema;

import org.jspecify.annotations.NullMarked;
