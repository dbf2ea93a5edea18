package io.millrace.http.rest.deadletter;

import io.millrace.client.Call;
import io.millrace.client.KafkaSession;
import io.millrace.client.deadletter.DeadLetter;
import io.millrace.client.deadletter.DeadLetterCount;
import io.millrace.client.deadletter.DeadLetterPurge;
import io.millrace.client.deadletter.DeadLetterSelection;
import io.millrace.client.deadletter.DeadLetterTopicId;
import io.millrace.client.read.StoredMessage;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.message.MessageWriter;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonFields;
import io.millrace.json.JsonOutput;
import io.millrace.metadata.image.ConfigResource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.protocol.Errors;

/// `/api/v1/dlq`: shows and deletes dead letters. [RedriveRoute] sends them back.
public final class DeadLetterRoutes {

    public static final Set<String> PARAMETERS = Set.of("reason", "source", "group", "until", "max");

    private static final String PURGE_EXAMPLE =
            "for example {\"redriven\": true, \"until\": \"2026-12-24T18:00:00Z\", \"dry_run\": true}";
    private static final int MAX_MESSAGES = 1_000;
    private static final long MAX_BYTES = 4 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private DeadLetterRoutes() {}

    /// `GET dlq`: the topics of share groups, and those whose names say that they have dead letters.
    public static RestResponse topics(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var found = new TreeMap<String, DeadLetterCount>();
        for (var topic : TopicMetadata.all(kafka)) {
            var setting =
                    kafka.image().config(ConfigResource.topic(topic.name())).get(DeadLetterSelection.TOPIC_SETTING);
            if (!DeadLetterSelection.isDeadLetterTopic(topic.name(), setting)) continue;
            var firsts = OffsetLookup.findAvailable(kafka, topic, OffsetLookup.EARLIEST);
            var ends = OffsetLookup.findAvailable(kafka, topic, OffsetLookup.LATEST);
            var progress = DeadLetterScan.permittedProgress(kafka, topic.name(), firsts.keySet());
            found.put(topic.name(), DeadLetterCount.of(firsts, ends, progress));
        }
        return RestResponse.json(200, out -> {
            out.startObject().startArray("topics");
            found.forEach((name, each) -> out.startObject()
                    .field("name", name)
                    .field("messages", each.records())
                    .optionalField("waiting", Optional.ofNullable(each.waiting()))
                    .endObject());
            out.endArray().endObject();
        });
    }

    /// `GET dlq/{topic}`: the dead letters with their content.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = request.parameter("topic");
        var until = request.option("until");
        var selection = new DeadLetterSelection(
                request.query().get("reason"),
                request.query().get("source"),
                request.query().get("group"),
                until.isEmpty() ? Long.MAX_VALUE : RequestTime.parse("until", until.get()));
        long max = request.number("max", 100, 1, MAX_MESSAGES);
        var scan = new DeadLetterScan(request.kafka(), topic);
        boolean knowsStates = scan.tryReadProgress();
        var letters = new ArrayList<DeadLetter>();
        long[] sizeBytes = {0};
        boolean[] hasMore = {false};
        boolean isComplete = scan.read(letter -> {
            if (!selection.selects(letter)) return true;
            hasMore[0] = letters.size() >= max || sizeBytes[0] >= MAX_BYTES;
            if (hasMore[0]) return false;
            var copy = letter.record().copy();
            letters.add(new DeadLetter(letter.partition(), copy, letter.origin(), letter.state()));
            sizeBytes[0] += copy.sizeBytes();
            return true;
        });
        return RestResponse.json(200, out -> {
            out.startObject().field("topic", topic).startArray("dead_letters");
            for (var letter : letters) write(topic, letter, knowsStates, out);
            out.endArray().field("more", hasMore[0] || !isComplete).endObject();
        });
    }

    private static void write(String topic, DeadLetter letter, boolean knowsState, JsonOutput out) {
        out.startObject().field("state", knowsState ? letter.state().toString() : null);
        var origin = letter.origin();
        if (origin != null) {
            out.startObject("source")
                    .field("topic", origin.topic())
                    .optionalField("partition", known(origin.partition()))
                    .optionalField("offset", known(origin.offset()))
                    .endObject()
                    .field("writer", origin.writer().title())
                    .field("group_id", origin.group().isEmpty() ? null : origin.group())
                    .optionalField("deliveries", known(origin.deliveryCount()))
                    .field("reason", origin.reason());
        }
        MessageWriter.write(topic, StoredMessage.of(letter.partition(), letter.record()), out.name("message"));
        out.endObject();
    }

    private static Optional<Long> known(long number) {
        return number < 0 ? Optional.empty() : Optional.of(number);
    }

    /// What to delete.
    private record Purge(boolean isRedrivenOnly, long beforeMs, boolean isPreview) {

        private static Purge read(JsonFields<Problem> json) throws Problem {
            boolean isRedrivenOnly = false;
            long beforeMs = Long.MAX_VALUE;
            boolean isPreview = false;
            for (var name = json.nextField(); name != null; name = json.nextField()) {
                switch (name) {
                    case "redriven" -> isRedrivenOnly = json.flag();
                    case "until" -> beforeMs = RequestTime.parse("until", json.scalar());
                    case "dry_run" -> isPreview = json.flag();
                    default -> throw json.unknownField();
                }
            }
            return new Purge(isRedrivenOnly, beforeMs, isPreview);
        }
    }

    /// `POST dlq/{topic}/purge`: deletes dead letters, in each partition up to the first that has to stay.
    public static RestResponse purge(RestRequest request) throws Problem, IOException, InterruptedException {
        var topic = request.parameter("topic");
        var wanted = RequestJson.parse(request.body().array(), PURGE_EXAMPLE, Purge::read);
        var scan = new DeadLetterScan(request.kafka(), topic);
        var id = DeadLetterTopicId.find(request.kafka(), topic);
        if (wanted.isRedrivenOnly()) scan.readProgress();
        else scan.tryReadProgress();
        var purge = new DeadLetterPurge(topic, wanted.isRedrivenOnly(), wanted.beforeMs(), scan.states());
        boolean isComplete = scan.read(letter -> {
            purge.add(letter);
            return true;
        });
        id.requireUnchanged(request.kafka());
        if (!wanted.isPreview())
            for (var end : purge.ends().entrySet()) delete(request.kafka(), topic, end.getKey(), end.getValue());
        return RestResponse.json(
                200,
                out -> out.startObject()
                        .field("topic", topic)
                        .field("dry_run", wanted.isPreview())
                        .field("deleted_messages", purge.count())
                        .field("more", !isComplete)
                        .endObject());
    }

    private static void delete(KafkaSession kafka, String topic, int partition, long end)
            throws Problem, IOException, InterruptedException {
        var deletion = new DeleteRecordsPartition().setPartitionIndex(partition).setOffset(end);
        var wanted = new DeleteRecordsTopic().setName(topic);
        wanted.partitions().add(deletion);
        var request = new DeleteRecordsRequestData().setTimeoutMs((int) TIMEOUT.toMillis());
        request.topics().add(wanted);
        var leaders = PartitionLeaders.group(kafka, topic, Set.of(partition));
        if (leaders.isEmpty()) throw Problem.of(Errors.LEADER_NOT_AVAILABLE, Optional.empty(), "topic " + topic);
        var response = kafka.send(leaders.keySet().iterator().next(), Call.of(request), TIMEOUT);
        for (var result : response.topics())
            for (var each : result.partitions())
                if (each.errorCode() != Errors.NONE.code())
                    throw Problem.of(
                            Errors.forCode(each.errorCode()),
                            Optional.empty(),
                            "partition %d of %s".formatted(partition, topic));
    }
}
