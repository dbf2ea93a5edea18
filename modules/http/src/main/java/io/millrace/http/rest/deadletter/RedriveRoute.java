package io.millrace.http.rest.deadletter;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.UnansweredException;
import io.millrace.client.deadletter.DeadLetter;
import io.millrace.client.deadletter.DeadLetterOrigin;
import io.millrace.client.deadletter.DeadLetterSelection;
import io.millrace.client.deadletter.Redrive;
import io.millrace.client.deadletter.RedriveBatch;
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
import io.millrace.json.JsonFields;
import io.millrace.model.record.LogRecord;
import io.millrace.wire.RedriveCheckField;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// `POST /api/v1/dlq/{topic}/redrive`: sends dead letters back to their source, each once. The progress is
/// committed in one transaction with the messages.
public final class RedriveRoute {

    private static final String EXAMPLE = "for example {\"reason\": \"timeout\", \"dry_run\": true}";
    private static final long BYTES_PER_TRANSACTION = 4 << 20;
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

    /// What to send.
    private record Wanted(DeadLetterSelection selection, long max, boolean trustsHeaders, boolean isPreview) {

        private static Wanted read(JsonFields<Problem> json) throws Problem {
            String reason = null;
            String source = null;
            String group = null;
            long beforeMs = Long.MAX_VALUE;
            long max = Long.MAX_VALUE;
            boolean trustsHeaders = false;
            boolean isPreview = false;
            for (var name = json.nextField(); name != null; name = json.nextField()) {
                switch (name) {
                    case "reason" -> reason = json.text();
                    case "source" -> source = json.text();
                    case "group" -> group = json.text();
                    case "until" -> beforeMs = RequestTime.parse("until", json.scalar());
                    case "max" -> max = json.number(Long.MAX_VALUE);
                    case "trust_headers" -> trustsHeaders = json.flag();
                    case "dry_run" -> isPreview = json.flag();
                    default -> throw json.unknownField();
                }
            }
            if (trustsHeaders && source == null) throw json.invalid("trust_headers needs the source to trust");
            return new Wanted(new DeadLetterSelection(reason, source, group, beforeMs), max, trustsHeaders, isPreview);
        }
    }

    /// A message with the partition that it goes to.
    private record Outgoing(Target target, LogRecord message) {}

    private final KafkaSession kafka;
    private final String topic;
    private final Wanted wanted;
    private final DeadLetterScan scan;

    /// Null for a preview.
    private @Nullable TransactionalProducer producer;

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
        var batch = new RedriveBatch<Outgoing>(scan.states(), BYTES_PER_TRANSACTION);
        boolean isComplete;
        try {
            isComplete = scan.read(letter -> {
                var message = select(redrive, letter);
                if (message != null && !wanted.isPreview()) add(batch, message);
                return !redrive.hasMore();
            });
            commit(batch);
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
                    .startArray("unconfirmed");
            result.unconfirmed()
                    .forEach((name, left) -> out.startObject()
                            .field("name", name)
                            .field("messages", left.records())
                            .field("reason", left.reason())
                            .endObject());
            out.endArray().field("more", result.hasMore() || !isComplete).endObject();
        });
    }

    /// The message to send; null if the dead letter is left out.
    private Redrive.@Nullable SourceRecord select(Redrive redrive, DeadLetter letter)
            throws Problem, IOException, InterruptedException {
        var candidate = redrive.next(letter);
        if (candidate == null) return null;
        int partitions = partitionCount(candidate.origin().topic());
        if (partitions > 0 && !wanted.trustsHeaders() && !redrive.isConfirmed(candidate, this::obstacle)) return null;
        var found = candidate.isAtSource(partitions) ? read(candidate.origin()) : null;
        return redrive.complete(candidate, partitions, found);
    }

    private Optional<String> obstacle(String source) throws UnansweredException, InterruptedException {
        var request = RedriveCheckField.newRequest(topic, source);
        return RedriveCheckField.obstacle(kafka.send(
                kafka.nodeId(),
                ApiKeys.METADATA,
                RedriveCheckField.VERSION,
                request,
                MetadataResponseData.class,
                CHECK_TIMEOUT));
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
    private void add(RedriveBatch<Outgoing> batch, Redrive.SourceRecord message)
            throws Problem, IOException, InterruptedException {
        var key = message.key();
        int partition = message.partition();
        if (partition < 0)
            partition = key == null
                    ? 0
                    : Utils.toPositive(Utils.murmur2(Utils.toArray(key))) % partitionCount(message.topic());
        var record = new LogRecord(-1, System.currentTimeMillis(), key, message.value(), message.headers()).copy();
        batch.add(new Outgoing(new Target(message.topic(), partition), record), record.sizeBytes());
        if (batch.isFull()) commit(batch);
    }

    /// Sends what was added, with the progress.
    private void commit(RedriveBatch<Outgoing> batch) throws Problem, IOException, InterruptedException {
        if (producer == null) return;
        switch (batch.take()) {
            case RedriveBatch.Nothing<?> _ -> {}
            case RedriveBatch.Commit(var records, var progress) -> send(producer, records, progress);
            case RedriveBatch.TooManyGaps(int partition, long firstOffset) ->
                throw Problem.of(
                        409,
                        "conflict",
                        "too many single messages of partition %d were left out to remember them".formatted(partition),
                        "redrive or purge its oldest messages first, those from offset " + firstOffset);
        }
    }

    private void send(TransactionalProducer sender, List<Outgoing> records, Map<Integer, OffsetAndMetadata> progress)
            throws IOException, InterruptedException {
        var byTarget = new LinkedHashMap<Target, List<LogRecord>>();
        for (var record : records)
            byTarget.computeIfAbsent(record.target(), _ -> new ArrayList<>()).add(record.message());
        for (var messages : byTarget.entrySet()) sender.write(messages.getKey(), messages.getValue());
        var offsets = new TreeMap<Integer, Committed>();
        progress.forEach(
                (partition, offset) -> offsets.put(partition, new Committed(offset.offset(), offset.metadata())));
        sender.commitOffsets(RedriveProgress.groupOf(topic), topic, offsets);
        sender.end(true);
    }
}
