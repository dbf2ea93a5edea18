package io.millrace.registry.state;

import io.millrace.registry.avro.AvroSchema;
import io.millrace.registry.jsonschema.JsonSchema;
import io.millrace.registry.protobuf.ProtobufSchema;
import io.millrace.registry.schema.ParseResult;
import io.millrace.registry.schema.ParseResult.Parsed;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.SchemaSource;
import io.millrace.registry.schema.SchemaType;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses schemas, and remembers those that were used last. It belongs to one thread at a time.
public final class RecentSchemas implements SchemaWork {

    /// How much text the remembered schemas have together. If it is more, those that were used least recently are
    /// parsed again when they are needed.
    private static final long MAX_CHARACTERS = 4_000_000;

    private record Key(SchemaType type, SchemaSource source) {}

    private final LinkedHashMap<Key, ParsedSchema> schemas = new LinkedHashMap<>(16, 0.75f, true);
    private long characters;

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
        return schemas.get(new Key(type, source));
    }

    public void add(SchemaType type, SchemaSource source, ParsedSchema schema) {
        if (schemas.put(new Key(type, source), schema) == null) characters += source.characters();
        var oldest = schemas.keySet().iterator();
        while (characters > MAX_CHARACTERS && oldest.hasNext()) {
            characters -= oldest.next().source.characters();
            oldest.remove();
        }
    }
}
