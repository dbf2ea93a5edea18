package io.millrace.registry.state;

import io.millrace.registry.avro.AvroSchema;
import io.millrace.registry.jsonschema.JsonSchema;
import io.millrace.registry.protobuf.ProtobufSchema;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.ParsedSize;
import io.millrace.registry.schema.SchemaSource;
import io.millrace.registry.schema.SchemaType;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses schemas, and remembers those that were used last. It belongs to one thread at a time.
public final class RecentSchemas implements SchemaWork {

    private static final long DEFAULT_MAX_BYTES = 64 << 20;

    /// Schemas grow when they check records, so their sizes are added up anew after so many uses.
    private static final int USES_PER_COUNT = 16;

    private record Key(SchemaType type, SchemaSource source) {}

    private record Entry(ParsedSchema schema, long parsedBytes) {

        long sizeBytes() {
            return parsedBytes + schema.bytesForRecords();
        }
    }

    private final LinkedHashMap<Key, Entry> schemas = new LinkedHashMap<>(16, 0.75f, true);
    private long maxBytes = DEFAULT_MAX_BYTES;
    private long sizeBytes;
    private int uses;

    @Override
    public ParseResult parse(SchemaType type, SchemaSource source) {
        var known = find(type, source);
        if (known != null) return new Parsed(known);
        var result = parseNow(type, source);
        if (result instanceof Parsed(var schema)) add(type, source, schema);
        return result;
    }

    @Override
    public List<String> obstaclesToRead(ParsedSchema reader, ParsedSchema writer) {
        return reader.obstaclesToRead(writer);
    }

    /// Parses a schema without remembering it. Any thread may call this.
    public static ParseResult parseNow(SchemaType type, SchemaSource source) {
        return switch (type) {
            case AVRO -> AvroSchema.parse(source);
            case PROTOBUF -> ProtobufSchema.parse(source);
            case JSON -> JsonSchema.parse(source);
        };
    }

    /// Null if it is not remembered.
    public @Nullable ParsedSchema find(SchemaType type, SchemaSource source) {
        var entry = schemas.get(new Key(type, source));
        if (++uses % USES_PER_COUNT == 0) {
            sizeBytes = schemas.values().stream().mapToLong(Entry::sizeBytes).sum();
            evict();
        }
        return entry == null ? null : entry.schema();
    }

    public void add(SchemaType type, SchemaSource source, ParsedSchema schema) {
        var entry = new Entry(schema, ParsedSize.of(type, source));
        // it would push out all other schemas, and then itself
        if (entry.sizeBytes() > maxBytes) return;
        if (schemas.put(new Key(type, source), entry) == null) sizeBytes += entry.sizeBytes();
        evict();
    }

    /// Sets how much heap the remembered schemas may take. Those that were used least recently are parsed again when
    /// they are needed.
    public void setMaxBytes(long bytes) {
        maxBytes = bytes;
        evict();
    }

    /// About how much heap the remembered schemas take.
    public long sizeBytes() {
        return sizeBytes;
    }

    private void evict() {
        while (sizeBytes > maxBytes && !schemas.isEmpty())
            sizeBytes -= schemas.pollFirstEntry().getValue().sizeBytes();
    }
}
