package io.millrace.coordinator.group;

import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.classic.ClassicGroupUpdate;
import io.millrace.coordinator.group.classic.HeartbeatRules;
import io.millrace.coordinator.group.classic.RebalanceRules;
import io.millrace.coordinator.group.consumer.ConsumerProtocolCodec;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupMetadata;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupMember.CurrentAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Assignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.Epoch;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupOffsets;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.ClusterViewChanged;
import io.millrace.coordinator.group.state.GroupRecord.GroupDeleted;
import io.millrace.coordinator.group.state.GroupRecord.GroupStored;
import io.millrace.coordinator.group.state.GroupRecord.StoredMember;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.JoinRefused;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.OwnedPartitions;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.TimerKeys;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.Effect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Migrates a group between the classic and the consumer protocol while its members continue to consume.
///
/// The group is upgraded when the first member with the consumer protocol joins, and downgraded when the last one
/// leaves. In between, [ClassicProtocolAdapter] serves its classic members. The command that caused the migration
/// is decided by the rules of the new protocol, in the same decision.
final class ProtocolMigrationRules {

    private ProtocolMigrationRules() {}

    /// Converts an empty group to the other protocol, and keeps only its offsets.
    static Decision<GroupCommand, GroupRecord, GroupResponse> convertEmpty(
            Group empty, GroupCommand cause, Context context) {
        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>();
        if (empty instanceof ClassicGroup classicGroup) {
            for (var id : classicGroup.pendingMemberIds())
                effects.add(new Effect.CancelTimer<>(TimerKeys.session(classicGroup.id(), id)));
        }
        return decideAfter(empty.deletionRecords(), effects, cause, context);
    }

    /// Upgrades a classic group with members. Pending joins and syncs fail with `REBALANCE_IN_PROGRESS`, so that
    /// those members rejoin.
    static Decision<GroupCommand, GroupRecord, GroupResponse> upgrade(
            ClassicGroup group, GroupCommand.ConsumerGroupHeartbeat cause, Context context) {
        var records = new ArrayList<GroupRecord>();
        records.add(new GroupDeleted(group.id()));
        if (!context.consumers().migration().mayUpgrade()) return refuseUpgrade(cause, "online upgrade is disabled");
        if (!group.metadata().isConsumerProtocol())
            return refuseUpgrade(cause, "the group does not use the consumer embedded protocol");
        if (group.members().size() > context.consumers().maxMembers())
            return refuseUpgrade(cause, "the group size exceeds the consumer group maximum size");
        if (!upgrade(group, context, records))
            return refuseUpgrade(
                    cause,
                    "an unsupported custom assignor is in use, or the embedded consumer protocol is malformed."
                            + " Switch its members to a default assignor first");

        var effects = new ArrayList<Effect<GroupCommand, GroupResponse>>();
        effects.add(new Effect.CancelTimer<>(TimerKeys.join(group.id())));
        effects.add(new Effect.CancelTimer<>(TimerKeys.sync(group.id())));
        for (var id : group.pendingMemberIds())
            effects.add(new Effect.CancelTimer<>(TimerKeys.session(group.id(), id)));
        for (var member : group.members()) {
            if (member.isJoining()) {
                var retry = new JoinRefused(Errors.REBALANCE_IN_PROGRESS, member.id());
                effects.add(new Effect.Reply<>(member.pendingRequests().joinToken(), retry));
            }
            if (member.isSyncing()) {
                var retry = new Refused(Errors.REBALANCE_IN_PROGRESS);
                effects.add(new Effect.Reply<>(member.pendingRequests().syncToken(), retry));
            }
            effects.add(HeartbeatRules.sessionTimer(group, member));
        }
        return decideAfter(records, effects, cause, context);
    }

    /// With Kafka's code and words.
    private static Decision<GroupCommand, GroupRecord, GroupResponse> refuseUpgrade(
            GroupCommand.ConsumerGroupHeartbeat cause, String reason) {
        var message = "Cannot upgrade classic group %s to consumer group because %s.".formatted(cause.group(), reason);
        return Decision.reply(cause.token(), new Refused(Errors.GROUP_ID_NOT_FOUND, message));
    }

    /// Adds the records of the consumer group. Returns false if a member's metadata or assignment cannot be read.
    private static boolean upgrade(ClassicGroup group, Context context, List<GroupRecord> records) {
        int generation = group.metadata().generation();
        var update = new ConsumerGroupUpdate(new ConsumerGroup(group.id(), new GroupOffsets()), context);
        var held = new TreeMap<Uuid, Set<Integer>>();
        for (var member : group.members()) {
            var metadata = toMetadata(member, group.metadata().protocol());
            var assigned = ConsumerProtocolCodec.parseAssignment(member.assignment());
            if (metadata == null || assigned == null) return false;
            var owned = toPartitionSet(context.cluster(), assigned);
            if (owned.isEmpty()) owned = claimedPartitions(member, context.cluster(), held);
            owned.byTopic()
                    .forEach((topic, numbers) ->
                            held.computeIfAbsent(topic, _ -> new TreeSet<>()).addAll(numbers));
            var ownedNow = OwnedPartitions.of(owned, generation);
            var currentAssignment = new CurrentAssignment(
                    generation, generation, ConsumerGroupMember.State.STABLE, ownedNow, OwnedPartitions.EMPTY);
            update.put(new ConsumerGroupMember(member.id(), metadata, currentAssignment));
            update.setTarget(member.id(), owned);
        }
        update.setAssignment(new Assignment(generation, 0));
        // The generation becomes the group epoch. A new assignment follows only if a rebalance was in progress or
        // a partition has no owner.
        update.setEpoch(new Epoch(generation, update.topicsHash()));
        if (!(group.state() instanceof ClassicGroupState.Stable) || hasUnownedPartition(update, held))
            update.updateEpoch(true);
        records.addAll(update.records());
        return true;
    }

    /// Whether a partition has no owner: its topic may have grown since the leader assigned.
    private static boolean hasUnownedPartition(ConsumerGroupUpdate update, Map<Uuid, Set<Integer>> held) {
        for (var name : update.subscribedTopics()) {
            var topic = update.cluster().topic(name);
            if (topic == null) continue;
            var heldOfTopic = held.getOrDefault(topic.id(), Set.of());
            for (int i = 0; i < topic.spec().partitionCount(); i++) if (!heldOfTopic.contains(i)) return true;
        }
        return false;
    }

    /// The partitions that a member without an assignment claims to own. During a rebalance there are no
    /// assignments, but cooperative members continue to consume.
    ///
    /// @param held partitions of the members processed before
    private static PartitionSet claimedPartitions(
            ClassicGroupMember member, ClusterView cluster, Map<Uuid, Set<Integer>> held) {
        var protocols = member.options().protocols();
        var subscription = protocols.isEmpty()
                ? null
                : ConsumerProtocolCodec.parseSubscription(protocols.getFirst().metadata());
        if (subscription == null) return PartitionSet.EMPTY;
        var free = new TreeMap<Uuid, Set<Integer>>();
        toPartitionSet(cluster, subscription.owned()).byTopic().forEach((topic, numbers) -> {
            var freeOfTopic = new TreeSet<>(numbers);
            freeOfTopic.removeAll(held.getOrDefault(topic, Set.of()));
            free.put(topic, freeOfTopic);
        });
        return new PartitionSet(free);
    }

    /// The metadata of a classic member; null if its subscription cannot be read.
    private static ConsumerGroupMember.@Nullable Metadata toMetadata(
            ClassicGroupMember member, @Nullable String protocol) {
        var protocols = member.options().protocols();
        var bytes = member.metadata(protocol);
        if (bytes.sizeBytes() == 0 && !protocols.isEmpty())
            bytes = protocols.getFirst().metadata();
        var subscription = ConsumerProtocolCodec.parseSubscription(bytes);
        if (subscription == null) return null;
        return new ConsumerGroupMember.Metadata(
                member.instanceId(),
                subscription.rack(),
                member.client(),
                member.options().rebalanceTimeoutMs(),
                subscription.topics(),
                "",
                null,
                new ConsumerGroupMember.ClassicMetadata(member.options().sessionTimeoutMs(), protocols));
    }

    /// Whether only classic members remain and the group may be downgraded.
    static boolean mayDowngrade(ConsumerGroupUpdate update) {
        int size = update.size();
        var context = update.context();
        return size > 0
                && update.classicMemberCount() == size
                && context.consumers().migration().mayDowngrade()
                && size <= context.config().sizes().maxMembers()
                && RecordSizeLimits.bytes(toRecord(update))
                        <= context.config().sizes().maxClassicRecordBytes();
    }

    /// Downgrades to a classic group, and starts a rebalance.
    static Decision<GroupCommand, GroupRecord, GroupResponse> downgrade(ConsumerGroupUpdate update) {
        var id = update.group().id();
        var stored = toRecord(update);
        var records = new ArrayList<>(update.group().deletionRecords());
        records.add(stored);
        var effects = new ArrayList<>(update.decision().effects());
        for (var member : update.members().keySet()) {
            for (var key : TimerKeys.ofMember(id, member)) effects.add(new Effect.CancelTimer<>(key));
        }
        var group = new ClassicGroup(id, new GroupOffsets());
        group.restore(stored);
        var rebalance = new ClassicGroupUpdate(
                group, update.context().nowMs(), update.context().config());
        for (var member : group.members()) rebalance.startSession(member);
        RebalanceRules.prepare(rebalance, "only members with the classic protocol remain");
        records.addAll(rebalance.decision().records());
        effects.addAll(rebalance.decision().effects());
        return new Decision<>(records, effects);
    }

    /// The classic group to store. It has no leader, which tells the next coordinator that a rebalance is still
    /// needed.
    private static GroupStored toRecord(ConsumerGroupUpdate update) {
        var members = List.copyOf(update.members().values());
        var classicMembers = new ArrayList<ClassicGroupMember>();
        for (var member : members) classicMembers.add(toClassicMember(update, member));
        var protocol = RebalanceRules.selectProtocol(classicMembers);
        var stored = new ArrayList<StoredMember>();
        for (var member : classicMembers) stored.add(member.toRecord(protocol));
        return new GroupStored(
                update.group().id(),
                ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE,
                update.epoch().number(),
                protocol,
                null,
                update.context().nowMs(),
                stored);
    }

    /// Converts a member. Its assignment is what it currently holds, not its target: it consumes that until it
    /// rejoins, so no other member may.
    private static ClassicGroupMember toClassicMember(ConsumerGroupUpdate update, ConsumerGroupMember member) {
        var metadata = member.metadata();
        var classic = metadata.classic();
        if (classic == null) throw new IllegalArgumentException("not a classic member: " + member.id());
        var options = new GroupCommand.JoinOptions(
                classic.sessionTimeoutMs(),
                metadata.rebalanceTimeoutMs(),
                ClassicGroupMetadata.CONSUMER_PROTOCOL_TYPE,
                classic.protocols());
        var assignment = encodeAssignment(update.cluster(), classic, member.heldPartitions());
        return new ClassicGroupMember(
                member.id(),
                metadata.instanceId(),
                metadata.client(),
                options,
                assignment,
                ClassicGroupMember.PendingRequests.NONE);
    }

    /// Encodes an assignment for a classic member, in the version of its subscription.
    static OpaqueBytes encodeAssignment(
            ClusterView cluster, ConsumerGroupMember.ClassicMetadata member, PartitionSet partitions) {
        var subscription = ConsumerProtocolCodec.parseSubscription(
                member.protocols().getFirst().metadata());
        var byName = new TreeMap<String, Set<Integer>>();
        partitions.byTopic().forEach((id, numbers) -> {
            var topic = cluster.topic(id);
            if (topic != null) byName.put(topic.name(), numbers);
        });
        return ConsumerProtocolCodec.encodeAssignment(subscription == null ? 0 : subscription.version(), byName);
    }

    /// Converts partitions by topic name. Topics that do not exist are left out.
    static PartitionSet toPartitionSet(ClusterView cluster, Map<String, Set<Integer>> byName) {
        var byId = new TreeMap<Uuid, Set<Integer>>();
        byName.forEach((name, numbers) -> {
            var topic = cluster.topic(name);
            if (topic != null) byId.put(topic.id(), numbers);
        });
        return new PartitionSet(byId);
    }

    /// Decides `cause` as if `records` had been applied, and adds them to the result. If `cause` changes nothing,
    /// they are discarded.
    static Decision<GroupCommand, GroupRecord, GroupResponse> decideAfter(
            List<GroupRecord> records,
            List<Effect<GroupCommand, GroupResponse>> effects,
            GroupCommand cause,
            Context context) {
        var stateMachine = new GroupStateMachine(context.config());
        stateMachine.apply(new ClusterViewChanged(context.cluster()));
        records.forEach(stateMachine::apply);
        var decision = stateMachine.decide(cause, context.nowMs());
        if (decision.records().isEmpty()) return decision;
        var allRecords = new ArrayList<>(records);
        allRecords.addAll(decision.records());
        var allEffects = new ArrayList<>(effects);
        allEffects.addAll(decision.effects());
        return new Decision<>(allRecords, allEffects);
    }
}
