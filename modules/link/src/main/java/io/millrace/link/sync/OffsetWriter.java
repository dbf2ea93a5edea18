package io.millrace.link.sync;

import io.millrace.coordinator.group.offset.CopiedOffsetRules;
import io.millrace.link.cluster.Brokers;
import io.millrace.link.cluster.GroupOffset;
import io.millrace.link.cluster.LocalCluster;
import io.millrace.link.connection.Call;
import io.millrace.model.Task;
import io.millrace.queue.sharestate.ShareStateField;
import io.millrace.wire.SkippedEndField;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Gives groups of this cluster their offsets. Each method completes with false if the group keeps offsets of its
/// own.
public final class OffsetWriter {

    /// The offsets of a request are in one batch, whose size is limited.
    private static final int OFFSETS_PER_REQUEST = 200;

    private OffsetWriter() {}

    /// @param mark [CommittedOffset#COPIED], [CommittedOffset#MOVED_ON] or [CommittedOffset#HANDED_TO_LINK]
    public static Task<Boolean> commit(LocalCluster cluster, String group, List<GroupOffset> offsets, int mark) {
        return write(cluster, group, offsets, (node, some) -> {
            var request = new OffsetCommitRequestData().setGroupId(group);
            byTopic(some).forEach((topic, ofTopic) -> {
                var partitions = ofTopic.stream()
                        .map(offset -> new OffsetCommitRequestPartition()
                                .setPartitionIndex(offset.partition().partition())
                                .setCommittedOffset(offset.offset())
                                .setCommittedLeaderEpoch(mark)
                                .setCommittedMetadata(offset.metadata()));
                request.topics()
                        .add(new OffsetCommitRequestTopic().setName(topic).setPartitions(partitions.toList()));
            });
            return cluster.send(node, Call.of(request, 9, 9, OffsetCommitResponseData.class))
                    .map(response -> response.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .map(partition -> partition.errorCode())
                            .toList());
        });
    }

    /// Has no effect while the share group has members. An offset with a state is added to the stored state,
    /// and any other offset replaces that.
    public static Task<Boolean> setStartOffsets(LocalCluster cluster, String group, List<GroupOffset> offsets) {
        return write(cluster, group, offsets, (node, some) -> {
            var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
            byTopic(some)
                    .forEach((topic, ofTopic) -> request.topics()
                            .add(new AlterShareGroupOffsetsRequestTopic()
                                    .setTopicName(topic)
                                    .setPartitions(ofTopic.stream()
                                            .map(OffsetWriter::startOffset)
                                            .toList())));
            return cluster.send(node, Call.of(request, 0, 0, AlterShareGroupOffsetsResponseData.class))
                    .map(response -> Stream.concat(
                                    Stream.of(response.errorCode()),
                                    response.responses().stream()
                                            .flatMap(topic -> topic.partitions().stream())
                                            .map(partition -> partition.errorCode()))
                            .toList());
        });
    }

    private static AlterShareGroupOffsetsRequestPartition startOffset(GroupOffset offset) {
        var partition = new AlterShareGroupOffsetsRequestPartition()
                .setPartitionIndex(offset.partition().partition())
                .setStartOffset(offset.offset());
        return ShareStateField.with(offset.state(), SkippedEndField.with(offset.skippedEnd(), partition));
    }

    private static Task<Boolean> write(
            LocalCluster cluster,
            String group,
            List<GroupOffset> offsets,
            BiFunction<Integer, List<GroupOffset>, Task<List<Short>>> send) {
        if (offsets.isEmpty()) return Task.of(true);
        var codes = cluster.coordinatorOf(group)
                .then(node ->
                        Task.flatCollect(Brokers.chunks(offsets, OFFSETS_PER_REQUEST), some -> send.apply(node, some)));
        return codes.then(all -> {
            var errors = all.stream()
                    .map(Errors::forCode)
                    .filter(code -> code != Errors.NONE)
                    .toList();
            var failure = errors.stream().filter(code -> !isOwnedHere(code)).findFirst();
            return failure.isEmpty()
                    ? Task.of(errors.isEmpty())
                    : Task.failed("the offsets of group %s cannot be stored: %s".formatted(group, failure.get()));
        });
    }

    /// The group has committed here, has members here, or is another type of group here.
    private static boolean isOwnedHere(Errors code) {
        return code == CopiedOffsetRules.KEPT || code == Errors.NON_EMPTY_GROUP || code == Errors.GROUP_ID_NOT_FOUND;
    }

    private static Map<String, List<GroupOffset>> byTopic(List<GroupOffset> offsets) {
        return offsets.stream()
                .collect(
                        Collectors.groupingBy(offset -> offset.partition().topic(), TreeMap::new, Collectors.toList()));
    }
}
