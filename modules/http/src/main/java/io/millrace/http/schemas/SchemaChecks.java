package io.millrace.http.schemas;

import io.millrace.http.schemas.SchemaStore.Lookup;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordSchemas;
import io.millrace.registry.SchemaRegistry;
import io.millrace.registry.schema.DecodedRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Checks records of producers against the schemas of the registry.
///
/// The value has to begin with a schema id. If the topic `orders` has the subject `orders-value`, the schema has to
/// belong to it; else any schema will do. The same is true for keys, if there is a subject `orders-key`.
///
/// Any thread may use it.
public final class SchemaChecks implements RecordSchemas {

    /// Stands for the question whether there is a subject at all.
    private static final int ANY_ID = -1;

    /// What was found is looked up again after this time, because schemas can be deleted.
    private static final long FOUND_NS = Duration.ofMinutes(1).toNanos();

    /// The same for what was missing, so that wrong records do not cause a request each.
    private static final long MISSING_NS = Duration.ofSeconds(1).toNanos();

    /// At the limit everything is forgotten.
    private static final int MAX_KNOWN = 10_000;

    private static final Finding MATCHING = new Finding.Matching();

    private record Question(String subject, int id) {}

    /// @param untilNs when it is looked up again
    private record Answer(Lookup lookup, long untilNs) {}

    private final SchemaStore store;
    private final long foundNs;
    private final long missingNs;
    private final Map<Question, Answer> known = new ConcurrentHashMap<>();

    public SchemaChecks(SchemaStore store) {
        this(store, FOUND_NS, MISSING_NS);
    }

    /// @param foundNs   after this time, what was found is looked up again
    /// @param missingNs the same for what was missing
    SchemaChecks(SchemaStore store, long foundNs, long missingNs) {
        this.store = store;
        this.foundNs = foundNs;
        this.missingNs = missingNs;
    }

    @Override
    public void execute(Runnable work) {
        Thread.ofVirtual().name("schema validation").start(work);
    }

    @Override
    public Finding check(String topic, LogRecord record, boolean decodes) {
        var value = check("value", topic + "-value", record.value(), decodes);
        if (!(value instanceof Finding.Matching) || record.key() == null) return value;
        String keys = topic + "-key";
        return switch (find(keys, ANY_ID)) {
            case Lookup.Missing _ -> MATCHING;
            case Lookup.Unavailable(var reason) -> new Finding.Undecided(reason);
            case Lookup.Found _ -> check("key", keys, record.key(), decodes);
        };
    }

    private Finding check(String part, String subject, @Nullable ByteBuffer data, boolean decodes) {
        if (data == null) return MATCHING; // it deletes a key, or there is none
        if (!SchemaRegistry.hasSchemaId(data))
            return new Finding.Mismatched(
                    "the %s does not begin with a schema id, as Confluent's serializers%s write it"
                            .formatted(part, part.equals("value") ? " and 'millrace produce --schema'" : ""));
        int id = SchemaRegistry.schemaId(data);
        return switch (find(subject, id)) {
            case Lookup.Missing(var reason) -> new Finding.Mismatched("the %s: %s".formatted(part, reason));
            case Lookup.Unavailable(var reason) -> new Finding.Undecided(reason);
            case Lookup.Found(var schema) -> {
                if (!decodes || schema == null) yield MATCHING;
                yield switch (schema.decode(SchemaRegistry.payload(data))) {
                    case DecodedRecord.Decoded _ -> MATCHING;
                    case DecodedRecord.Mismatch mismatch -> {
                        // Another topic's schema may be secret: the message would name its fields.
                        boolean isOwn = find(subject, ANY_ID) instanceof Lookup.Found;
                        yield new Finding.Mismatched("the %s does not match schema %d".formatted(part, id)
                                + (isOwn ? ": " + mismatch.message() : ""));
                    }
                };
            }
        };
    }

    private Lookup find(String subject, int id) {
        var question = new Question(subject, id);
        var answer = known.get(question);
        if (answer != null && System.nanoTime() - answer.untilNs < 0) return answer.lookup;
        var lookup = id == ANY_ID ? store.findSubject(subject) : store.findSchema(subject, id);
        if (lookup instanceof Lookup.Unavailable) {
            if (answer == null || !(answer.lookup instanceof Lookup.Found || id == ANY_ID)) return lookup;
            // It still counts, and the next records do not wait for the topic, too.
            remember(question, answer.lookup, missingNs);
            return answer.lookup;
        }
        remember(question, lookup, lookup instanceof Lookup.Found ? foundNs : missingNs);
        return lookup;
    }

    private void remember(Question question, Lookup lookup, long durationNs) {
        if (known.size() >= MAX_KNOWN) known.clear();
        known.put(question, new Answer(lookup, System.nanoTime() + durationNs));
    }
}
