package io.millrace.http.rest.group;

import io.millrace.client.ClientException;
import io.millrace.client.KafkaSession;
import io.millrace.client.group.CoordinatorRequests;
import io.millrace.client.group.CoordinatorRequests.Committed;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionLeaders;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RequestJson;
import io.millrace.http.rest.route.RequestTime;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.Errors;

/// `POST /api/v1/consumer-groups/{group}/offsets/reset`: moves the committed offsets of a group in a topic, or
/// only says what would change. The group must have no members.
public final class OffsetReset {

    private static final String EXAMPLE =
            "for example {\"topic\": \"orders\", \"to\": \"2026-12-24T18:00:00Z\", \"dry_run\": true}";
    private static final Pattern SHIFT = Pattern.compile("[+-][0-9]{1,18}");
    private static final Pattern OFFSET = Pattern.compile("offset:[0-9]{1,18}");

    /// What the client wants.
    ///
    /// @param partition -1 for all of the topic
    /// @param to        `earliest`, `latest`, a time, `offset:18`, or `-100` to read 100 messages again
    private record Wanted(String topic, int partition, String to, boolean isPreview) {}

    /// @param from empty if the group had no offset
    private record Move(int partition, Optional<Committed> from, long to) {

        boolean isChange() {
            return from.isEmpty() || from.get().offset() != to;
        }
    }

    private OffsetReset() {}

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
        var changed = new TreeMap<Integer, Committed>();
        for (var move : moves) if (move.isChange()) changed.put(move.partition(), new Committed(move.to(), ""));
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
                        .field("partition", move.partition())
                        .optionalField("from", move.from().map(Committed::offset))
                        .field("to", move.to())
                        .endObject();
            out.endArray().endObject();
        });
    }

    private static Wanted read(RequestJson json) throws Problem {
        var topic = "";
        var to = "";
        int partition = -1;
        boolean isPreview = false;
        for (var name = json.nextField(); name != null; name = json.nextField()) {
            switch (name) {
                case "topic" -> topic = json.text();
                case "to" -> to = json.scalar();
                case "partition" -> partition = (int) json.number(Integer.MAX_VALUE);
                case "dry_run" -> isPreview = Boolean.parseBoolean(json.scalar());
                default -> throw json.unknownField();
            }
        }
        if (topic.isEmpty() || to.isEmpty()) throw json.invalid("topic or to is missing");
        return new Wanted(topic, partition, to, isPreview);
    }

    private static List<Move> moves(KafkaSession kafka, Wanted wanted, Map<Integer, Committed> committed)
            throws Problem, IOException, InterruptedException {
        var topic = PartitionLeaders.require(kafka, wanted.topic());
        var partitions = new TreeSet<Integer>();
        for (int i = 0; i < topic.partitions().size(); i++) partitions.add(i);
        if (wanted.partition() >= 0) {
            PartitionLeaders.requirePartition(kafka, topic, wanted.partition());
            partitions.retainAll(Set.of(wanted.partition()));
        }
        boolean isShift = SHIFT.matcher(wanted.to()).matches();
        if (isShift) partitions.retainAll(committed.keySet());
        var firsts = OffsetLookup.find(kafka, topic.name(), partitions, OffsetLookup.EARLIEST);
        var ends = OffsetLookup.find(kafka, topic.name(), partitions, OffsetLookup.LATEST);
        var targets = isShift || OFFSET.matcher(wanted.to()).matches()
                ? Map.<Integer, Long>of()
                : switch (wanted.to()) {
                    case "earliest" -> firsts;
                    case "latest" -> ends;
                    default -> OffsetLookup.find(kafka, topic.name(), partitions, time(wanted.to()));
                };
        var moves = new ArrayList<Move>();
        for (int partition : partitions) {
            var from = Optional.ofNullable(committed.get(partition));
            long first = firsts.getOrDefault(partition, 0L);
            long target;
            if (isShift) target = from.map(Committed::offset).orElse(first) + Long.parseLong(wanted.to());
            else if (targets.isEmpty()) target = Long.parseLong(wanted.to().substring("offset:".length()));
            else target = targets.getOrDefault(partition, first);
            long end = Math.max(first, ends.getOrDefault(partition, first));
            moves.add(new Move(partition, from, Math.clamp(target, first, end)));
        }
        return moves;
    }

    /// The time to which the offsets go.
    static long time(String to) throws Problem {
        return RequestTime.parse(to)
                .orElseThrow(() -> Problem.invalid(
                        "a reset cannot go to '%s'".formatted(to),
                        "to is earliest, latest, a time such as 2026-12-24T18:00:00Z, an offset such as offset:18,"
                                + " or -100 to go back 100 messages"));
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
