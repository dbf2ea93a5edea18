package io.millrace.registry.schema;

import java.nio.ByteBuffer;
import java.util.function.Function;

/// The result of encoding JSON as the key or value of a record.
public sealed interface EncodedRecord permits EncodedRecord.Encoded, DecodedRecord.Mismatch {

    /// @param data from its position to its limit
    record Encoded(ByteBuffer data) implements EncodedRecord {}

    /// The result of an encoder that throws [FieldPath#malformed] if the JSON does not match the schema.
    ///
    /// @param name of the record, to begin the names of its fields with; may be empty
    static EncodedRecord of(String name, Function<FieldPath, ByteBuffer> encoder) {
        var path = new FieldPath();
        path.enter(name);
        try {
            return new Encoded(encoder.apply(path));
        } catch (MalformedRecordException e) {
            return e.toMismatch();
        }
    }
}
