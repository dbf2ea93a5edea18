package io.millrace.registry.schema;

import io.millrace.json.TreeBudget;
import io.millrace.registry.schema.DecodedRecord.Mismatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A key or value in Confluent's wire format. The schema id is in a header, or else before the payload. In both
/// places it is a zero and four bytes, or a one and the sixteen bytes of a GUID.
///
/// @param restOfHeader what follows the id in the header; null if the id was before the payload
/// @param payload      without the id
public record FramedPayload(SchemaId id, @Nullable ByteBuffer restOfHeader, ByteBuffer payload) {

    private static final byte NUMERIC = 0;
    private static final byte GUID = 1;

    /// Empty if there is no schema id. Other data can begin like an id by chance.
    ///
    /// @param header the value of [RecordPart#header]; null if the record has none
    public static Optional<FramedPayload> read(@Nullable ByteBuffer header, ByteBuffer data) {
        var restOfHeader = header == null ? null : header.slice();
        var payload = data.slice();
        return readId(restOfHeader == null ? payload : restOfHeader)
                .map(id -> new FramedPayload(id, restOfHeader, payload));
    }

    private static Optional<SchemaId> readId(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) return Optional.empty();
        byte kind = bytes.get();
        if (kind == NUMERIC && bytes.remaining() >= Integer.BYTES)
            return Optional.of(new SchemaId.Numeric(bytes.getInt()));
        if (kind == GUID && bytes.remaining() >= 2 * Long.BYTES)
            return Optional.of(new SchemaId.Guid(new UUID(bytes.getLong(), bytes.getLong())));
        return Optional.empty();
    }

    /// A payload with the id before it, which all deserializers read.
    public static ByteBuffer withPrefix(int id, ByteBuffer payload) {
        return ByteBuffer.allocate(1 + Integer.BYTES + payload.remaining())
                .put(NUMERIC)
                .putInt(id)
                .put(payload)
                .flip();
    }

    /// Decodes the payload with the schemas that it matches, which must agree. A mismatch is that of the first.
    ///
    /// @param schemas        what the id can stand for, at least one
    /// @param isFirstDefault whether the first is of the default context: then its match decides
    public DecodedRecord decode(List<ParsedSchema> schemas, boolean isFirstDefault) {
        return decode(schemas, isFirstDefault, TreeBudget.UNLIMITED);
    }

    /// The same within a budget.
    public DecodedRecord decode(List<ParsedSchema> schemas, boolean isFirstDefault, TreeBudget budget) {
        var result = decodeWith(schemas.getFirst(), budget);
        if (isFirstDefault && !(result instanceof Mismatch)) return result;
        for (var schema : schemas.subList(1, schemas.size())) {
            if (!(decodeWith(schema, budget) instanceof DecodedRecord.Decoded decoded)) continue;
            if (!(result instanceof Mismatch) && !result.equals(decoded))
                return new Mismatch(
                        "",
                        "the id is ambiguous, because several contexts read the record differently: keep the subject of this topic in one context, or write GUIDs in headers");
            result = decoded;
        }
        return result;
    }

    /// Checks the payload with [ParsedSchema#validate]. One match is enough.
    public DecodedRecord validate(List<ParsedSchema> schemas, TreeBudget budget) {
        var rest = restOfHeader == null ? null : bytes(restOfHeader);
        return firstMatch(schemas, schema -> schema.validate(rest, bytes(payload), budget));
    }

    private static DecodedRecord firstMatch(List<ParsedSchema> schemas, Function<ParsedSchema, DecodedRecord> reader) {
        var first = reader.apply(schemas.getFirst());
        for (int i = 1; first instanceof Mismatch && i < schemas.size(); i++) {
            if (reader.apply(schemas.get(i)) instanceof DecodedRecord.Decoded decoded) return decoded;
        }
        return first;
    }

    private DecodedRecord decodeWith(ParsedSchema schema, TreeBudget budget) {
        return schema.decode(restOfHeader == null ? null : bytes(restOfHeader), bytes(payload), budget);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }
}
