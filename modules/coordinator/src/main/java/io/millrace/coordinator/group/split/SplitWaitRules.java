package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.coordinator.group.state.SplitProgress.Scan;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.statemachine.Decision;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks a group from which partitions are withheld, again and again until it has them all.
///
/// Clients commit the offset after their last record. Markers, aborted records or records that a view hides may
/// follow it up to the split, so the parent is scanned for the group's next record.
public final class SplitWaitRules {

    /// A scan is repeated at the same position after this time: it may have failed, a transaction may have ended,
    /// or the record may have been deleted.
    private static final long RESCAN_MS = 2_000;

    private SplitWaitRules() {}

    /// @param group null if it does not exist
    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            @Nullable Group group, SplitCommand command, Context context) {
        if (group == null || group.isEmpty()) return Decision.empty();
        var update = new SplitUpdate(group, context);
        switch (command) {
            case SplitCommand.CheckSplits _ -> check(update);
            case SplitCommand.ParentScanned(var _, var parent, var empty) -> onScanned(update, parent, empty);
            case SplitCommand.EndsFound(var id, var ends) -> update.add(new SplitRecord.EndsNoted(id, ends));
            case SplitCommand.LookupsFound found -> StartOffsetRules.onLookupsFound(update, found);
        }
        return update.decision();
    }

    private static void check(SplitUpdate update) {
        StartOffsetRules.commitOffered(update);
        var wait = update.progress().currentWait();
        if (wait == null) return;
        var withheld = new HashSet<PartitionId>();
        for (var topic : update.withSplits(update.subscriptions())) {
            var splits = new LinkedHashSet<Split>();
            for (var child : update.unassignedChildren(topic)) {
                if (!update.gate().withholds(topic, child.index())) continue;
                withheld.add(child);
                splits.addAll(topic.splits().before(child.index()));
            }
            askLeaders(update, topic, splits);
        }
        if (update.group() instanceof ClassicGroup classic)
            ClassicSplitRules.rebalanceIfDue(update, classic, wait, withheld);
        // the wait of a classic group ends with its next assignment
        if (withheld.isEmpty() && !(update.group() instanceof ClassicGroup)) update.setWait(null);
        else update.checkAfter(wait.intervalMs(update.nowMs()));
    }

    /// @param splits those of a parent in the order of the growths
    private static void askLeaders(SplitUpdate update, ClusterView.Topic topic, Set<Split> splits) {
        var owners = update.owners(topic);
        var parents = new HashSet<Integer>();
        var scanned = new HashSet<Integer>();
        for (var split : splits) {
            int parent = split.parent();
            if (parents.add(parent)) StartOffsetRules.findIfDue(update, topic, parent, owners.get(parent));
            if (!split.isOpen() && !update.gate().hasPassed(topic, split) && scanned.add(parent))
                scanIfDue(update, topic, split);
        }
    }

    private static void scanIfDue(SplitUpdate update, ClusterView.Topic topic, Split split) {
        var parent = new PartitionId(topic.id(), split.parent());
        var last = update.progress().scan(parent);
        long position = update.gate().position(topic, split.parent());
        if (last.isRunning() || (position == last.empty().end() && update.nowMs() - last.timeMs() < RESCAN_MS)) return;
        var group = update.group().id();
        update.add(new SplitRecord.ScanChanged(group, parent, new Scan(last.empty(), update.nowMs(), true)));
        update.run(new GroupTask.ScanParent(group, topic.id(), split, position));
    }

    private static void onScanned(SplitUpdate update, PartitionId parent, OffsetRange empty) {
        var known = update.progress().scan(parent).empty();
        var joined = known.end() == empty.first() ? new OffsetRange(known.first(), empty.end()) : empty;
        update.add(new SplitRecord.ScanChanged(update.group().id(), parent, new Scan(joined, update.nowMs(), false)));
    }
}
