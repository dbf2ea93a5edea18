package io.millrace.broker.group;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.LogStart;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.model.Clock;
import io.millrace.model.PartitionId;
import io.millrace.replica.Shard;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;

/// Tells the coordinators of groups where logs begin, so that they count the records that were deleted unread.
/// Nobody waits for a report: the [GroupLagMonitor] repeats those that fail. Any event loop may use this.
///
/// @param starts finds the first offsets of partitions
record LogStartReports(GroupCommandRouter groups, PartitionEnds starts, Clock clock) {

    /// A consumer that has fetched its offsets may commit before the monitor's next round.
    void onOffsetsFetched(Shard caller, String group, List<FetchedOffset> fetched) {
        var offsets = new LinkedHashMap<PartitionId, FetchedOffset>();
        for (var each : fetched)
            if (each.offset() != null)
                caller.image()
                        .readableTopic(each.topic())
                        .ifPresent(topic -> offsets.put(new PartitionId(topic.id(), each.partition()), each));
        if (offsets.isEmpty()) return;
        starts.find(caller, offsets.keySet()).thenAccept(found -> {
            var changed = new ArrayList<LogStart>();
            offsets.forEach((id, each) -> {
                var start = found.get(id);
                var stored = Objects.requireNonNull(each.offset());
                if (start != null
                        && start.code() == Errors.NONE
                        && stored.deleted().isOutdatedBy(start.offset(), stored.firstUnread()))
                    changed.add(new LogStart(each.topic(), each.partition(), start.offset(), start.deletedOnRequest()));
            });
            if (!changed.isEmpty()) send(caller, group, changed);
        });
    }

    void send(Shard caller, String group, List<LogStart> seen) {
        var _ = groups.submit(
                caller, group, token -> new GroupCommand.LogStartsSeen(token, group, seen, clock.wallMs()));
    }
}
