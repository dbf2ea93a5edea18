package io.millrace.registry.schema;

/// The result of parsing the text of a schema.
public sealed interface ParseResult {

    /// @param schema ready to be compared, and to decode records
    record Parsed(ParsedSchema schema) implements ParseResult {}

    /// @param reason what is wrong, for the author of the schema
    record Invalid(String reason) implements ParseResult {}
}
