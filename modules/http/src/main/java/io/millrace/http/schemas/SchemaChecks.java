package io.millrace.http.schemas;

import io.millrace.client.read.WorkMemory;
import io.millrace.client.read.WorkMemory.Result;
import io.millrace.http.schemas.SchemaStore.Lookup;
import io.millrace.json.TreeBudget;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordSchemas;
import io.millrace.registry.SchemaQuery;
import io.millrace.registry.schema.DecodedRecord;
import io.millrace.registry.schema.FramedPayload;
import io.millrace.registry.schema.ParsedSchema;
import io.millrace.registry.schema.RecordPart;
import io.millrace.registry.schema.SchemaId;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Checks records of producers against the schemas of the registry.
///
/// The value has to have a schema id. If the topic `orders` has the subject `orders-value` in any context, the
/// schema has to belong to it; else any schema will do. Keys are checked if there is a subject `orders-key`.
///
/// Any thread may use it.
public final class SchemaChecks implements RecordSchemas {

    /// What was found is looked up again after this time, because schemas can be deleted.
    private static final long FOUND_NS = Duration.ofMinutes(1).toNanos();

    /// The same for what was missing, so that wrong records do not cause a request each.
    private static final long MISSING_NS = Duration.ofSeconds(1).toNanos();

    /// At the limit everything is forgotten.
    private static final int MAX_KNOWN = 10_000;

    /// A schema reads a copy of the payload, and copies a field out of that.
    private static final int COPIES_OF_PAYLOAD = 2;

    /// A smaller payload costs no reservation, unless its tree is large.
    private static final int MAX_UNRESERVED_BYTES = 8 << 10;

    private static final Finding MATCHING = new Finding.Matching();

    /// @param id null to ask whether there is a subject at all
    private record Question(
            String topic, RecordPart part, @Nullable SchemaId id) {}

    /// @param withoutSchemas the lookup, but for its schemas
    /// @param schemas        they stay in the heap only while the cache of the registry has them
    /// @param untilNs        when it is looked up again
    private record Answer(Lookup withoutSchemas, List<WeakReference<ParsedSchema>> schemas, long untilNs) {

        static Answer of(Lookup lookup, long untilNs) {
            if (!(lookup instanceof Lookup.Found(var schemas, boolean isFirstDefault)))
                return new Answer(lookup, List.of(), untilNs);
            var references = schemas.stream().map(WeakReference::new).toList();
            return new Answer(new Lookup.Found(List.of(), isFirstDefault), references, untilNs);
        }

        /// Null if a schema has left the heap.
        @Nullable
        Lookup lookup() {
            if (!(withoutSchemas instanceof Lookup.Found found) || schemas.isEmpty()) return withoutSchemas;
            var parsed = new ArrayList<ParsedSchema>(schemas.size());
            for (var reference : schemas) {
                var schema = reference.get();
                if (schema == null) return null;
                parsed.add(schema);
            }
            return new Lookup.Found(parsed, found.isFirstDefault());
        }
    }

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
        var value = check(topic, RecordPart.VALUE, record, decodes);
        if (!(value instanceof Finding.Matching) || record.key() == null) return value;
        return switch (find(topic, RecordPart.KEY, null)) {
            case Lookup.Missing _ -> MATCHING;
            case Lookup.Unavailable(var reason) -> new Finding.Undecided(reason);
            case Lookup.Found _ -> check(topic, RecordPart.KEY, record, decodes);
        };
    }

    private Finding check(String topic, RecordPart part, LogRecord record, boolean decodes) {
        var data = part == RecordPart.KEY ? record.key() : record.value();
        if (data == null) return MATCHING; // it deletes a key, or there is none
        var header = record.lastHeader(part.header());
        var framed = FramedPayload.read(header, data).orElse(null);
        if (framed == null) return withoutId(part, header != null);
        return switch (find(topic, part, framed.id())) {
            case Lookup.Missing(var reason) -> new Finding.Mismatched("the %s: %s".formatted(part.word(), reason));
            case Lookup.Unavailable(var reason) -> new Finding.Undecided(reason);
            case Lookup.Found(var schemas, var _) -> decodes ? validate(topic, part, framed, schemas) : MATCHING;
        };
    }

    private Finding validate(String topic, RecordPart part, FramedPayload framed, List<ParsedSchema> schemas) {
        var lastResult = new AtomicReference<>(Result.RESERVED);
        Optional<DecodedRecord> checked;
        try (var memory = new WorkMemory(store.memory())) {
            long payloadBytes = framed.payload().remaining();
            LongPredicate reserve = treeBytes -> {
                lastResult.set(memory.reserve(COPIES_OF_PAYLOAD * payloadBytes + treeBytes));
                return lastResult.get() == Result.RESERVED;
            };
            checked = payloadBytes <= MAX_UNRESERVED_BYTES || reserve.test(0)
                    ? TreeBudget.within(reserve, budget -> Optional.of(framed.validate(schemas, budget)))
                    : Optional.empty();
        }
        if (lastResult.get() == Result.BUSY) return new Finding.Undecided("other requests take the memory of the node");
        if (checked.isEmpty())
            return new Finding.Mismatched(
                    "the %s is too large to be checked against schema %s: send smaller records, or give the nodes a larger heap"
                            .formatted(part.word(), framed.id()));
        if (!(checked.get() instanceof DecodedRecord.Mismatch mismatch)) return MATCHING;
        // Another topic's schema may be secret: the message would name its fields.
        boolean isOwn = find(topic, part, null) instanceof Lookup.Found;
        return new Finding.Mismatched("the %s does not match schema %s".formatted(part.word(), framed.id())
                + (isOwn ? ": " + mismatch.message() : ""));
    }

    private static Finding withoutId(RecordPart part, boolean hasHeader) {
        if (hasHeader) return new Finding.Mismatched("the header " + part.header() + " is not a schema id");
        return new Finding.Mismatched("the %s does not begin with a schema id, as Confluent's serializers%s write it"
                .formatted(part.word(), part == RecordPart.VALUE ? " and 'millrace produce --schema'" : ""));
    }

    private Lookup find(String topic, RecordPart part, @Nullable SchemaId id) {
        var question = new Question(topic, part, id);
        var answer = known.get(question);
        var earlier = answer == null ? null : answer.lookup();
        if (answer != null && earlier != null && System.nanoTime() - answer.untilNs < 0) return earlier;
        var lookup = id == null
                ? store.findSubject(part.subject(topic))
                : store.findSchemas(new SchemaQuery(topic, part, id));
        if (lookup instanceof Lookup.Unavailable) {
            if (earlier == null || !(earlier instanceof Lookup.Found || id == null)) return lookup;
            // It still counts, and the next records do not wait for the topic, too.
            remember(question, earlier, missingNs);
            return earlier;
        }
        remember(question, lookup, lookup instanceof Lookup.Found ? foundNs : missingNs);
        return lookup;
    }

    private void remember(Question question, Lookup lookup, long durationNs) {
        if (known.size() >= MAX_KNOWN) known.clear();
        known.put(question, Answer.of(lookup, System.nanoTime() + durationNs));
    }
}
