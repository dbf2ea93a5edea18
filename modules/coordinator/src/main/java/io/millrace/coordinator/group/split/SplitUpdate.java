package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.consumer.ConsumerProtocolCodec;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.coordinator.group.state.SplitGate;
import io.millrace.coordinator.group.state.SplitProgress;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.PartitionId;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The records and effects of one decision about a group in topics with splits, and the queries that the rules
/// share. The queries do not see the records.
final class SplitUpdate {

    /// @param assignmentId differs when a partition is assigned anew
    /// @param maxPollMs    its rebalance timeout, which clients take from `max.poll.interval.ms`
    record Member(String assignmentId, GroupCommand.Client client, int maxPollMs, Set<Integer> partitions) {}

    private final Group group;
    private final Context context;
    private final SplitGate gate;
    private final List<GroupRecord> records = new ArrayList<>();
    private final List<Effect<GroupCommand, GroupResponse>> effects = new ArrayList<>();

    SplitUpdate(Group group, Context context) {
        this.group = group;
        this.context = context;
        this.gate = new SplitGate(group, context.cluster());
    }

    Group group() {
        return group;
    }

    Context context() {
        return context;
    }

    long nowMs() {
        return context.nowMs();
    }

    SplitGate gate() {
        return gate;
    }

    SplitProgress progress() {
        return gate.progress();
    }

    /// The names of the topics that consumers are known to subscribe to.
    Collection<String> subscriptions() {
        return switch (group) {
            case ClassicGroup classic ->
                Objects.requireNonNullElse(classic.metadata().subscribedTopics(), Set.of());
            case ConsumerGroup consumers -> new ConsumerGroupUpdate(consumers, context).subscribedTopics();
            case ShareGroup _, StreamsGroup _ -> Set.of();
        };
    }

    /// Those of the topics that have splits, by name.
    List<ClusterView.Topic> withSplits(Collection<String> names) {
        var topics = new ArrayList<ClusterView.Topic>();
        for (var name : new TreeSet<>(names)) {
            var topic = context.cluster().topic(name);
            if (topic != null && !topic.splits().isEmpty()) topics.add(topic);
        }
        return topics;
    }

    /// The members, with their partitions of a topic.
    List<Member> members(ClusterView.Topic topic) {
        var members = new ArrayList<Member>();
        if (group instanceof ConsumerGroup consumers)
            for (var member : consumers.members().values())
                members.add(new Member(
                        member.id(),
                        member.metadata().client(),
                        member.metadata().rebalanceTimeoutMs(),
                        member.heldPartitions().partitions(topic.id())));
        if (group instanceof ClassicGroup classic)
            for (var member : classic.members()) {
                var assigned = ConsumerProtocolCodec.parsePartitions(member.assignment());
                members.add(new Member(
                        Integer.toString(classic.metadata().generation()),
                        member.client(),
                        member.options().rebalanceTimeoutMs(),
                        assigned == null ? Set.of() : assigned.getOrDefault(topic.name(), Set.of())));
            }
        return members;
    }

    /// The members that have partitions of a topic, by partition.
    Map<Integer, Member> owners(ClusterView.Topic topic) {
        var owners = new TreeMap<Integer, Member>();
        for (var member : members(topic)) for (int partition : member.partitions()) owners.put(partition, member);
        return owners;
    }

    /// Whether the group has an offset in the topic that is not [provisional][SplitGate#PROVISIONAL]. Commits in
    /// other topics show nothing: a group may commit its work, and never the topic with its configuration.
    boolean hasCommits(ClusterView.Topic topic) {
        return group.offsets().partitions(topic.name()).stream()
                .anyMatch(partition ->
                        !gate.isProvisional(topic, partition) || group.offsets().isPending(topic.name(), partition));
    }

    /// The children whose records the group must not get yet.
    List<Integer> awaited(ClusterView.Topic topic) {
        return topic.partitions().stream()
                .filter(partition -> gate.awaits(topic, partition))
                .toList();
    }

    /// The children that no member has. Only these can be withheld.
    List<PartitionId> unassignedChildren(ClusterView.Topic topic) {
        var owners = owners(topic);
        var children = new ArrayList<PartitionId>();
        for (var growth : topic.splits().growths())
            for (int child = growth.from(); child < growth.to(); child++)
                if (!owners.containsKey(child)) children.add(new PartitionId(topic.id(), child));
        return children;
    }

    List<PartitionId> withheld(ClusterView.Topic topic) {
        return unassignedChildren(topic).stream()
                .filter(child -> gate.withholds(topic, child.index()))
                .toList();
    }

    /// @param wait null to end it
    void setWait(SplitProgress.@Nullable Wait wait) {
        add(new SplitRecord.WaitChanged(group.id(), wait));
        if (wait != null) checkAfter(0);
    }

    /// Unless the group waits already.
    void beginWait() {
        if (progress().currentWait() == null) setWait(new SplitProgress.Wait(nowMs(), Set.of()));
    }

    SortedSet<Integer> heldUp(String topic) {
        return new TreeSet<>(progress().heldUp().getOrDefault(topic, List.of()));
    }

    void setHeldUp(String topic, SortedSet<Integer> partitions) {
        if (!partitions.equals(heldUp(topic))) add(new SplitRecord.HeldUp(group.id(), topic, List.copyOf(partitions)));
    }

    /// See [SplitProgress#assumed].
    void assume(ClusterView.Topic topic, int parent, long position) {
        add(new SplitRecord.PositionAssumed(group.id(), new PartitionId(topic.id(), parent), position));
    }

    /// Commits offset 0 for the group, unless it has an offset. A record would also supersede an open transaction.
    void startAtZero(ClusterView.Topic topic, int partition, int leaderEpoch, String metadata) {
        if (gate.committed(topic, partition) >= 0 || group.offsets().isPending(topic.name(), partition)) return;
        var committed = new CommittedOffset(0, leaderEpoch, metadata, nowMs(), -1, topic.id());
        add(new GroupRecord.OffsetCommitted(group.id(), topic.name(), partition, committed));
    }

    void add(GroupRecord record) {
        records.add(record);
    }

    void add(Decision<GroupCommand, GroupRecord, GroupResponse> decision) {
        records.addAll(decision.records());
        effects.addAll(decision.effects());
    }

    void run(GroupTask task) {
        effects.add(new Effect.RunTask<>(task));
    }

    void checkAfter(long delayMs) {
        effects.add(
                new Effect.SetTimer<>(TimerKeys.splits(group.id()), delayMs, new SplitCommand.CheckSplits(group.id())));
    }

    Decision<GroupCommand, GroupRecord, GroupResponse> decision() {
        return new Decision<>(records, effects);
    }
}
