package io.millrace.tiering.backup;

import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.queue.sharestate.ShareStateField;
import io.millrace.request.ConcurrencyLimiter;
import io.millrace.wire.SkippedEndField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Gives the groups of a restored cluster or topic their offsets. Nobody reads the partitions yet, so
/// this can be repeated.
///
/// Leader epochs are not restored: an offset that was moved back to the end of its partition is in another epoch.
final class GroupRestore {

    /// The offsets of a request are in one batch, whose size is limited.
    private static final int OFFSETS_PER_REQUEST = 200;

    private static final int MAX_REQUESTS_AT_A_TIME = 64;

    /// With the ids of topics.
    private static final int OFFSET_COMMIT_VERSION = 10;

    private GroupRestore() {}

    /// @return the groups that lack offsets afterwards, each with its first error
    static Promise<Map<String, Errors>> write(ClusterClient cluster, List<GroupOffsets> groups) {
        var limiter = new ConcurrencyLimiter(MAX_REQUESTS_AT_A_TIME);
        var failed = new TreeMap<String, Errors>();
        var requests = new ArrayList<Promise<Errors>>();
        for (var group : groups) {
            var parts = group.offsets().stream().gather(Gatherers.windowFixed(OFFSETS_PER_REQUEST));
            for (var offsets : parts.toList()) {
                var part = new GroupOffsets(group.group(), group.isShareGroup(), offsets);
                var request = limiter.submit(() -> write(cluster, part), () -> Errors.NOT_COORDINATOR);
                request.thenAccept(code -> {
                    if (code != Errors.NONE) failed.putIfAbsent(group.group(), code);
                });
                requests.add(request);
            }
        }
        return Promise.allOf(requests).map(_ -> failed);
    }

    static Result<Boolean> outcomeOf(Map<String, Errors> failedGroups) {
        if (failedGroups.isEmpty()) return Result.of(true);
        var first = failedGroups.entrySet().iterator().next();
        var kind = first.getValue().exception() instanceof RetriableException
                ? Failure.Kind.UNAVAILABLE
                : Failure.Kind.REFUSED;
        return Result.failed(
                kind, "group %s: %s".formatted(first.getKey(), first.getValue().name()));
    }

    private static Promise<Errors> write(ClusterClient cluster, GroupOffsets group) {
        var node = cluster.coordinatorOf(group.group());
        if (node.isEmpty()) return Promise.completed(Errors.COORDINATOR_NOT_AVAILABLE);
        var code = group.isShareGroup()
                ? cluster.ask(
                                node.get(),
                                0,
                                alteration(cluster.image(), group),
                                AlterShareGroupOffsetsResponseData.class)
                        .map(GroupRestore::errorOf)
                : cluster.ask(
                                node.get(),
                                OFFSET_COMMIT_VERSION,
                                commit(cluster.image(), group),
                                OffsetCommitResponseData.class)
                        .map(GroupRestore::errorOf);
        return code.orElse(_ -> Errors.REQUEST_TIMED_OUT);
    }

    private static OffsetCommitRequestData commit(ClusterImage image, GroupOffsets group) {
        var request = new OffsetCommitRequestData().setGroupId(group.group());
        byTopic(group).forEach((id, offsets) -> {
            var topic = new OffsetCommitRequestTopic().setTopicId(id);
            boolean mayHaveMembers =
                    image.level().includes(ClusterLevel.UNDO) && ReservedTopics.contains(image, image.sourceId(id));
            for (var entry : offsets)
                topic.partitions()
                        .add(new OffsetCommitRequestPartition()
                                .setPartitionIndex(entry.partition().index())
                                .setCommittedOffset(entry.offset())
                                .setCommittedLeaderEpoch(mayHaveMembers ? CommittedOffset.RESTORED : -1)
                                .setCommittedMetadata(entry.metadata()));
            request.topics().add(topic);
        });
        return request;
    }

    private static AlterShareGroupOffsetsRequestData alteration(ClusterImage image, GroupOffsets group) {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group.group());
        byTopic(group).forEach((id, offsets) -> {
            var topic = new AlterShareGroupOffsetsRequestTopic()
                    .setTopicName(image.readableTopic(id).map(Topic::name).orElse(""));
            for (var entry : offsets)
                topic.partitions()
                        .add(ShareStateField.with(
                                        entry.state(),
                                        SkippedEndField.with(
                                                entry.skippedEnd(), new AlterShareGroupOffsetsRequestPartition()))
                                .setPartitionIndex(entry.partition().index())
                                .setStartOffset(entry.offset()));
            request.topics().add(topic);
        });
        return request;
    }

    private static Map<Uuid, List<GroupOffsets.Entry>> byTopic(GroupOffsets group) {
        var topics = new LinkedHashMap<Uuid, List<GroupOffsets.Entry>>();
        for (var entry : group.offsets())
            topics.computeIfAbsent(entry.partition().topicId(), _ -> new ArrayList<>())
                    .add(entry);
        return topics;
    }

    private static Errors errorOf(OffsetCommitResponseData response) {
        return firstError(response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.errorCode()));
    }

    private static Errors errorOf(AlterShareGroupOffsetsResponseData response) {
        var partitions = response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> partition.errorCode());
        return firstError(Stream.concat(Stream.of(response.errorCode()), partitions));
    }

    private static Errors firstError(Stream<Short> codes) {
        return codes.map(Errors::forCode)
                .filter(code -> code != Errors.NONE)
                .findFirst()
                .orElse(Errors.NONE);
    }
}
