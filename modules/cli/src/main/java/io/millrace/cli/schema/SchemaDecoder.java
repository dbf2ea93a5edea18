package io.millrace.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.CommandException;
import io.millrace.json.JsonValues;
import io.millrace.registry.SchemaRegistry;
import io.millrace.registry.schema.DecodedRecord;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/// Decodes keys and values that begin with a schema id. It gets each schema once.
public final class SchemaDecoder implements AutoCloseable {

    private final RegistryConnection connection;
    private final Consumer<String> note;
    private final LoadedSchemas loaded;

    /// Why the schema with an id cannot be used; empty if it can.
    private final Map<Integer, String> problems = new HashMap<>();

    /// @param note tells the user, once for each schema, why records are printed as they are
    public SchemaDecoder(RegistryConnection connection, Consumer<String> note) {
        this.connection = connection;
        this.loaded = new LoadedSchemas(connection);
        this.note = note;
    }

    /// The record with its key and value as JSON, as far as they have schemas.
    public ConsumerRecord<byte[], byte[]> decode(ConsumerRecord<byte[], byte[]> record) {
        var key = decode(record.key());
        var value = decode(record.value());
        return new ConsumerRecord<>(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.timestampType(),
                key == null ? -1 : key.length,
                value == null ? -1 : value.length,
                key,
                value,
                record.headers(),
                record.leaderEpoch());
    }

    /// The data as JSON; the same bytes if they do not begin with a schema id, or do not match it.
    byte @Nullable [] decode(byte @Nullable [] data) {
        if (data == null || !SchemaRegistry.hasSchemaId(ByteBuffer.wrap(data))) return data;
        int id = SchemaRegistry.schemaId(ByteBuffer.wrap(data));
        if (!problems.computeIfAbsent(id, this::load).isEmpty()) return data;
        return switch (loaded.schemas().decode(data)) {
            case DecodedRecord.Decoded(var value) -> JsonValues.print(value).getBytes(UTF_8);
            case DecodedRecord.Mismatch mismatch -> {
                note.accept("a record does not match schema %d: %s".formatted(id, mismatch.message()));
                yield data;
            }
        };
    }

    private String load(int id) {
        try {
            var versions = connection.get("/schemas/ids/%d/versions?deleted=true".formatted(id));
            if (versions instanceof List<?> all && !all.isEmpty() && all.getFirst() instanceof Map<?, ?> first) {
                loaded.load(String.valueOf(first.get("subject")), first.get("version"));
                return "";
            }
            return "no subject has it";
        } catch (CommandException e) {
            note.accept("schema %d: %s".formatted(id, e.getMessage()));
            return String.valueOf(e.getMessage());
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
