package io.millrace.client.group;

import io.millrace.client.RequestSender;
import io.millrace.client.activity.NodeSurvey;
import io.millrace.client.group.GroupDescription.Member;
import io.millrace.client.offset.OffsetBounds;
import io.millrace.client.topic.OffsetLookup;
import io.millrace.client.topic.PartitionOffsets;
import io.millrace.model.ConsumerLag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// How far a group is behind in one partition. What is not known is null.
///
/// @param position  the committed offset; without it, see [StartPositions]
/// @param end       the high watermark
/// @param stableEnd where `read_committed` consumers stop while a transaction is open
/// @param records   the lag, as [ConsumerLag] defines it
/// @param deletedUnread see [io.millrace.model.DeletedUnread]
public record GroupLag(
        TopicPartition partition,
        @Nullable OffsetAndMetadata committed,
        @Nullable Long position,
        @Nullable Long start,
        @Nullable Long end,
        @Nullable Long stableEnd,
        @Nullable Long records,
        @Nullable Long deletedUnread) {

    /// The lag in the partitions in which the group has an offset or a member, in their order.
    public static List<GroupLag> read(
            RequestSender kafka, GroupOffsets offsets, List<Member> members, Predicate<String> isWantedTopic)
            throws IOException, InterruptedException {
        var partitions = new TreeSet<>(PartitionOffsets.ORDER);
        partitions.addAll(offsets.committed().keySet());
        for (var member : members) partitions.addAll(PartitionOffsets.flatten(member.partitions()));
        partitions.removeIf(partition -> !isWantedTopic.test(partition.topic()));
        var starts = new PartitionOffsets(kafka).findReachable(partitions, OffsetLookup.EARLIEST);
        var stableEnds = new PartitionOffsets(kafka, IsolationLevel.READ_COMMITTED)
                .findReachable(starts.keySet(), OffsetLookup.LATEST);
        var ends = new PartitionOffsets(kafka).findReachable(starts.keySet(), OffsetLookup.LATEST);
        var uncommitted = new HashSet<>(ends.keySet());
        uncommitted.removeAll(offsets.committed().keySet());
        var positions = new HashMap<TopicPartition, Long>();
        if (!uncommitted.isEmpty() && !offsets.isShared())
            positions.putAll(StartPositions.find(new NodeSurvey(kafka), members, uncommitted));
        offsets.committed().forEach((partition, committed) -> positions.put(partition, committed.offset()));
        var bounds = new OffsetBounds(starts, ends);
        var lags = new ArrayList<GroupLag>();
        for (var each : partitions) {
            var position = positions.get(each);
            var progress = offsets.progress().get(each);
            var unfinished = progress == null ? null : progress.lag().orElse(null);
            Long records = null;
            if (unfinished != null && ends.containsKey(each))
                records = ConsumerLag.ofUnfinished(unfinished, bounds.startOffset(each), bounds.endOffset(each));
            else if (position != null && !offsets.isShared())
                records = bounds.lag(each, position).orElse(null);

            Long deleted = progress == null || !ends.containsKey(each)
                    ? null
                    : progress.deletedUnread(bounds.startOffset(each), bounds.endOffset(each));
            lags.add(new GroupLag(
                    each,
                    offsets.committed().get(each),
                    position,
                    starts.get(each),
                    ends.get(each),
                    stableEnds.get(each),
                    records,
                    deleted));
        }
        return lags;
    }

    /// The sum of the lags that are known; empty if none is.
    public static Optional<Long> total(List<GroupLag> lags) {
        return lags.stream().flatMap(lag -> Stream.ofNullable(lag.records)).reduce(Long::sum);
    }

    /// Whether the next record is in an open transaction, so that `read_committed` consumers wait.
    public boolean isBlockedByTransaction() {
        return position != null && end != null && stableEnd != null && stableEnd < end && position.equals(stableEnd);
    }
}
