package io.millrace.registry.schema;

/// A schema's reference to a version of another subject.
///
/// @param name    what the schema calls it: a full type name in Avro, a file in Protobuf, a URL in JSON Schema
/// @param subject in the context of the schema, unless it names a context itself
/// @param version at least 1, or -1 in a request for the latest one
public record SchemaReference(String name, String subject, int version) {}
