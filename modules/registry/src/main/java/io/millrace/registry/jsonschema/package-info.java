/// # registry.jsonschema: schemas for JSON records
///
/// - **Responsible for** joining a JSON Schema with those that it refers to, comparing versions, and checking
///   records.
/// - **Not responsible for** resolving references: the caller provides all texts, and nothing is fetched.
/// - **Used by** `registry.state`. The library is loaded with the first JSON Schema that checks something.
/// - **Thread** any.
///
/// Read [JsonSchema] first.
///
/// - references: [SchemaBundle], [SchemaIndex]
/// - records: [RecordValidator]
/// - changes: [JsonSchemaCompatibility], [Constraints], [Subschema], [PropertyPatterns]
@NullMarked
package io.millrace.registry.jsonschema;

import org.jspecify.annotations.NullMarked;
