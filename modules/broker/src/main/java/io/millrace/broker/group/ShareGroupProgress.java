package io.millrace.broker.group;

import io.millrace.coordinator.group.GroupStateMachine;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.Clock;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.Shard;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// How far share groups are in their partitions, for the metrics of their lag. Only the share coordinators know it. One
/// instance per event loop, for the groups that the loop coordinates.
final class ShareGroupProgress {

    /// So many partitions of running groups are asked for in each refresh, and as many that are not known yet.
    private static final int MAX_URGENT_PER_REFRESH = 10_000;

    /// The other partitions take turns.
    private static final int TURNS_PER_REFRESH = 1_000;

    /// @param changedMs when the group was first seen, or last seen to make progress
    private record GroupProgress(
            Map<SharePartition, SummaryResult.Found> states, boolean hasMembers, boolean hasAdvanced, long changedMs) {

        boolean hasAdvancedLately(long nowMs) {
            return hasAdvanced && nowMs - changedMs < LagSeries.RUNNING_MS;
        }
    }

    private final ShareStateStore states;
    private final Shard shard;
    private final Clock clock;

    /// By group.
    private Map<String, GroupProgress> latest = Map.of();

    private boolean isReading;
    private int nextIndex;

    ShareGroupProgress(ShareStateStore states, Shard shard, Clock clock) {
        this.states = states;
        this.shard = shard;
        this.clock = clock;
    }

    /// Asks the share coordinators, unless they have not answered yet.
    ///
    /// @param coordinated the groups of the event loop
    void refresh(Collection<GroupStateMachine> coordinated) {
        if (isReading) return;
        var partitions = new ArrayList<SharePartition>();
        var withMembers = new HashSet<String>();
        for (var groups : coordinated)
            groups.forEachGroup(group -> {
                if (!(group instanceof ShareGroup shared)) return;
                if (!shared.isEmpty()) withMembers.add(shared.id());
                shared.statePartitions()
                        .topics()
                        .forEach((id, topic) -> topic.partitions()
                                .forEach(partition -> partitions.add(new SharePartition(shared.id(), id, partition))));
            });
        isReading = true;
        states.summaries(shard, nextToAsk(partitions, withMembers)).thenAccept(results -> {
            latest = merge(partitions, withMembers, results);
            isReading = false;
        });
    }

    /// Running and new groups do not wait for their turn among the abandoned groups.
    private Set<SharePartition> nextToAsk(List<SharePartition> partitions, Set<String> withMembers) {
        int first = nextIndex < partitions.size() ? nextIndex : 0;
        int end = Math.min(partitions.size(), first + TURNS_PER_REFRESH);
        nextIndex = end < partitions.size() ? end : 0;
        var asked = new LinkedHashSet<>(partitions.subList(first, end));
        long nowMs = clock.wallMs();
        int running = 0;
        int unknown = 0;
        for (var partition : partitions) {
            var group = latest.get(partition.group());
            boolean isRunning =
                    withMembers.contains(partition.group()) || (group != null && group.hasAdvancedLately(nowMs));
            if (!isRunning && group != null && group.states().containsKey(partition)) continue;
            if ((isRunning ? running++ : unknown++) < MAX_URGENT_PER_REFRESH) asked.add(partition);
        }
        return asked;
    }

    private Map<String, GroupProgress> merge(
            List<SharePartition> partitions, Set<String> withMembers, Map<SharePartition, SummaryResult> results) {
        var byGroup = new LinkedHashMap<String, Map<SharePartition, SummaryResult.Found>>();
        var advanced = new HashSet<String>();
        for (var partition : partitions) {
            var group = latest.get(partition.group());
            var before = group == null ? null : group.states().get(partition);
            var known = results.get(partition) instanceof SummaryResult.Found now ? now : before;
            if (known == null || known.startOffset() == ShareState.UNKNOWN_OFFSET) continue;
            byGroup.computeIfAbsent(partition.group(), _ -> new HashMap<>()).put(partition, known);
            if (before != null && before.startOffset() != known.startOffset()) advanced.add(partition.group());
        }
        var merged = new LinkedHashMap<String, GroupProgress>();
        long nowMs = clock.wallMs();
        byGroup.forEach((id, found) -> {
            var before = latest.get(id);
            long changedMs = before == null || advanced.contains(id) ? nowMs : before.changedMs();
            boolean hasAdvanced = advanced.contains(id) || (before != null && before.hasAdvanced());
            merged.put(id, new GroupProgress(found, withMembers.contains(id), hasAdvanced, changedMs));
        });
        return merged;
    }

    /// The last answers.
    List<GroupLagMonitor.Source> sources() {
        var sources = new ArrayList<GroupLagMonitor.Source>();
        latest.forEach((id, group) -> sources.add(new GroupLagMonitor.Source(
                id, group.states().size(), group.hasMembers(), group.changedMs(), reader -> read(group, reader))));
        return sources;
    }

    private void read(GroupProgress group, GroupLagMonitor.OffsetReader reader) {
        group.states()
                .forEach((partition, state) -> shard.image()
                        .readableTopic(partition.topicId())
                        .ifPresent(topic -> reader.onOffset(
                                topic.name(),
                                partition.partition(),
                                GroupLagMonitor.Position.ofShareGroup(
                                        state.startOffset(),
                                        Math.max(0, state.completeCount()),
                                        state.progress().deleted()))));
    }
}
