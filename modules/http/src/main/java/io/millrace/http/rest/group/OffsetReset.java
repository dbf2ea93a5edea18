package io.millrace.http.rest.group;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.KafkaSession;
import io.millrace.client.cost.CostSurvey;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.offset.ResetTarget;
import io.millrace.client.offset.TopicPosition;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.client.topic.TopicMetadata;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonFields;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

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
        var offsets = GroupOffsets.read(kafka, group);
        var partitions = partitions(kafka, wanted);
        var target = target(wanted.to(), System.currentTimeMillis());
        var moves = offsets.movesTo(target, partitions, new PartitionOffsets(kafka, isolation(wanted.to())));
        if (moves.isEmpty() && ResetTarget.isShift(wanted.to()))
            throw Problem.invalid(
                    "group %s has no committed offsets to shift in the selected partitions".formatted(group),
                    "name a position, such as \"to\": \"earliest\"");
        var response = RestResponse.json(200, out -> {
            out.startObject()
                    .field("group_id", group)
                    .field("topic", wanted.topic())
                    .field("dry_run", wanted.isPreview())
                    .field("read_as", target.meaning(isolation(wanted.to())))
                    .startArray("moves");
            for (var move : moves)
                out.startObject()
                        .field("partition", move.partition().partition())
                        .optionalField("from", Optional.ofNullable(move.fromOffset()))
                        .optionalField("to", Optional.ofNullable(move.toOffset()))
                        .endObject();
            out.endArray().endObject();
        });
        // a preview is also for a group that still has members, and for a user that may only look
        if (wanted.isPreview() && !request.flag("dry_run", false))
            return response.with(CostSurvey.of(kafka, offsets.plan(moves)));
        return DryRun.runConfirmed(request, offsets.plan(moves), _ -> response);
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
                case "dry_run" -> isPreview |= json.flagOrItsText();
                default -> throw json.unknownField();
            }
        }
        if (topic.isEmpty() || to.isEmpty()) throw json.invalid("topic or to is missing");
        return new Wanted(topic, partition, to, isPreview);
    }

    private static List<TopicPartition> partitions(KafkaSession kafka, Wanted wanted)
            throws IOException, InterruptedException {
        var topic = TopicMetadata.require(kafka, wanted.topic());
        if (wanted.partition() >= topic.partitions().size())
            throw new ClientException(
                    new Failure.NoSuchPartition(topic.name(), topic.partitions().size()));
        return IntStream.range(0, topic.partitions().size())
                .filter(index -> wanted.partition() < 0 || index == wanted.partition())
                .mapToObj(index -> new TopicPartition(topic.name(), index))
                .toList();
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
}
