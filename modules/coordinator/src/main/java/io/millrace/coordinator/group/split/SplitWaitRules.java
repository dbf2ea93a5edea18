package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.EarlierRuns;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.coordinator.group.state.SplitProgress.Scan;
import io.millrace.coordinator.group.state.SplitProgress.Wait;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.statemachine.Decision;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Checks a group that awaits partitions, again and again until it has them all.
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
            @Nullable Group group, SplitCommand command, Context context, EarlierRuns earlierRuns) {
        if (group == null) return new Decision<>(List.of(new SplitRecord.Abandoned(command.group())), List.of());
        var update = new SplitUpdate(group, context);
        switch (command) {
            case SplitCommand.CheckSplits _ -> check(update);
            case SplitCommand.ParentScanned(var _, var parent, var empty) -> onScanned(update, parent, empty);
            case SplitCommand.ReadersProbed probed ->
                UncommittedReadRules.onProbed(update, probed, earlierRuns.of(group.id()));
        }
        return update.decision();
    }

    /// Members are about to begin these partitions.
    static void onBegun(SplitUpdate update, ClusterView.Topic topic, Set<Integer> partitions) {
        var gate = update.gate();
        for (int partition : partitions) {
            var id = new PartitionId(topic.id(), partition);
            boolean isNew =
                    gate.committed(topic, partition) < 0 && update.progress().begunMs(id) == 0;
            if (isNew && !topic.splits().of(partition).isEmpty())
                update.add(new SplitRecord.ParentBegun(update.group().id(), id, update.nowMs()));
            // the exemption must outlast the group's first commit
            if (gate.isExempt(topic, partition))
                for (var split : topic.splits().before(partition))
                    if (!split.isOpen()) update.assume(topic, split.parent(), split.offset());
        }
        if (partitions.stream()
                .anyMatch(partition -> gate.awaits(topic, partition) || gate.isProvisional(topic, partition)))
            update.beginWait();
    }

    private static void check(SplitUpdate update) {
        StartOffsetRules.settle(update);
        var wait = update.progress().currentWait();
        if (wait == null) {
            update.add(new SplitRecord.Abandoned(update.group().id()));
            return;
        }
        var withheld = new HashSet<PartitionId>();
        var ahead = new LinkedHashMap<ClusterView.Topic, Collection<Split>>();
        var gone = new TreeSet<>(update.progress().heldUp().keySet());
        boolean isAnyHeldUp = false;
        for (var topic : update.withSplits(update.subscriptions())) {
            gone.remove(topic.name());
            var awaited = update.awaited(topic);
            var ofTopic = update.withheld(topic);
            withheld.addAll(ofTopic);
            var heldUp = heldUp(update, topic, wait, awaited);
            for (var child : ofTopic) heldUp.add(child.index());
            update.setHeldUp(topic.name(), heldUp);
            isAnyHeldUp |= !heldUp.isEmpty();
            if (!awaited.isEmpty()) ahead.put(topic, nextSplits(update, topic, awaited));
        }
        for (var topic : gone) update.setHeldUp(topic, new TreeSet<>());
        ahead.forEach((topic, splits) -> splits.forEach(split -> scanIfDue(update, topic, split)));
        UncommittedReadRules.probeIfDue(update, wait, ahead);
        // a classic group gets what was withheld only with its next assignment
        if (update.group() instanceof ClassicGroup classic && !wait.withheld().isEmpty()) {
            ClassicSplitRules.rebalanceIfDue(update, classic, wait, withheld);
        } else if (ahead.isEmpty() && !isAnyHeldUp) {
            update.setWait(null);
            return;
        }
        update.checkAfter(wait.intervalMs(update.nowMs()));
    }

    /// The children that are still held up. A released child counts until it is assigned, so that a job which
    /// leaves before that is reported. The leader of a classic group may never assign it.
    private static SortedSet<Integer> heldUp(
            SplitUpdate update, ClusterView.Topic topic, Wait wait, List<Integer> awaited) {
        var lacking = new HashSet<>(awaited);
        for (var child : update.unassignedChildren(topic))
            if (!(update.group() instanceof ClassicGroup) || wait.withheld().contains(child))
                lacking.add(child.index());
        var heldUp = update.heldUp(topic.name());
        heldUp.retainAll(lacking);
        return heldUp;
    }

    /// The first split that the group has not passed in each ancestor of these children.
    private static Collection<Split> nextSplits(SplitUpdate update, ClusterView.Topic topic, List<Integer> children) {
        var byParent = new TreeMap<Integer, Split>();
        for (int child : children)
            for (var split : topic.splits().before(child))
                if (!update.gate().hasPassed(topic, split)) byParent.putIfAbsent(split.parent(), split);
        return byParent.values();
    }

    private static void scanIfDue(SplitUpdate update, ClusterView.Topic topic, Split split) {
        if (split.isOpen()) return;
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
