package io.millrace.http.rest.group;

import io.millrace.client.Call;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.KafkaSession;
import io.millrace.client.group.GroupDescription;
import io.millrace.client.group.ShareGroupRequests;
import io.millrace.client.group.ShareGroupRequests.Progress;
import io.millrace.client.group.UnreadMessages;
import io.millrace.client.group.UnreadMessages.Lag;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.http.rest.group.OffsetsToCommit.Partition;
import io.millrace.http.rest.route.Problem;
import io.millrace.http.rest.route.RestRequest;
import io.millrace.http.rest.route.RestResponse;
import io.millrace.json.JsonOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.protocol.Errors;

/// `/api/v1/consumer-groups/{group}/offsets`: up to where a group has read.
public final class GroupOffsetRoutes {

    private GroupOffsetRoutes() {}

    /// `GET`: the committed offsets with their lag.
    public static RestResponse list(RestRequest request) throws Problem, IOException, InterruptedException {
        var kafka = request.kafka();
        var group = request.parameter("group");
        var coordinator = new CoordinatorRequests(group);
        var committed = coordinator.committed(kafka, Map.of());
        var progress = committed.isEmpty()
                ? new ShareGroupRequests(kafka, coordinator).progress()
                : Map.<String, Map<Integer, Progress>>of();
        committed.putAll(ShareGroupRequests.offsets(progress));
        request.option("topic").ifPresent(topic -> committed.keySet().retainAll(Set.of(topic)));
        var lags = new TreeMap<String, Map<Integer, Lag>>();
        for (var topic : committed.entrySet())
            lags.put(topic.getKey(), UnreadMessages.lags(kafka, topic.getKey(), topic.getValue()));

        return RestResponse.json(200, out -> {
            out.startObject().field("group_id", group).startArray("offsets");
            committed.forEach((topic, partitions) -> partitions.forEach((partition, offset) -> {
                var lag = lags.getOrDefault(topic, Map.of()).getOrDefault(partition, Lag.UNKNOWN);
                var shared = progress.getOrDefault(topic, Map.of()).get(partition);
                write(topic, partition, offset, out);
                out.optionalField("end_offset", Optional.ofNullable(lag.endOffset()))
                        .optionalField("lag", shared == null ? Optional.ofNullable(lag.messages()) : shared.lag())
                        .optionalField("lag_seconds", Optional.ofNullable(lag.seconds()))
                        .endObject();
            }));
            out.endArray().endObject();
        });
    }

    /// Begins an object; the caller ends it.
    private static void write(String topic, int partition, Committed offset, JsonOutput out) {
        out.startObject()
                .field("topic", topic)
                .field("partition", partition)
                .field("offset", offset.offset())
                .field("metadata", offset.metadata());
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
                write(
                        wanted.topic(),
                        partition.partition(),
                        new Committed(partition.offset(), partition.metadata()),
                        out);
                out.endObject();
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
                    "commit there, or stop the members of the group first");
        return code == Errors.UNKNOWN_TOPIC_OR_PARTITION || code == Errors.TOPIC_AUTHORIZATION_FAILED
                ? Problem.of(code, Optional.empty(), "partition %d of %s".formatted(partition.partition(), topic))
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
        var coordinator = new CoordinatorRequests(group);
        var shareGroup = new ShareGroupRequests(kafka, coordinator);
        boolean isShared = shareGroup.describe().isPresent();
        var committed =
                isShared ? ShareGroupRequests.offsets(shareGroup.progress()) : coordinator.committed(kafka, Map.of());
        request.option("topic").ifPresent(topic -> committed.keySet().retainAll(Set.of(topic)));
        if (isShared) {
            if (only >= 0)
                throw Problem.invalid(
                        "offsets of a share group are deleted in all partitions of a topic", "leave out partition");
            if (!committed.isEmpty()) shareGroup.deleteOffsets(committed.keySet());
            return deleted(committed);
        }
        if (only >= 0)
            committed.values().forEach(partitions -> partitions.keySet().retainAll(Set.of(only)));
        var topics = new OffsetDeleteRequestTopicCollection();
        committed.forEach((topic, partitions) -> topics.add(new OffsetDeleteRequestTopic()
                .setName(topic)
                .setPartitions(partitions.keySet().stream()
                        .map(partition -> new OffsetDeleteRequestPartition().setPartitionIndex(partition))
                        .toList())));
        var response = coordinator.send(
                kafka,
                Call.of(new OffsetDeleteRequestData().setGroupId(group).setTopics(topics)),
                each -> Errors.forCode(each.errorCode()));
        var code = Errors.forCode(response.errorCode());
        if (code != Errors.NONE) throw coordinator.refusal(code, Optional.empty());
        for (var topic : response.topics())
            for (var partition : topic.partitions())
                if (partition.errorCode() != Errors.NONE.code())
                    throw Problem.of(
                            Errors.forCode(partition.errorCode()),
                            Optional.empty(),
                            "partition %d of %s".formatted(partition.partitionIndex(), topic.name()));
        return deleted(committed);
    }

    private static RestResponse deleted(Map<String, Map<Integer, Committed>> committed) {
        return RestResponse.json(200, out -> {
            out.startObject().startArray("deleted");
            committed.forEach((topic, partitions) -> partitions.forEach((partition, offset) -> {
                write(topic, partition, offset, out);
                out.endObject();
            }));
            out.endArray().endObject();
        });
    }
}
