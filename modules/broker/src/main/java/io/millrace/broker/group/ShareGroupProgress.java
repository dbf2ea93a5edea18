package io.millrace.broker.group;

import io.millrace.coordinator.group.GroupStateMachine;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.Shard;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// How far share groups are in their partitions, for the metrics of their lag. Only the share coordinators know it. One
/// instance per event loop, for the groups that the loop coordinates.
final class ShareGroupProgress {

    /// More partitions take turns.
    private static final int MAX_PARTITIONS_PER_REFRESH = 10_000;

    private final ShareStateStore states;
    private final Shard shard;
    private Map<SharePartition, SummaryResult.Found> latest = Map.of();
    private boolean isReading;
    private int nextIndex;

    ShareGroupProgress(ShareStateStore states, Shard shard) {
        this.states = states;
        this.shard = shard;
    }

    /// Asks the share coordinators, unless they have not answered yet.
    ///
    /// @param coordinated the groups of the event loop
    void refresh(Collection<GroupStateMachine> coordinated) {
        if (isReading) return;
        var partitions = new ArrayList<SharePartition>();
        for (var groups : coordinated)
            groups.forEachShareState((group, state) -> state.topics()
                    .forEach((id, topic) -> topic.partitions()
                            .forEach(partition -> partitions.add(new SharePartition(group, id, partition)))));
        isReading = true;
        int first = nextIndex < partitions.size() ? nextIndex : 0;
        int end = Math.min(partitions.size(), first + MAX_PARTITIONS_PER_REFRESH);
        nextIndex = end < partitions.size() ? end : 0;
        states.summaries(shard, partitions.subList(first, end)).thenAccept(results -> {
            var found = new HashMap<SharePartition, SummaryResult.Found>();
            partitions.forEach(partition -> {
                var known = results.get(partition) instanceof SummaryResult.Found now ? now : latest.get(partition);
                if (known != null && known.startOffset() != ShareState.UNKNOWN_OFFSET) found.put(partition, known);
            });
            latest = found;
            isReading = false;
        });
    }

    /// Passes the last answers on.
    void readOffsets(GroupLagMonitor.OffsetReader reader) {
        latest.forEach((partition, state) -> shard.image()
                .readableTopic(partition.topicId())
                .ifPresent(topic -> {
                    int complete = Math.max(0, state.completeCount());
                    reader.onOffset(
                            partition.group(),
                            topic.name(),
                            partition.partition(),
                            state.startOffset(),
                            complete,
                            state.progress().deleted());
                }));
    }
}
