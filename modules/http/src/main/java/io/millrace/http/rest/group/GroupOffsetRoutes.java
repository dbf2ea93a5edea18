package io.millrace.http.rest.group;

import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.FieldNames;
import io.millrace.client.KafkaSession;
import io.millrace.client.Subject;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.group.GroupLag;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.group.UnreadMessages;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.produce.NewMessage;
import io.millrace.client.produce.OffsetTransaction;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.http.rest.group.OffsetsToCommit.Partition;
import io.millrace.http.rest.route.DryRun;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.Json;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// `/api/v1/consumer-groups/{group}/offsets`: up to where a group has read.
public final class GroupOffsetRoutes {

    private GroupOffsetRoutes() {}

    /// `GET`: the committed offsets with their lag.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var group = request.parameter("group");
        long maxAges = request.number("max_ages", Integer.MAX_VALUE, 0, Integer.MAX_VALUE);
        var offsets = GroupOffsets.read(kafka, group, false);
        if (offsets.committed().isEmpty()) offsets = GroupOffsets.read(kafka, group);
        var members = offsets.isShared()
                ? List.<Member>of()
                : GroupDescription.find(kafka, group)
                        .map(GroupDescription::members)
                        .orElse(List.of());
        var lags = GroupLag.read(kafka, offsets, members, topic -> isSelected(request, topic));
        var ages = UnreadMessages.agesSeconds(kafka, UnreadMessages.furthestBehind(lags, maxAges));
        var committed = new ArrayList<Object>();
        var uncommitted = new ArrayList<Object>();
        for (var lag : lags) {
            var row = fields(lag.partition(), lag.committed())
                    .put("end_offset", lag.stableEnd())
                    .put("lag", lag.records())
                    .put("lag_seconds", ages.get(lag.partition()))
                    .put("high_watermark", lag.end());
            if (lag.committed() != null) row.put("deleted_unread", lag.deletedUnread());
            (lag.committed() == null ? uncommitted : committed).add(row.values());
        }
        return RestResponse.ofTree(
                200, Json.object("group_id", group, "offsets", committed, "uncommitted", uncommitted));
    }

    private static boolean isSelected(RestRequest request, String topic) {
        return request.option("topic").orElse(topic).equals(topic);
    }

    private static FieldNames.Fields fields(TopicPartition partition, @Nullable OffsetAndMetadata offset) {
        var fields =
                FieldNames.SNAKE_CASE.object().put("topic", partition.topic()).put("partition", partition.partition());
        return offset == null ? fields : fields.put("offset", offset.offset()).put("metadata", offset.metadata());
    }

    /// `POST`: commits offsets. If the group has members, the member that reads a partition over HTTP commits
    /// them.
    public static RestResponse commit(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var wanted = OffsetsToCommit.parse(request.body().array());
        requireWritten(kafka, wanted);
        var coordinator = new CoordinatorRequests(request.parameter("group"));
        var codes = coordinator.commit(
                kafka, wanted.topic(), offsets(wanted.partitions()), "", CoordinatorRequests.NO_MEMBER);
        if (codes.containsValue(Errors.UNKNOWN_MEMBER_ID)) {
            codes.clear();
            for (var member : GroupDescription.consumerMembers(kafka, coordinator)) {
                var read = member.partitions().getOrDefault(wanted.topic(), Set.of());
                var ofMember = new ArrayList<>(wanted.partitions());
                ofMember.removeIf(partition -> !read.contains(partition.partition()));
                if (!member.clientId().equals(KafkaSession.CLIENT_ID) || ofMember.isEmpty()) continue;
                codes.putAll(coordinator.commit(
                        kafka, wanted.topic(), offsets(ofMember), member.memberId(), member.epoch()));
            }
        }
        var failed = new LinkedHashMap<Partition, Problem>();
        for (var partition : wanted.partitions()) {
            var code = codes.getOrDefault(partition.partition(), Errors.UNKNOWN_MEMBER_ID);
            if (code != Errors.NONE) failed.put(partition, problem(coordinator, code, wanted.topic(), partition));
        }
        if (failed.size() == wanted.partitions().size())
            throw failed.values().iterator().next();
        return RestResponse.json(failed.isEmpty() ? 200 : 207, out -> {
            out.startObject().startArray("committed");
            for (var partition : wanted.partitions()) {
                if (failed.containsKey(partition)) continue;
                out.startObject()
                        .field("topic", wanted.topic())
                        .field("partition", partition.partition())
                        .field("offset", partition.offset())
                        .field("metadata", partition.metadata())
                        .endObject();
            }
            out.endArray();
            if (!failed.isEmpty()) {
                out.startArray("failed");
                failed.values().forEach(problem -> problem.writeTo(out));
                out.endArray();
            }
            out.endObject();
        });
    }

    /// A transaction with the offsets in `json`, which have the form and the conditions of a [#commit].
    public static OffsetTransaction transaction(
            RestRequest request, byte[] json, Map<String, List<NewMessage>> messages)
            throws Problem, IOException, InterruptedException {
        var wanted = OffsetsToCommit.parse(json);
        requireWritten(request.kafka(), wanted);
        var group = request.parameter("group");
        var members = GroupDescription.find(request.kafka(), group)
                .map(GroupDescription::members)
                .orElse(List.of());
        for (var member : members) {
            if (member.clientId().equals(KafkaSession.CLIENT_ID)) continue;
            var read = member.partitions().getOrDefault(wanted.topic(), Set.of());
            for (var partition : wanted.partitions())
                if (read.contains(partition.partition()))
                    throw problem(new CoordinatorRequests(group), Errors.UNKNOWN_MEMBER_ID, wanted.topic(), partition);
        }
        return new OffsetTransaction(group, wanted.topic(), offsets(wanted.partitions()), messages);
    }

    /// From an offset after the end, the group could not read on.
    private static void requireWritten(KafkaSession kafka, OffsetsToCommit wanted)
            throws Problem, IOException, InterruptedException {
        var partitions = wanted.partitions().stream().map(Partition::partition).toList();
        var ends = OffsetLookup.highWatermarks(kafka, wanted.topic(), partitions);
        for (var partition : wanted.partitions()) {
            var end = ends.getOrDefault(partition.partition(), Long.MAX_VALUE); // its leader may be down
            if (partition.offset() > end)
                throw Problem.invalid(
                        "partition %d of %s ends at %d".formatted(partition.partition(), wanted.topic(), end),
                        "nothing was committed; an offset is that of the next message to read");
        }
    }

    private static Problem problem(CoordinatorRequests coordinator, Errors code, String topic, Partition partition) {
        if (code == Errors.UNKNOWN_MEMBER_ID)
            return Problem.of(
                    409,
                    "group in use",
                    "partition %d of %s belongs to a member that does not use HTTP"
                            .formatted(partition.partition(), topic),
                    "commit there, or stop the members of the group first; if the topic was created again, read first");
        return code == Errors.UNKNOWN_TOPIC_OR_PARTITION || code == Errors.TOPIC_AUTHORIZATION_FAILED
                ? Problem.of(code, Optional.empty(), Subject.partition(topic, partition.partition()))
                : Problem.of(coordinator.refusal(code, Optional.empty()).failure());
    }

    private static Map<Integer, Committed> offsets(List<Partition> partitions) {
        var offsets = new TreeMap<Integer, Committed>();
        for (var partition : partitions)
            offsets.put(partition.partition(), new Committed(partition.offset(), partition.metadata()));
        return offsets;
    }

    /// `DELETE`: removes the committed offsets of the group, or those of a topic, or of one partition.
    public static RestResponse delete(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var group = request.parameter("group");
        int only = (int) request.number("partition", -1, 0, Integer.MAX_VALUE);
        if (only >= 0 && request.option("topic").isEmpty())
            throw Problem.invalid("a partition without its topic", "add topic=NAME");
        var offsets = GroupOffsets.read(kafka, group);
        if (offsets.isShared() && only >= 0)
            throw Problem.invalid(
                    "offsets of a share group are deleted in all partitions of a topic", "leave out partition");
        if (offsets.committed().isEmpty()) GroupDescription.of(kafka, group); // fails if there is no such group
        var deletions =
                offsets.deletions(each -> isSelected(request, each.topic()) && (only < 0 || only == each.partition()));
        if (deletions.isEmpty()) PermissionCheck.require(kafka, List.of(Permission.onGroup(Operation.DELETE, group)));
        var deleted = deletions.stream()
                .map(move -> fields(move.partition(), move.from()).values())
                .toList();
        return DryRun.runConfirmed(
                request, offsets.plan(deletions), _ -> RestResponse.ofTree(200, Map.of("deleted", deleted)));
    }
}
