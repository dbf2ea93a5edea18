package io.millrace.http.schemas;

import io.millrace.client.KafkaSession;
import io.millrace.client.deadletter.DeadLetterOrigin;
import io.millrace.http.rest.message.RecordDecoder;
import io.millrace.http.schemas.SchemaStore.Lookup;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.record.LogRecord;
import io.millrace.registry.Decoding;
import io.millrace.registry.SchemaAnswer;
import io.millrace.registry.SchemaQuery;
import io.millrace.registry.rest.RegistryAccess;
import io.millrace.registry.schema.FramedPayload;
import io.millrace.registry.schema.RecordPart;
import io.millrace.registry.schema.SchemaId;
import io.millrace.wire.record.LargeRecordLock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Decodes keys and values with the schemas of the registry. Any thread may use it.
public final class SchemaRecordDecoder implements RecordDecoder {

    /// Data of other clients can begin like a schema id by chance, with a different one each time. Each is looked
    /// up.
    private static final int MAX_SCHEMAS = 50;

    /// Enough for a usual key beside a value of any size.
    private static final long MIN_DECODING_BYTES = 1 << 20;

    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

    /// The tree of a value can take hundreds of times its size, so larger values need the [LargeRecordLock].
    private static final long MAX_CONCURRENT_BYTES = HEAP_BYTES / 4096;

    private final SchemaStore store;
    private final AccessPolicy policy;

    public SchemaRecordDecoder(SchemaStore store, AccessPolicy policy) {
        this.store = store;
        this.policy = policy;
    }

    @Override
    public List<Optional<String>> decode(
            KafkaSession client, RecordPart part, Decoding decoding, List<TopicMessage> messages)
            throws InterruptedException {
        var access = SchemaRights.of(policy, client);
        var image = client.image();
        var known = new HashMap<SchemaQuery, SchemaAnswer>();
        var decoded = new ArrayList<Optional<String>>(messages.size());
        for (var each : messages) {
            var record = each.message().toLogRecord();
            Function<SchemaId, SchemaAnswer> schemas =
                    id -> find(new SchemaQuery(producedTo(image, each.topic(), record), part, id), known, access);
            decoded.add(Optional.ofNullable(each.bytesOf(part))
                    .flatMap(data -> decode(decoding, data, record, record.lastHeader(part.header()), schemas)));
        }
        return decoded;
    }

    /// @param schemas remembers its answers
    private Optional<String> decode(
            Decoding decoding,
            ByteBuffer data,
            LogRecord record,
            @Nullable ByteBuffer header,
            Function<SchemaId, SchemaAnswer> schemas) {
        LongFunction<Optional<String>> within = maxBytes -> decoding.decode(data, header, schemas, _ -> {}, maxBytes);
        if (data.remaining() <= MAX_CONCURRENT_BYTES) return within.apply(maxBytes(data, record));
        // The look-up of a schema can wait for file threads, so it comes before the lock.
        if (decoding.needsRegistry()) {
            var _ = FramedPayload.read(header, data).map(framed -> schemas.apply(framed.id()));
        }
        return LargeRecordLock.get(() -> {
            long freeBytes = Math.max(HEAP_BYTES / 32, store.memory().freeBytes());
            return within.apply(Math.min(freeBytes, maxBytes(data, record)));
        });
    }

    /// The heap for decoding a key or a value: only a decoding that would exhaust the heap is given up. A large
    /// key and a large value share it.
    private static long maxBytes(ByteBuffer data, LogRecord record) {
        long otherBytes = record.sizeBytes() - data.remaining();
        return Math.max(MIN_DECODING_BYTES, HEAP_BYTES / 4 * 3 - 4 * otherBytes);
    }

    private SchemaAnswer find(SchemaQuery query, Map<SchemaQuery, SchemaAnswer> known, RegistryAccess access) {
        if (!known.containsKey(query) && known.size() >= MAX_SCHEMAS)
            return new SchemaAnswer.Missing("too many schemas");
        return known.computeIfAbsent(
                query,
                _ -> store.findSchemas(query, access) instanceof Lookup.Found(var schemas, boolean isFirstDefault)
                        ? new SchemaAnswer.Found(schemas, isFirstDefault)
                        : new SchemaAnswer.Missing("not readable"));
    }

    /// The topic that a record was serialized for: of a dead letter and of a view, the source.
    private static String producedTo(ClusterImage image, String topic, LogRecord record) {
        String name = DeadLetterOrigin.of(record.headers())
                .map(DeadLetterOrigin::topic)
                .orElse(topic);
        return image.view(name)
                .flatMap(view -> image.topic(view.source()))
                .map(Topic::name)
                .orElse(name);
    }
}
