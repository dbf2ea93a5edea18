package io.millrace.http.rest.deadletter;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.deadletter.DeadLetter;
import io.millrace.client.deadletter.DeadLetterOrigin;
import io.millrace.client.deadletter.DeadLetterSelection;
import io.millrace.client.deadletter.Redrive;
import io.millrace.client.deadletter.RedriveProgress;
import io.millrace.client.group.CoordinatorRequests.Committed;
import io.millrace.client.produce.TransactionalProducer;
import io.millrace.client.produce.TransactionalProducer.Target;
import io.millrace.client.read.TopicReader;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.model.record.LogRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/dlq/{topic}/redrive`: sends dead letters back to their source, each once. The progress is
/// committed in one transaction with the messages.
public final class RedriveRoute {

    private static final String EXAMPLE = "for example {\"reason\": \"timeout\", \"dry_run\": true}";
    private static final int MESSAGES_PER_TRANSACTION = 500;
    private static final long BYTES_PER_TRANSACTION = 4 << 20;

    /// What to send.
    private record Wanted(DeadLetterSelection selection, long max, boolean isPreview) {

        private static Wanted read(RequestJson json) throws Problem {
            String reason = null;
            String source = null;
            String group = null;
            long beforeMs = Long.MAX_VALUE;
            long max = Long.MAX_VALUE;
            boolean isPreview = false;
            for (var name = json.nextField(); name != null; name = json.nextField()) {
                switch (name) {
                    case "reason" -> reason = json.text();
                    case "source" -> source = json.text();
                    case "group" -> group = json.text();
                    case "until" -> beforeMs = RequestTime.parse("until", json.scalar());
                    case "max" -> max = json.number(Long.MAX_VALUE);
                    case "dry_run" -> isPreview = json.flag();
                    default -> throw json.unknownField();
                }
            }
            return new Wanted(new DeadLetterSelection(reason, source, group, beforeMs), max, isPreview);
        }
    }

    private final KafkaSession kafka;
    private final String topic;
    private final Wanted wanted;
    private final DeadLetterScan scan;

    /// Null for a preview.
    private @Nullable TransactionalProducer producer;

    /// The messages of the next transaction.
    private final Map<Target, List<LogRecord>> batches = new LinkedHashMap<>();

    private int messageCount;
    private long sizeBytes;

    private RedriveRoute(KafkaSession kafka, String topic, Wanted wanted)
            throws Problem, IOException, InterruptedException {
        this.kafka = kafka;
        this.topic = topic;
        this.wanted = wanted;
        this.scan = new DeadLetterScan(kafka, topic);
    }

    public static RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var wanted = RequestJson.parse(request.body().array(), EXAMPLE, Wanted::read);
        return new RedriveRoute(request.kafka(), request.parameter("topic"), wanted).run();
    }

    /// Ends the transactions of other redrives before it reads the progress. So two that run at the same time do
    /// not send the same message.
    private RestResponse run() throws Problem, IOException, InterruptedException {
        if (wanted.isPreview()) {
            scan.readProgress();
        } else {
            producer = TransactionalProducer.start(kafka, RedriveProgress.groupOf(topic));
            scan.awaitProgress();
        }
        var redrive = new Redrive(topic, wanted.selection(), wanted.max(), scan.states());
        boolean isComplete;
        try {
            isComplete = scan.read(letter -> {
                var message = select(redrive, letter);
                if (message != null && !wanted.isPreview()) add(message);
                return !redrive.hasMore();
            });
            commit();
        } catch (Problem | IOException e) {
            abort(e);
            throw e;
        }
        return response(redrive.result(), isComplete);
    }

    /// Often fails for the same reason as the request, which is what the client has to know. Then the next redrive
    /// ends the transaction.
    private void abort(Exception cause) throws InterruptedException {
        try {
            if (producer != null) producer.end(false);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private RestResponse response(Redrive.Result result, boolean isComplete) {
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("topic", topic)
                    .field("dry_run", wanted.isPreview())
                    .field("redriven", result.redriven())
                    .startArray("sources");
            result.sources()
                    .forEach((name, count) -> out.startObject()
                            .field("name", name)
                            .field("messages", count)
                            .endObject());
            out.endArray()
                    .field("duplicates", result.duplicates())
                    .field("without_source", result.withoutSource())
                    .field("without_content", result.withoutContent())
                    .field("more", result.hasMore() || !isComplete)
                    .endObject();
        });
    }

    /// The message to send; null if the dead letter is left out.
    private Redrive.@Nullable SourceRecord select(Redrive redrive, DeadLetter letter)
            throws Problem, IOException, InterruptedException {
        var candidate = redrive.next(letter);
        if (candidate == null) return null;
        int partitions = partitionCount(candidate.origin().topic());
        var found = candidate.isAtSource(partitions) ? read(candidate.origin()) : null;
        return redrive.complete(candidate, partitions, found);
    }

    private int partitionCount(String source) {
        return kafka.image()
                .topic(source)
                .map(found -> found.partitions().size())
                .orElse(0);
    }

    /// The first message from the wanted offset on. Null if there is none, or the user may not read it.
    private @Nullable LogRecord read(DeadLetterOrigin origin) throws Problem, IOException, InterruptedException {
        var reader = new TopicReader(origin.topic(), true);
        reader.seek(origin.partition(), origin.offset());
        try {
            var found = reader.read(kafka, 1);
            return found.isEmpty() ? null : found.getFirst().toLogRecord();
        } catch (ClientException e) {
            if (e.isMissingRight()) return null;
            throw e;
        }
    }

    /// Adds a message, and commits if the transaction is large enough.
    private void add(Redrive.SourceRecord message) throws Problem, IOException, InterruptedException {
        var key = message.key();
        int partition = message.partition();
        if (partition < 0)
            partition = key == null
                    ? 0
                    : Utils.toPositive(Utils.murmur2(Utils.toArray(key))) % partitionCount(message.topic());
        var record = new LogRecord(-1, System.currentTimeMillis(), key, message.value(), message.headers()).copy();
        batches.computeIfAbsent(new Target(message.topic(), partition), _ -> new ArrayList<>())
                .add(record);
        messageCount++;
        sizeBytes += record.sizeBytes();
        if (messageCount >= MESSAGES_PER_TRANSACTION || sizeBytes >= BYTES_PER_TRANSACTION) commit();
    }

    /// Sends what was added, with the progress.
    private void commit() throws Problem, IOException, InterruptedException {
        var changes = scan.states().takeChanges();
        if (producer == null || changes.isEmpty()) return;
        var offsets = new TreeMap<Integer, Committed>();
        for (var change : changes.entrySet()) {
            var metadata = change.getValue().metadata();
            if (metadata.length() > RedriveProgress.MAX_METADATA_LENGTH)
                throw Problem.of(
                        409,
                        "conflict",
                        "too many single messages of partition %d were left out to remember them"
                                .formatted(change.getKey()),
                        "redrive or purge its oldest messages first, those from offset "
                                + change.getValue().offset());
            offsets.put(change.getKey(), new Committed(change.getValue().offset(), metadata));
        }
        for (var batch : batches.entrySet()) producer.write(batch.getKey(), batch.getValue());
        producer.commitOffsets(RedriveProgress.groupOf(topic), topic, offsets);
        producer.end(true);
        batches.clear();
        messageCount = 0;
        sizeBytes = 0;
    }
}
