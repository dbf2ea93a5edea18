package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.classic.ClassicGroupUpdate;
import io.millrace.coordinator.group.classic.HeartbeatRules;
import io.millrace.coordinator.group.classic.JoinGroupRules;
import io.millrace.coordinator.group.classic.RebalanceRules;
import io.millrace.coordinator.group.classic.SyncGroupRules;
import io.millrace.coordinator.group.consumer.ConsumerProtocolCodec;
import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.Heartbeat;
import io.millrace.coordinator.group.state.GroupCommand.Join;
import io.millrace.coordinator.group.state.GroupCommand.Sync;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitProgress.Wait;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.coordinator.group.state.SubscriptionParser;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Withholds partitions in classic groups: takes them out of the leader's assignment, and starts a rebalance when
/// the group may have them.
///
/// Invariant: only a growth, or the release of a partition that the latest assignment lacks, starts a rebalance.
/// So there is no loop, whatever the leader assigns.
///
/// Members learn of a rebalance from a heartbeat, usually every three seconds, so two rebalances in a row would be
/// slow. The rebalance for a growth is therefore put off until a group that has caught up has passed the splits,
/// and the heartbeats shortly before it are answered when it begins.
public final class ClassicSplitRules {

    /// The time that a group gets to commit, from the last check that has found an open split.
    static final long COMMIT_MS = 1_200;

    /// For this long after a growth, open splits put off its rebalance.
    private static final long MAX_SEAL_WAIT_MS = 6_000;

    /// After a growth. The successor of an earlier heartbeat is soon enough.
    private static final long HOLD_HEARTBEATS_FROM_MS = 2_300;

    /// While other partitions stay withheld, released partitions are collected for this long after a rebalance.
    private static final long MIN_REBALANCE_INTERVAL_MS = 5_000;

    /// How long an assignment waits for the coordinator to learn of its partitions. Then it is taken as it is.
    private static final long MAX_METADATA_WAIT_MS = 5_000;

    /// KafkaJS processes nothing while it waits for the response to a heartbeat, so it would not reach the split.
    private static final String KAFKAJS_ASSIGNOR = "RoundRobinAssigner";

    private static final long RETRY_MS = 50;

    private ClassicSplitRules() {}

    /// Decides a SyncGroup request.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> sync(
            ClassicGroup group, Sync sync, Context context) {
        if (!isAssignmentOfConsumers(group, sync))
            return SyncGroupRules.decide(group, sync, context.nowMs(), context.config());
        var update = new SplitUpdate(group, context);
        var assignment = new LeaderAssignment(sync);
        var withheld = new HashSet<PartitionId>();
        if (update.gate().applies()) {
            boolean mayWait = context.nowMs() - group.metadata().stateSinceMs() < MAX_METADATA_WAIT_MS;
            if (mayWait && hasUnknownGrowth(assignment, context.cluster()))
                return postpone(group, sync.memberRef(), sync.token(), sync);
            for (var topic : update.withSplits(update.subscriptions())) {
                addUnknownChildren(group, assignment, topic);
                withheld.addAll(withhold(update, assignment, topic));
            }
        }
        update.add(SyncGroupRules.decide(group, assignment.toSync(), context.nowMs(), context.config()));
        var wait = update.progress().currentWait();
        if (wait != null || !withheld.isEmpty())
            update.setWait(new Wait(wait == null ? context.nowMs() : wait.sinceMs(), withheld));
        return update.decision();
    }

    private static boolean isAssignmentOfConsumers(ClassicGroup group, Sync sync) {
        var metadata = group.metadata();
        return metadata.isConsumerProtocol()
                && metadata.state() instanceof ClassicGroupState.CompletingRebalance
                && sync.generation() == metadata.generation()
                && sync.memberRef().memberId().equals(metadata.leader());
    }

    /// The leader may have its metadata from a node that is ahead of this node.
    private static boolean hasUnknownGrowth(LeaderAssignment assignment, ClusterView cluster) {
        return assignment.partitionCounts().entrySet().stream().anyMatch(count -> {
            var topic = cluster.topic(count.getKey());
            return topic != null && count.getValue() >= 2 * topic.spec().partitionCount();
        });
    }

    /// A leader that fetches nothing of the topic may take minutes to notice a growth. Its members look up the
    /// partitions that they do not know. A child that a member claims must be revoked first, which that member
    /// follows with another rebalance.
    private static void addUnknownChildren(ClassicGroup group, LeaderAssignment assignment, ClusterView.Topic topic) {
        int known = assignment.partitionCounts().getOrDefault(topic.name(), 0);
        for (var growth : topic.splits().growths()) {
            if (growth.from() < known || growth.isFinal()) continue;
            var claimed = claimed(group, topic.name());
            for (int child = growth.from(); child < growth.to(); child++)
                if (!claimed.contains(child)) assignment.addToParent(topic.name(), child % growth.from(), child);
        }
    }

    /// The partitions that cooperative members go on reading during the rebalance.
    private static Set<Integer> claimed(ClassicGroup group, String topic) {
        var claimed = new HashSet<Integer>();
        for (var member : group.members()) {
            var subscription = ConsumerProtocolCodec.parseSubscription(
                    member.metadata(group.metadata().protocol()));
            if (subscription != null) claimed.addAll(subscription.owned().getOrDefault(topic, Set.of()));
        }
        return claimed;
    }

    private static List<PartitionId> withhold(
            SplitUpdate update, LeaderAssignment assignment, ClusterView.Topic topic) {
        var withheld = update.withheld(topic);
        assignment.remove(
                topic.name(), withheld.stream().map(PartitionId::index).collect(Collectors.toSet()));
        return withheld;
    }

    /// @param withheld what the group may not have now
    static void rebalanceIfDue(SplitUpdate update, ClassicGroup group, Wait wait, Set<PartitionId> withheld) {
        if (!(group.state() instanceof ClassicGroupState.Stable)) return;
        if (wait.isRebalanceOwed() && update.nowMs() - wait.sinceMs() < MAX_SEAL_WAIT_MS && hasOpenSplit(update)) {
            update.add(new SplitRecord.WaitChanged(
                    group.id(), new Wait(wait.sinceMs(), wait.withheld(), update.nowMs() + COMMIT_MS)));
            return;
        }
        long stableMs =
                update.nowMs() - Math.max(wait.sinceMs(), group.metadata().stateSinceMs());
        boolean isDue = wait.isRebalanceOwed()
                ? update.nowMs() >= wait.rebalanceAtMs()
                : stableMs >= MIN_REBALANCE_INTERVAL_MS && !withheld.containsAll(wait.withheld());
        if (!isDue && !withheld.isEmpty()) return;
        var rebalance =
                new ClassicGroupUpdate(group, update.nowMs(), update.context().config());
        RebalanceRules.prepare(rebalance, "a topic has new partitions");
        update.add(rebalance.decision());
    }

    private static boolean hasOpenSplit(SplitUpdate update) {
        return update.withSplits(update.subscriptions()).stream()
                .flatMap(topic -> topic.splits().all().stream())
                .anyMatch(Split::isOpen);
    }

    /// Decides a JoinGroup request of an existing group. A member that rejoins because it has noticed a growth
    /// keeps its partitions until the rebalance that is owed.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> join(
            ClassicGroup group, Join join, Context context) {
        var member = group.member(join.memberRef().memberId());
        if (member == null
                || msSinceGrowth(group, context) < 0
                || group.checkMember(join.memberRef()) != Errors.NONE
                || !hasSameTopics(member, join))
            return JoinGroupRules.decide(group, true, join, context.nowMs(), context.config());
        return JoinGroupRules.withoutRebalance(
                new ClassicGroupUpdate(group, context.nowMs(), context.config()), member, join);
    }

    private static boolean hasSameTopics(ClassicGroupMember member, Join join) {
        return Objects.equals(topics(member.options()), topics(join.options()));
    }

    private static @Nullable Set<String> topics(GroupCommand.JoinOptions options) {
        return SubscriptionParser.parseTopics(
                options.protocols().stream().map(AssignmentProtocol::metadata).toList());
    }

    /// Decides a heartbeat.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> heartbeat(
            ClassicGroup group, Heartbeat heartbeat, Context context) {
        return msSinceGrowth(group, context) < HOLD_HEARTBEATS_FROM_MS
                        || KAFKAJS_ASSIGNOR.equals(group.metadata().protocol())
                ? HeartbeatRules.decide(group, heartbeat)
                : postpone(group, heartbeat.memberRef(), heartbeat.token(), heartbeat);
    }

    /// -1 unless the rebalance for a growth has yet to begin.
    private static long msSinceGrowth(ClassicGroup group, Context context) {
        var wait = group.offsets().splitProgress().currentWait();
        return wait != null && wait.isRebalanceOwed() && group.state() instanceof ClassicGroupState.Stable
                ? context.nowMs() - wait.sinceMs()
                : -1;
    }

    /// Decides a request again soon. The session of its member goes on meanwhile.
    private static Decision<GroupCommand, GroupRecord, GroupResponse> postpone(
            ClassicGroup group, GroupCommand.MemberRef sender, long token, GroupCommand request) {
        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>();
        effects.add(new Effect.SetTimer<>(TimerKeys.postponed(token), RETRY_MS, request));
        var member = group.member(sender.memberId());
        if (member != null) effects.add(HeartbeatRules.sessionTimer(group, member));
        return new Decision<>(List.of(), effects);
    }
}
