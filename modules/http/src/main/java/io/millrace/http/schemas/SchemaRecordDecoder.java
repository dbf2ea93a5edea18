package io.millrace.http.schemas;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.deadletter.DeadLetterOrigin;
import io.millrace.client.read.ReadBudget;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.read.WorkMemory.Result;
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
import io.millrace.registry.schema.RecordPart;
import io.millrace.registry.schema.SchemaId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decodes keys and values with the schemas of the registry. Any thread may use it.
public final class SchemaRecordDecoder implements RecordDecoder {

    /// Data of other clients can begin like a schema id by chance, with a different one each time. Each is looked
    /// up.
    private static final int MAX_SCHEMAS = 50;

    /// A character takes up to two bytes. A small text is also copied into the response, where it may grow.
    private static final int COPIES_OF_LARGE_TEXT = 2;

    private static final int COPIES_OF_SMALL_TEXT = 4;

    private final SchemaStore store;
    private final AccessPolicy policy;

    public SchemaRecordDecoder(SchemaStore store, AccessPolicy policy) {
        this.store = store;
        this.policy = policy;
    }

    @Override
    public List<Optional<String>> decode(
            KafkaSession client, RecordPart part, Decoding decoding, List<TopicMessage> messages)
            throws ClientException, InterruptedException {
        var access = SchemaRights.of(policy, client);
        var image = client.image();
        var known = new HashMap<SchemaQuery, SchemaAnswer>();
        var decoded = new ArrayList<Optional<String>>(messages.size());
        for (var each : messages) {
            var record = each.message().toLogRecord();
            Function<SchemaId, SchemaAnswer> schemas =
                    id -> find(new SchemaQuery(producedTo(image, each.topic(), record), part, id), known, access);
            var data = each.bytesOf(part);
            decoded.add(
                    data == null
                            ? Optional.empty()
                            : decode(decoding, data, record.lastHeader(part.header()), schemas));
        }
        return decoded;
    }

    private static Optional<String> decode(
            Decoding decoding, ByteBuffer data, @Nullable ByteBuffer header, Function<SchemaId, SchemaAnswer> schemas)
            throws ClientException {
        var budget = ReadBudget.current();
        var isBusy = new AtomicBoolean();
        var text = decoding.decode(data, header, schemas, _ -> {}, bytes -> {
            var result = budget.reserveForDecoding(bytes - data.remaining()); // the page has the data
            isBusy.set(result == Result.BUSY);
            return result == Result.RESERVED;
        });
        long length = text.map(String::length).orElse(0);
        budget.endDecoding(
                length * (length > StoredMessage.MAX_COPIED_BYTES ? COPIES_OF_LARGE_TEXT : COPIES_OF_SMALL_TEXT));
        if (isBusy.get()) throw new ClientException(new Failure.NoMemory());
        return text;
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
