package io.millrace.registry.schema;

import io.millrace.json.JsonValue;

/// The result of decoding the key or value of a record with its schema.
public sealed interface DecodedRecord {

    /// @param value the contents as JSON
    record Decoded(JsonValue value) implements DecodedRecord {}

    /// The bytes, or the JSON to be encoded, do not match the schema.
    ///
    /// @param field  where, from the outside to the inside: `Order.lines.price`; empty if it is the whole record
    /// @param reason what is wrong there
    record Mismatch(String field, String reason) implements DecodedRecord, EncodedRecord {

        /// One sentence for people.
        public String message() {
            return field.isEmpty() ? reason : field + ": " + reason;
        }
    }
}
