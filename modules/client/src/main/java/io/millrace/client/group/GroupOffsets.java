package io.millrace.client.group;

import io.millrace.client.ClientException;
import io.millrace.client.CoordinatorRequests;
import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.offset.OffsetMove;
import io.millrace.client.offset.ResetTarget;
import io.millrace.client.plan.Plan;
import io.millrace.client.plan.Step;
import io.millrace.client.topic.PartitionOffsets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// The offsets of a group of any kind, and the plans that change them.
///
/// @param committed  a share group has finished all records before them
/// @param progress   all that the coordinator has reported
public record GroupOffsets(
        String group,
        boolean isShared,
        SortedMap<TopicPartition, OffsetAndMetadata> committed,
        Map<TopicPartition, ShareGroupRequests.Progress> progress) {

    /// Asks the coordinator, and waits for transactions that commit offsets. A group that does not exist has no
    /// offsets.
    public static GroupOffsets read(RequestSender kafka, String group) throws IOException, InterruptedException {
        boolean isShared;
        try {
            isShared = new ShareGroupRequests(kafka, new CoordinatorRequests(group))
                    .describe()
                    .isPresent();
        } catch (ClientException e) {
            if (!e.is(Errors.TOPIC_AUTHORIZATION_FAILED)) throw e;
            isShared = true; // its members read a topic that is hidden from the user
        }
        return read(kafka, group, isShared, true);
    }

    /// The same for a group whose kind is known, without waiting.
    public static GroupOffsets read(RequestSender kafka, String group, boolean isShared)
            throws IOException, InterruptedException {
        return read(kafka, group, isShared, false);
    }

    private static GroupOffsets read(RequestSender kafka, String group, boolean isShared, boolean isStable)
            throws IOException, InterruptedException {
        var coordinator = new CoordinatorRequests(group);
        var offsets = new GroupOffsets(group, isShared, new TreeMap<>(PartitionOffsets.ORDER), new HashMap<>());
        if (isShared) {
            for (var topic :
                    new ShareGroupRequests(kafka, coordinator).progress().entrySet())
                topic.getValue()
                        .forEach((index, each) -> offsets.add(topic.getKey(), index, each.offset(), each.lag()));
        } else {
            for (var topic : coordinator.committed(kafka, Map.of(), isStable).entrySet())
                topic.getValue().forEach((index, each) -> offsets.add(topic.getKey(), index, each, Optional.empty()));
        }
        return offsets;
    }

    /// The offsets of a consumer group, from [CoordinatorRequests#scanned].
    public static GroupOffsets scan(RequestSender kafka, String group) throws IOException, InterruptedException {
        var offsets = new GroupOffsets(group, false, new TreeMap<>(PartitionOffsets.ORDER), new HashMap<>());
        for (var topic : new CoordinatorRequests(group).scanned(kafka).entrySet())
            topic.getValue().forEach((index, each) -> offsets.add(topic.getKey(), index, each, Optional.empty()));
        return offsets;
    }

    private void add(String topic, int index, Committed offset, Optional<Long> lag) {
        var partition = new TopicPartition(topic, index);
        var epoch = Optional.of(offset.leaderEpoch()).filter(known -> known >= 0);
        committed.put(partition, new OffsetAndMetadata(offset.offset(), epoch, offset.metadata()));
        progress.put(partition, new ShareGroupRequests.Progress(offset, lag));
    }

    /// How many later offsets a share group has not finished, where that is known.
    public Map<TopicPartition, Long> unfinished() {
        var lags = new HashMap<TopicPartition, Long>();
        progress.forEach((partition, each) -> each.lag().ifPresent(known -> lags.put(partition, known)));
        return lags;
    }

    /// Looks up where a reset moves the offsets of these partitions.
    public List<OffsetMove> movesTo(ResetTarget target, Collection<TopicPartition> partitions, PartitionOffsets lookup)
            throws IOException, InterruptedException {
        var moved = new ArrayList<>(partitions);
        if (target instanceof ResetTarget.Shift) moved.retainAll(committed.keySet());
        // first, so that a reset to a time skips no record that arrives meanwhile
        var bounds = lookup.bounds(moved);
        var timeMs = target.timestampMs();
        Map<TopicPartition, Long> atTime = timeMs.isPresent() ? lookup.find(moved, timeMs.get()) : Map.of();
        return target.plan(moved, committed, bounds, atTime);
    }

    /// The moves that delete the selected offsets.
    public List<OffsetMove> deletions(Predicate<TopicPartition> isSelected) {
        return committed.keySet().stream()
                .filter(isSelected)
                .map(partition -> new OffsetMove(partition, committed.get(partition), null))
                .toList();
    }

    /// The plan that makes these moves.
    ///
    /// @throws ClientException if a share group would lose only some offsets of a topic: there is no API for that
    public Plan plan(List<OffsetMove> moves) throws ClientException {
        var changed = new TreeMap<TopicPartition, OffsetAndMetadata>(PartitionOffsets.ORDER);
        var deleted = new HashSet<TopicPartition>();
        for (var move : moves) {
            // a reset also accepts a loss, even if the group has gone to these offsets by itself
            if (move.isNoOp() && !hasLossToRetention(move.partition())) continue;
            if (move.to() == null) deleted.add(move.partition());
            else changed.put(move.partition(), move.to());
        }
        var topics = PartitionOffsets.byTopic(deleted);
        for (var each : committed.keySet())
            if (isShared && topics.containsKey(each.topic()) && !deleted.contains(each) && !changed.containsKey(each))
                throw new ClientException(new Failure.Conflict(
                        "offsets of a share group can be deleted only in all partitions of a topic",
                        "%s %d has one, too".formatted(each.topic(), each.partition())));
        var steps = new ArrayList<Step>();
        if (!changed.isEmpty()) steps.add(new SetOffsets(group, isShared, changed));
        if (!deleted.isEmpty()) steps.add(new DeleteOffsets(group, isShared, topics));
        // in a share group, the deletion would take the new offsets of its topics too
        return Plan.of(isShared ? steps.reversed() : steps);
    }

    private boolean hasLossToRetention(TopicPartition partition) {
        var known = progress.get(partition);
        var deleted = known == null ? null : known.offset().deleted();
        return deleted != null && deleted.hasLossToRetention();
    }
}
