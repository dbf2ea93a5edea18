package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitGate;
import io.millrace.coordinator.group.state.SplitProgress;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/// Begins the wait of a group when one of its topics grows in key order, or when its coordinator is loaded.
///
/// A group that was reading the topic gets the committed offset 0 in each child. So it begins there at the first
/// record, whenever that is, and whatever its `auto.offset.reset`. [StartOffsetRules] has the exception.
public final class GrowthRules {

    /// Beyond that, groups without members get their offsets in further steps, as after a failover.
    private static final int MAX_RECORDS_PER_STEP = 4_096;

    private static final long STEP_INTERVAL_MS = 100;

    private GrowthRules() {}

    /// @param oldCounts the previous numbers of partitions of the topics that have grown, by name
    public static List<Decision<GroupCommand, GroupRecord, GroupResponse>> onGrown(
            Collection<Group> groups, Map<String, Integer> oldCounts, Context context) {
        if (oldCounts.isEmpty()) return List.of();
        return inSteps(groups, group -> onGrown(new SplitUpdate(group, context), oldCounts));
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> onGrown(
            SplitUpdate update, Map<String, Integer> oldCounts) {
        var subscriptions = update.subscriptions();
        var read = oldCounts.keySet().stream()
                .filter(name -> subscriptions.contains(name)
                        || update.group().offsets().topics().contains(name))
                .toList();
        for (var topic : update.withSplits(read))
            for (var growth : topic.splits().growths())
                if (growth.from() >= oldCounts.getOrDefault(topic.name(), 0) || isBefore(update, topic, growth))
                    startAtFirstRecords(update, topic, growth);
        if (!Collections.disjoint(read, subscriptions)) beginWait(update, true);
        return update.decision();
    }

    /// The previous coordinator may not have seen a growth.
    public static List<Decision<GroupCommand, GroupRecord, GroupResponse>> onLoaded(
            Collection<Group> groups, Context context) {
        return inSteps(groups, group -> onLoaded(group, context));
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> onLoaded(Group group, Context context) {
        var update = new SplitUpdate(group, context);
        var read = new TreeSet<>(update.subscriptions());
        read.addAll(group.offsets().topics());
        for (var topic : update.withSplits(read))
            for (var growth : topic.splits().growths())
                if (isBefore(update, topic, growth)) startAtFirstRecords(update, topic, growth);
        if (update.progress().currentWait() == null) {
            // this node may have coordinated the group before, and must not report a wait of that time
            for (var topic : update.withSplits(update.subscriptions()))
                if (!group.isEmpty()) update.add(new SplitRecord.HeldUp(group.id(), topic.name(), List.of()));
            beginWait(update, false);
        }
        return update.decision();
    }

    private static List<Decision<GroupCommand, GroupRecord, GroupResponse>> inSteps(
            Collection<Group> groups, Function<Group, Decision<GroupCommand, GroupRecord, GroupResponse>> rule) {
        var decisions = new ArrayList<Decision<GroupCommand, GroupRecord, GroupResponse>>();
        int records = 0;
        for (var group : groups) {
            if (group.isEmpty() && records >= MAX_RECORDS_PER_STEP) continue;
            var decision = rule.apply(group);
            if (group.isEmpty()) records += decision.records().size();
            if (!decision.records().isEmpty()) decisions.add(decision);
        }
        if (records >= MAX_RECORDS_PER_STEP)
            decisions.add(new Decision<>(
                    List.of(),
                    List.of(new Effect.SetTimer<>(
                            TimerKeys.REFRESH_METADATA, STEP_INTERVAL_MS, new GroupCommand.RefreshMetadata()))));
        return decisions;
    }

    /// Whether an assignment or an offset shows that the group has read the topic before a growth, and
    /// nothing shows that it has since. Without any offset, a group is taken to be newer than a growth that
    /// is final.
    private static boolean isBefore(SplitUpdate update, ClusterView.Topic topic, Split growth) {
        var offsets = update.group().offsets().ofTopic(topic.name());
        var owned = update.owners(topic).keySet();
        if (offsets.isEmpty() && growth.isFinal()) return false;
        boolean isOlder = !owned.isEmpty();
        for (var offset : offsets.entrySet()) {
            var split = topic.splits().find(offset.getKey(), growth.from()).orElse(null);
            if (split == null || !offset.getValue().mayBelongTo(topic.id())) return false;
            if (split.isFinal() && offset.getValue().offset() > split.offset()) return false;
            isOlder |= offset.getValue().commitTimeMs() <= growth.timeMs()
                    || offset.getValue().leaderEpoch() == CommittedOffset.COPIED
                    || !split.isPassedAt(offset.getValue().offset());
        }
        return isOlder && owned.stream().allMatch(partition -> partition < growth.from());
    }

    private static void startAtFirstRecords(SplitUpdate update, ClusterView.Topic topic, Split growth) {
        // a link never replaces an offset that was committed here
        boolean isCopied = update.group().offsets().ofTopic(topic.name()).values().stream()
                .anyMatch(offset -> offset.leaderEpoch() == CommittedOffset.COPIED);
        var metadata = update.hasCommits(topic) ? "" : SplitGate.PROVISIONAL;
        for (int child = growth.from(); child < growth.to(); child++)
            update.startAtZero(topic, child, isCopied ? CommittedOffset.COPIED : -1, metadata);
    }

    /// Also if the group does not wait at splits: a classic group may have to rebalance for the children.
    private static void beginWait(SplitUpdate update, boolean hasGrown) {
        var unassigned = new HashSet<PartitionId>();
        boolean awaitsAny = false;
        boolean hasCommits = false;
        for (var topic : update.withSplits(update.subscriptions())) {
            unassigned.addAll(update.unassignedChildren(topic));
            awaitsAny |= !update.awaited(topic).isEmpty();
            hasCommits |= update.hasCommits(topic);
        }
        // nothing is withheld from a group without commits, so it has no reason to put its rebalance off
        boolean mayWithhold = update.gate().applies() && hasCommits;
        long rebalanceAtMs = hasGrown && mayWithhold ? update.nowMs() + ClassicSplitRules.COMMIT_MS : -1;
        if (!unassigned.isEmpty()) update.setWait(new SplitProgress.Wait(update.nowMs(), unassigned, rebalanceAtMs));
        else if (awaitsAny) update.beginWait();
    }
}
