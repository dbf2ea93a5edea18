package io.millrace.registry.state;

import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaSource;
import io.millrace.registry.schema.SchemaType;
import java.util.List;

/// Parses and compares schemas for the rules: all of their work that can take long. The results depend on nothing
/// but the arguments, so they can be remembered.
public interface SchemaWork {

    ParseResult parse(SchemaType type, SchemaSource source);

    /// See [ParsedSchema#obstaclesToRead].
    List<String> obstaclesToRead(ParsedSchema reader, ParsedSchema writer);
}
