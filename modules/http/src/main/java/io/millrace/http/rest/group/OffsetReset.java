package io.millrace.http.rest.group;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.KafkaSession;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.offset.OffsetMove;
import io.millrace.client.offset.ResetTarget;
import io.millrace.client.offset.TopicPosition;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonFields;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// `POST /api/v1/consumer-groups/{group}/offsets/reset`: moves the committed offsets of a group in a topic, or
/// only says what would change. The group must have no members.
public final class OffsetReset {

    private static final String EXAMPLE =
            "for example {\"topic\": \"orders\", \"to\": \"2026-12-24T18:00:00Z\", \"dry_run\": true}";
    private static final Pattern SHIFT = Pattern.compile("[+-][0-9]{1,18}");

    /// What the client wants.
    ///
    /// @param partition -1 for all of the topic
    /// @param to        see [#target]
    private record Wanted(String topic, int partition, String to, boolean isPreview) {}

    private OffsetReset() {}

    /// Plans the reset, and commits the offsets that change unless it is a dry run.
    public static RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var group = request.parameter("group");
        var wanted = RequestJson.parse(request.body().array(), EXAMPLE, OffsetReset::read);
        var coordinator = new CoordinatorRequests(group);
        var shareGroup = new ShareGroupRequests(kafka, coordinator);
        boolean isShared = shareGroup.describe().isPresent();
        var committed =
                isShared ? ShareGroupRequests.offsets(shareGroup.progress()) : coordinator.committed(kafka, Map.of());
        var moves = moves(kafka, wanted, committed.getOrDefault(wanted.topic(), Map.of()));
        if (moves.isEmpty() && ResetTarget.isShift(wanted.to()))
            throw Problem.invalid(
                    "group %s has no committed offsets to shift in the selected partitions".formatted(group),
                    "name a position, such as \"to\": \"earliest\"");
        var changed = new TreeMap<Integer, Committed>();
        for (var move : moves) {
            var to = move.toOffset();
            if (to != null && !move.isNoOp()) changed.put(move.partition().partition(), new Committed(to, ""));
        }
        if (!wanted.isPreview() && !changed.isEmpty())
            requireMoved(
                    coordinator,
                    isShared
                            ? shareGroup.setOffsets(wanted.topic(), changed)
                            : coordinator.commit(kafka, wanted.topic(), changed, "", CoordinatorRequests.NO_MEMBER));
        return RestResponse.json(200, out -> {
            out.startObject()
                    .field("group_id", group)
                    .field("topic", wanted.topic())
                    .field("dry_run", wanted.isPreview())
                    .startArray("moves");
            for (var move : moves)
                out.startObject()
                        .field("partition", move.partition().partition())
                        .optionalField("from", Optional.ofNullable(move.fromOffset()))
                        .optionalField("to", Optional.ofNullable(move.toOffset()))
                        .endObject();
            out.endArray().endObject();
        });
    }

    private static Wanted read(JsonFields<Problem> json) throws Problem {
        var topic = "";
        var to = "";
        int partition = -1;
        boolean isPreview = false;
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            switch (name) {
                case "topic" -> topic = json.text();
                case "to" -> to = json.scalar();
                case "partition" -> partition = (int) json.number(Integer.MAX_VALUE);
                case "dry_run" -> isPreview = json.flagOrItsText();
                default -> throw json.unknownField();
            }
        }
        if (topic.isEmpty() || to.isEmpty()) throw json.invalid("topic or to is missing");
        return new Wanted(topic, partition, to, isPreview);
    }

    private static List<OffsetMove> moves(KafkaSession kafka, Wanted wanted, Map<Integer, Committed> committed)
            throws Problem, IOException, InterruptedException {
        var topic = PartitionLeaders.require(kafka, wanted.topic());
        var partitions = new TreeSet<Integer>();
        for (int i = 0; i < topic.partitions().size(); i++) partitions.add(i);
        if (wanted.partition() >= 0) {
            PartitionLeaders.requirePartition(kafka, topic, wanted.partition());
            partitions.retainAll(Set.of(wanted.partition()));
        }
        var target = target(wanted.to(), System.currentTimeMillis());
        if (target instanceof ResetTarget.Shift) partitions.retainAll(committed.keySet());

        var name = topic.name();
        var bounds = OffsetBounds.of(
                name,
                OffsetLookup.find(kafka, name, partitions, OffsetLookup.EARLIEST),
                OffsetLookup.ends(kafka, name, partitions, isolation(wanted.to())));
        var timeMs = target.timestampMs();
        Map<Integer, Long> offsetsAtTime =
                timeMs.isPresent() ? OffsetLookup.find(kafka, name, partitions, timeMs.get()) : Map.of();
        var offsets = new HashMap<TopicPartition, OffsetAndMetadata>();
        committed.forEach((partition, offset) ->
                offsets.put(new TopicPartition(name, partition), new OffsetAndMetadata(offset.offset())));
        var selected = partitions.stream()
                .map(partition -> new TopicPartition(name, partition))
                .toList();
        return target.plan(selected, offsets, bounds, OffsetBounds.inTopic(name, offsetsAtTime));
    }

    /// Reads a [ResetTarget]. Numbers have other meanings than in the command line: with a sign, a number is a
    /// distance from the committed offset, and without a sign it is a time in milliseconds.
    static ResetTarget target(String to, long nowMs) throws Problem {
        if (SHIFT.matcher(to).matches()) return new ResetTarget.Shift(Long.parseLong(to));
        return RequestTime.parse(to)
                .<ResetTarget>map(timeMs -> new ResetTarget.ToPosition(new TopicPosition.Since(timeMs)))
                .or(() -> ResetTarget.parse(to, nowMs))
                .filter(target -> target.timestampMs().orElse(0L) >= 0)
                .orElseThrow(() -> Problem.invalid(
                        "a reset cannot go to '%s'".formatted(to),
                        "to is earliest, latest, a time such as 2026-12-24T18:00:00Z, an offset such as offset:18,"
                                + " end-100 for the last 100 messages, or committed-100 to go back 100 messages"));
    }

    /// Partitions end before their open transactions in this API. But `end-100` and `committed+100` must give the
    /// same offsets as in the command line, where open transactions count.
    private static IsolationLevel isolation(String to) {
        boolean namesOrigin = to.startsWith("end-") || ResetTarget.isShift(to);
        return namesOrigin ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED;
    }

    /// @param codes the results by partition
    private static void requireMoved(CoordinatorRequests coordinator, Map<Integer, Errors> codes)
            throws Problem, ClientException {
        for (var code : codes.values()) {
            if (code == Errors.UNKNOWN_MEMBER_ID || code == Errors.NON_EMPTY_GROUP)
                throw Problem.of(
                        409,
                        "group in use",
                        "group %s has members".formatted(coordinator.group()),
                        "stop them, then move the offsets" + Problem.MEMBERS_OVER_HTTP);
            if (code != Errors.NONE) throw coordinator.refusal(code, Optional.empty());
        }
    }
}
