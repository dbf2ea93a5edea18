package io.millrace.broker;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Makes a valid request of any API and version from its schema. Every text is `orders`: the name of the topic,
/// the group, the transactional id and so on. Each list has one element.
final class SampleRequest {

    static final String NAME = "orders";

    /// Fields for which 0 is no valid number.
    private static final Map<String, Integer> NUMBERS = Map.ofEntries(
            Map.entry("acks", -1),
            Map.entry("replica_id", -1),
            Map.entry("session_epoch", -1),
            Map.entry("node_id", -1),
            Map.entry("timestamp", -1),
            Map.entry("max_bytes", 1 << 20),
            Map.entry("max_records", 10),
            Map.entry("partition_max_bytes", 1 << 20),
            Map.entry("session_timeout_ms", 10_000),
            Map.entry("response_partition_limit", 10),
            Map.entry("resource_type", 2),
            Map.entry("resource_type_filter", 2),
            Map.entry("resource_pattern_type", 3),
            Map.entry("pattern_type_filter", 3),
            Map.entry("operation", 3),
            Map.entry("permission_type", 3),
            Map.entry("mechanism", 1),
            Map.entry("iterations", 4_096));

    private final ApiKeys api;
    private final String name;
    private final ByteBuffer batch;

    private SampleRequest(ApiKeys api, String name, ByteBuffer batch) {
        this.api = api;
        this.name = name;
        this.batch = batch;
    }

    /// @param batch for requests with records
    static ApiMessage of(ApiKeys api, int version, ByteBuffer batch) {
        return of(api, version, NAME, batch);
    }

    /// The same with another text.
    static ApiMessage of(ApiKeys api, int version, String name, ByteBuffer batch) {
        var sample = new SampleRequest(api, name, batch);
        var struct = sample.struct(api.messageType.requestSchemas()[version]);
        var bytes = ByteBuffer.allocate(struct.sizeOf());
        struct.writeTo(bytes);
        var message = api.messageType.newRequest();
        message.read(new ByteBufferAccessor(bytes.flip()), (short) version);
        return message;
    }

    private Struct struct(Schema schema) {
        var struct = new Struct(schema);
        for (var field : schema.fields()) struct.set(field, value(field.def, field.def.type));
        return struct;
    }

    private @Nullable Object value(Field field, Type type) {
        if (type instanceof TaggedFields) return new TreeMap<Integer, Object>();
        if (type instanceof Schema schema) return struct(schema);
        var element = type.arrayElementType();
        // a request that changes a password and deletes it is invalid
        if (field.name.equals("deletions")) return new Object[0];
        // the first request of a share session cannot acknowledge anything, or forget the partition
        if (api == ApiKeys.SHARE_FETCH
                && Set.of("acknowledgement_batches", "forgotten_topics_data").contains(field.name))
            return new Object[0];
        if (element.isPresent()) return new @Nullable Object[] {value(field, element.get())};
        int number = NUMBERS.getOrDefault(field.name, 0);
        return switch (type.toString().replace("COMPACT_", "").replace("NULLABLE_", "")) {
            case "BOOLEAN" -> false;
            case "INT8" -> (byte) number;
            case "INT16" -> (short) number;
            case "UINT16", "INT32" -> number;
            case "UINT32", "INT64" -> (long) number;
            case "FLOAT64" -> (double) number;
            case "UUID" -> topicId();
            case "STRING" ->
                switch (field.name) {
                    case "cluster_id" -> null;
                    case "principal" -> "User:" + name;
                    default -> name;
                };
            case "BYTES" -> ByteBuffer.allocate(field.name.startsWith("salt") ? 32 : 0);
            case "RECORDS" -> MemoryRecords.readableRecords(batch.duplicate());
            default -> throw new IllegalArgumentException("a field of type " + type);
        };
    }

    /// These requests would be invalid with both a name and an id.
    private Uuid topicId() {
        boolean hasName = api == ApiKeys.METADATA || api == ApiKeys.DELETE_TOPICS;
        return hasName ? Uuid.ZERO_UUID : BrokerFixture.ORDERS;
    }
}
