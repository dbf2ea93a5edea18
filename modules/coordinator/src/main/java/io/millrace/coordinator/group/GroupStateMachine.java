package io.millrace.coordinator.group;

import io.millrace.coordinator.group.classic.ClassicGroupUpdate;
import io.millrace.coordinator.group.classic.HeartbeatRules;
import io.millrace.coordinator.group.classic.JoinGroupRules;
import io.millrace.coordinator.group.classic.LeaveGroupRules;
import io.millrace.coordinator.group.classic.RebalanceRules;
import io.millrace.coordinator.group.consumer.ConsumerHeartbeatRules;
import io.millrace.coordinator.group.consumer.ConsumerHeartbeatValidation;
import io.millrace.coordinator.group.consumer.RegexSubscriptionRules;
import io.millrace.coordinator.group.offset.DeletedUnreadRules;
import io.millrace.coordinator.group.offset.GroupPositionRules;
import io.millrace.coordinator.group.offset.OffsetDeletionRules;
import io.millrace.coordinator.group.offset.OffsetExpirationRules;
import io.millrace.coordinator.group.offset.OpenTransactions;
import io.millrace.coordinator.group.share.ShareGroupRules;
import io.millrace.coordinator.group.share.ShareHeartbeatRules;
import io.millrace.coordinator.group.split.ClassicSplitRules;
import io.millrace.coordinator.group.split.PausedFetchRules;
import io.millrace.coordinator.group.split.SplitWaitRules;
import io.millrace.coordinator.group.split.StartOffsetRules;
import io.millrace.coordinator.group.state.ClassicGroup;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.ConsumerGroup;
import io.millrace.coordinator.group.state.ConsumerGroupMember;
import io.millrace.coordinator.group.state.ConsumerGroupRecord;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.GroupMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupUpdate;
import io.millrace.coordinator.group.state.EarlierRuns;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.AssignmentComputed;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.ConsumerGroupHeartbeat;
import io.millrace.coordinator.group.state.GroupCommand.Delete;
import io.millrace.coordinator.group.state.GroupCommand.DeleteOffsets;
import io.millrace.coordinator.group.state.GroupCommand.Describe;
import io.millrace.coordinator.group.state.GroupCommand.DescribeConsumers;
import io.millrace.coordinator.group.state.GroupCommand.ExpireOffsets;
import io.millrace.coordinator.group.state.GroupCommand.FetchOffsets;
import io.millrace.coordinator.group.state.GroupCommand.FindPositions;
import io.millrace.coordinator.group.state.GroupCommand.Heartbeat;
import io.millrace.coordinator.group.state.GroupCommand.InitialRebalanceDelayOver;
import io.millrace.coordinator.group.state.GroupCommand.Join;
import io.millrace.coordinator.group.state.GroupCommand.JoinDeadline;
import io.millrace.coordinator.group.state.GroupCommand.Leave;
import io.millrace.coordinator.group.state.GroupCommand.ListAll;
import io.millrace.coordinator.group.state.GroupCommand.Loaded;
import io.millrace.coordinator.group.state.GroupCommand.MetadataChanged;
import io.millrace.coordinator.group.state.GroupCommand.RefreshMetadata;
import io.millrace.coordinator.group.state.GroupCommand.RegexesResolved;
import io.millrace.coordinator.group.state.GroupCommand.RevocationDeadline;
import io.millrace.coordinator.group.state.GroupCommand.SessionTimeout;
import io.millrace.coordinator.group.state.GroupCommand.Sync;
import io.millrace.coordinator.group.state.GroupCommand.SyncDeadline;
import io.millrace.coordinator.group.state.GroupCommand.TopicDeleted;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupOffsets;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupRecord.AssignmentTask;
import io.millrace.coordinator.group.state.GroupRecord.ClusterViewChanged;
import io.millrace.coordinator.group.state.GroupRecord.GroupDeleted;
import io.millrace.coordinator.group.state.GroupRecord.GroupStored;
import io.millrace.coordinator.group.state.GroupRecord.MemberChanged;
import io.millrace.coordinator.group.state.GroupRecord.MemberRemoved;
import io.millrace.coordinator.group.state.GroupRecord.OffsetCommitted;
import io.millrace.coordinator.group.state.GroupRecord.OffsetDeleted;
import io.millrace.coordinator.group.state.GroupRecord.OffsetPending;
import io.millrace.coordinator.group.state.GroupRecord.PendingMemberAdded;
import io.millrace.coordinator.group.state.GroupRecord.PendingMemberRemoved;
import io.millrace.coordinator.group.state.GroupRecord.ShareStateTask;
import io.millrace.coordinator.group.state.GroupRecord.StateChanged;
import io.millrace.coordinator.group.state.GroupRecord.TransactionEnded;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import io.millrace.coordinator.group.state.ServerAssignedGroup;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.ShareGroup;
import io.millrace.coordinator.group.state.ShareGroupCommand;
import io.millrace.coordinator.group.state.ShareGroupRecord;
import io.millrace.coordinator.group.state.ShareGroupRecord.ShareGroupMetadata;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.coordinator.group.state.StreamsGroup;
import io.millrace.coordinator.group.state.StreamsGroupCommand;
import io.millrace.coordinator.group.state.StreamsGroupCommand.StreamsHeartbeat;
import io.millrace.coordinator.group.state.StreamsGroupRecord;
import io.millrace.coordinator.group.state.StreamsGroupRecord.StreamsEpochSet;
import io.millrace.coordinator.group.state.TargetAssignmentRules;
import io.millrace.coordinator.group.streams.StreamsGroupRules;
import io.millrace.coordinator.group.streams.StreamsLeaveRules;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.StateMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The group coordinator of one shard (one partition of `__consumer_offsets`). Chooses the rules for each command
/// by the kind of group: [ClassicGroup], in which a member assigns partitions, [ConsumerGroup], in which the server
/// does, [ShareGroup], in which members share them, or [StreamsGroup], in which the server assigns tasks.
///
/// Memory is bounded by [GroupMemory], and that of a single group by [GroupCoordinatorConfig].
public final class GroupStateMachine implements StateMachine<GroupCommand, GroupRecord, GroupResponse> {

    /// Limit of offsets in open transactions; further commits fail with a retriable error.
    static final int MAX_PENDING_OFFSETS = 100_000;

    private final GroupCoordinatorConfig config;
    private final GroupMemory memory;
    private final Map<String, Group> groups = new HashMap<>();
    private final EarlierRuns earlierRuns = new EarlierRuns();
    private final OpenTransactions openTransactions = new OpenTransactions();

    /// Null until the shard is loaded; until then metadata changes are ignored.
    private @Nullable ClusterView cluster;

    /// Without a budget for the heap.
    public GroupStateMachine(GroupCoordinatorConfig config) {
        this(config, Long.MAX_VALUE, MemoryAccount.UNLIMITED);
    }

    /// @param heapBytes this shard's part of the heap, from which its budget follows
    public GroupStateMachine(GroupCoordinatorConfig config, long heapBytes, MemoryAccount shared) {
        this.config = config;
        this.memory = new GroupMemory(heapBytes, shared);
    }

    @Override
    public Decision<GroupCommand, GroupRecord, GroupResponse> decide(GroupCommand command, long nowMs) {
        var refusal = memory.refusal(command, groups);
        if (refusal != null) return refusal;
        return switch (command) {
            case Heartbeat heartbeat -> heartbeat(heartbeat, nowMs);
            case CommitOffsets commit -> commit(commit, nowMs);
            case Join join -> join(join, nowMs);
            case Sync sync -> sync(sync, nowMs);
            case Leave leave -> leave(leave, nowMs);
            case GroupCommand.Rejoin all -> RejoinRules.decide(groups.get(all.group()), all, context(nowMs), this);
            case FetchOffsets fetch -> StartOffsetRules.fetch(groups.get(fetch.group()), fetch, context(nowMs));
            case SplitCommand split ->
                SplitWaitRules.decide(groups.get(split.group()), split, context(nowMs), earlierRuns);
            case GroupCommand.FindCandidates find -> PausedFetchRules.decide(groups.values(), find, context(nowMs));
            case FindPositions find -> GroupPositionRules.decide(groups, find);
            case DeleteOffsets deletion -> OffsetDeletionRules.decide(groups.get(deletion.group()), deletion);
            case Describe describe -> GroupDescriptions.decide(groups.get(describe.group()), describe);
            case ListAll list -> GroupDescriptions.decide(groups.values(), list);
            case Delete delete -> OffsetDeletionRules.decide(groups.get(delete.group()), delete);
            case TopicDeleted deleted -> OffsetDeletionRules.decide(groups.values(), deleted);
            case GroupCommand.LogStartsSeen seen -> DeletedUnreadRules.decide(groups.get(seen.group()), seen);
            case GroupCommand.EmptyRangeFound found -> DeletedUnreadRules.decide(groups.get(found.group()), found);
            case RefreshMetadata _ -> GroupLoadRules.refreshAll(groups.values(), context(nowMs));
            case Loaded(var cluster) -> GroupLoadRules.decide(groups.values(), new Context(cluster, config, nowMs));
            case MetadataChanged changed ->
                cluster == null ? Decision.empty() : GroupLoadRules.decide(groups.values(), changed, context(nowMs));
            case ConsumerGroupHeartbeat heartbeat -> consumerGroupHeartbeat(heartbeat, nowMs);
            case DescribeConsumers describe ->
                GroupDescriptions.decide(groups.get(describe.group()), describe, context(nowMs));
            case ShareGroupCommand share ->
                ShareGroupRules.decide(groups.get(share.group()), share, context(nowMs), isFull());
            case StreamsHeartbeat join
            when join.isJoining() && groups.get(join.group()) instanceof ClassicGroup group && group.isEmpty() ->
                ProtocolMigrationRules.convertEmpty(group, join, context(nowMs));
            case StreamsGroupCommand streams ->
                StreamsGroupRules.decide(groups.get(streams.group()), streams, context(nowMs), isFull());
            case AssignmentComputed assigned ->
                TargetAssignmentRules.decide(groups.get(assigned.task().group()), assigned, context(nowMs));
            case RegexesResolved matched ->
                updateConsumerGroup(
                        matched.group(), nowMs, update -> RegexSubscriptionRules.onResolved(update, matched));
            case RevocationDeadline deadline ->
                groups.get(deadline.group()) instanceof ConsumerGroup group
                        ? ConsumerLeaveRules.decide(group, deadline, context(nowMs))
                        : Decision.empty();
            case SessionTimeout timeout -> sessionTimeout(timeout, nowMs);
            case InitialRebalanceDelayOver delay ->
                updateClassicGroup(delay.group(), nowMs, update -> RebalanceRules.onInitialDelayOver(update, delay));
            case JoinDeadline(var group) -> updateClassicGroup(group, nowMs, RebalanceRules::onJoinDeadline);
            case SyncDeadline(var group, int generation) ->
                updateClassicGroup(group, nowMs, update -> RebalanceRules.onSyncDeadline(update, generation));
            case ExpireOffsets expire -> OffsetExpirationRules.decide(groups, expire, nowMs, config);
        };
    }

    @Override
    public void apply(GroupRecord record) {
        if (record instanceof TransactionEnded) change(record); // of several groups
        else memory.track(groups, record.group(), () -> change(record));
    }

    private void change(GroupRecord record) {
        switch (record) {
            case OffsetCommitted committed ->
                offsets(record).commit(committed.topic(), committed.partition(), committed.offset());
            case OffsetPending pending ->
                addPendingOffset(pending.offsetCommitted(), pending.producer().id());
            case TransactionEnded ended -> endTransaction(ended);
            case OffsetDeleted deleted -> delete(deleted);
            case GroupStored stored -> classicGroup(record).restore(stored);
            case GroupDeleted deleted -> {
                if (groups.get(deleted.group()) instanceof ClassicGroup group) delete(group.id());
            }
            case ConsumerGroupRecord consumerRecord -> apply(consumerRecord);
            case ShareGroupRecord shareRecord -> apply(shareRecord);
            case StreamsGroupRecord streamsRecord -> apply(streamsRecord);
            case AssignmentTask(var group, var task) -> {
                if (groups.get(group) instanceof ServerAssignedGroup<?> assigned) assigned.setAssignmentTask(task);
            }
            case ShareStateTask(var group, boolean hasStarted) -> {
                if (groups.get(group) instanceof ShareGroup shareGroup) shareGroup.onStateTask(hasStarted);
            }
            case SplitRecord.Abandoned _ -> {} // its group may be deleted
            case SplitRecord split -> offsets(record).apply(split);
            case ClusterViewChanged(var newCluster) -> cluster = newCluster;
            case MemberChanged changed -> classicGroup(record).put(changed.member());
            case MemberRemoved removed -> classicGroup(record).remove(removed.memberId());
            case PendingMemberAdded added -> classicGroup(record).addPendingMember(added.memberId());
            case PendingMemberRemoved removed -> classicGroup(record).removePendingMember(removed.memberId());
            case StateChanged changed -> classicGroup(record).setMetadata(changed.metadata());
        }
        var group = groups.get(record.group());
        if (group == null || !group.isEmpty()) return;
        earlierRuns.onEmpty(group);
        group.offsets().forgetSplitProgress();
    }

    /// The number of groups.
    public int size() {
        return groups.size();
    }

    /// Tells whether any group has offsets or state in a deleted topic.
    public Predicate<TopicDeleted> concerningDeletions() {
        var names = new HashSet<String>();
        var ids = new HashSet<Uuid>();
        for (var group : groups.values()) {
            names.addAll(group.offsets().topics());
            if (group instanceof ShareGroup shared)
                ids.addAll(shared.statePartitions().topics().keySet());
        }
        return deleted -> names.contains(deleted.topic()) || ids.contains(deleted.topicId());
    }

    public GroupMemory memory() {
        return memory;
    }

    /// Passes on all groups, which the reader must not change.
    public void forEachGroup(Consumer<Group> reader) {
        groups.values().forEach(reader);
    }

    /// Whether records are kept from a group until it has passed a split.
    public boolean waitsAtSplit(String id) {
        var group = groups.get(id);
        return group != null && !group.offsets().splitProgress().heldUp().isEmpty();
    }

    /// A copy of the ids of all groups.
    public List<String> groupIds() {
        return List.copyOf(groups.keySet());
    }

    private Decision<GroupCommand, GroupRecord, GroupResponse> heartbeat(Heartbeat heartbeat, long nowMs) {
        return switch (groups.get(heartbeat.group())) {
            case ClassicGroup group -> ClassicSplitRules.heartbeat(group, heartbeat, context(nowMs));
            case ConsumerGroup group -> ClassicProtocolAdapter.decide(group, heartbeat, context(nowMs));
            case ShareGroup _, StreamsGroup _ -> HeartbeatRules.refused(heartbeat, Errors.UNKNOWN_MEMBER_ID);
            case null -> {
                var code = heartbeat.group().isEmpty() ? Errors.INVALID_GROUP_ID : Errors.UNKNOWN_MEMBER_ID;
                yield HeartbeatRules.refused(heartbeat, code);
            }
        };
    }

    private Decision<GroupCommand, GroupRecord, GroupResponse> consumerGroupHeartbeat(
            ConsumerGroupHeartbeat heartbeat, long nowMs) {
        var refusal = ConsumerHeartbeatValidation.refusal(heartbeat, config);
        if (refusal != null) return Decision.reply(heartbeat.token(), refusal);
        if (groups.get(heartbeat.group()) instanceof ConsumerGroup group
                && ConsumerHeartbeatRules.isLate(group, heartbeat)) {
            return refused(heartbeat.token(), Errors.COORDINATOR_NOT_AVAILABLE);
        }
        var context = context(nowMs);
        boolean isJoining = heartbeat.epoch() == ConsumerGroupMember.JOIN_GROUP_EPOCH;
        return switch (groups.get(heartbeat.group())) {
            case ConsumerGroup group when heartbeat.epoch() < 0 -> ConsumerLeaveRules.decide(group, heartbeat, context);
            case ConsumerGroup group -> ConsumerHeartbeatRules.decide(group, heartbeat, context);
            case ClassicGroup group
            when isJoining && group.isEmpty() -> ProtocolMigrationRules.convertEmpty(group, heartbeat, context);
            case ClassicGroup group when isJoining -> ProtocolMigrationRules.upgrade(group, heartbeat, context);
            case ClassicGroup _, ShareGroup _, StreamsGroup _ -> refused(heartbeat.token(), Errors.GROUP_ID_NOT_FOUND);
            case null -> {
                if (!isJoining) yield refused(heartbeat.token(), Errors.GROUP_ID_NOT_FOUND);
                if (isFull()) yield refused(heartbeat.token(), Errors.POLICY_VIOLATION);
                yield ConsumerHeartbeatRules.decide(
                        new ConsumerGroup(heartbeat.group(), new GroupOffsets()), heartbeat, context);
            }
        };
    }

    /// Applies `rule` to a consumer group; ignored if the group no longer exists.
    private Decision<GroupCommand, GroupRecord, GroupResponse> updateConsumerGroup(
            String id, long nowMs, Consumer<ConsumerGroupUpdate> rule) {
        if (!(groups.get(id) instanceof ConsumerGroup group)) return Decision.empty();
        var update = new ConsumerGroupUpdate(group, context(nowMs));
        rule.accept(update);
        return update.decision();
    }

    private Context context(long nowMs) {
        return new Context(cluster == null ? ClusterView.EMPTY : cluster, config, nowMs);
    }

    private Decision<GroupCommand, GroupRecord, GroupResponse> join(Join join, long nowMs) {
        var memberId = join.memberRef().memberId();
        if (join.group().isEmpty() || !RecordSizeLimits.fits(join.group())) {
            return JoinGroupRules.refused(join, Errors.INVALID_GROUP_ID, memberId);
        }
        if (!RecordSizeLimits.fits(join)) return JoinGroupRules.refused(join, Errors.INVALID_REQUEST, memberId);
        int sessionMs = join.options().sessionTimeoutMs();
        var sessions = config.sessions();
        if (sessionMs < sessions.minTimeoutMs() || sessionMs > sessions.maxTimeoutMs()) {
            return JoinGroupRules.refused(join, Errors.INVALID_SESSION_TIMEOUT, memberId);
        }
        return switch (groups.get(join.group())) {
            case ClassicGroup group -> ClassicSplitRules.join(group, join, context(nowMs));
            case ConsumerGroup group
            when group.isEmpty() -> ProtocolMigrationRules.convertEmpty(group, join, context(nowMs));
            case ConsumerGroup group -> ClassicProtocolAdapter.decide(group, join, context(nowMs));
            case StreamsGroup group
            when group.isEmpty() -> ProtocolMigrationRules.convertEmpty(group, join, context(nowMs));
            case ShareGroup _, StreamsGroup _ -> JoinGroupRules.refused(join, Errors.INCONSISTENT_GROUP_PROTOCOL, "");
            case null -> {
                if (isFull()) yield JoinGroupRules.refused(join, Errors.POLICY_VIOLATION, memberId);
                yield JoinGroupRules.decide(
                        new ClassicGroup(join.group(), new GroupOffsets()), false, join, nowMs, config);
            }
        };
    }

    private Decision<GroupCommand, GroupRecord, GroupResponse> sync(Sync sync, long nowMs) {
        if (sync.group().isEmpty()) return refused(sync.token(), Errors.INVALID_GROUP_ID);
        return switch (groups.get(sync.group())) {
            case ClassicGroup group -> ClassicSplitRules.sync(group, sync, context(nowMs));
            case ConsumerGroup group -> ClassicProtocolAdapter.decide(group, sync, context(nowMs));
            case ShareGroup _, StreamsGroup _ -> refused(sync.token(), Errors.UNKNOWN_MEMBER_ID);
            case null -> refused(sync.token(), Errors.UNKNOWN_MEMBER_ID);
        };
    }

    private Decision<GroupCommand, GroupRecord, GroupResponse> leave(Leave leave, long nowMs) {
        if (leave.group().isEmpty()) return refused(leave.token(), Errors.INVALID_GROUP_ID);
        return switch (groups.get(leave.group())) {
            case ClassicGroup group -> LeaveGroupRules.decide(group, leave, nowMs, config);
            case ConsumerGroup group -> ConsumerLeaveRules.decide(group, leave, context(nowMs));
            case StreamsGroup group -> StreamsLeaveRules.decide(group, leave, context(nowMs));
            case ShareGroup _ -> LeaveGroupRules.unknownGroup(leave);
            case null -> LeaveGroupRules.unknownGroup(leave);
        };
    }

    private Decision<GroupCommand, GroupRecord, GroupResponse> commit(CommitOffsets commit, long nowMs) {
        var group = groups.get(commit.group());
        if (!RecordSizeLimits.fits(commit.group())) return refused(commit.token(), Errors.INVALID_GROUP_ID);
        if (group == null && isFull()) return refused(commit.token(), Errors.POLICY_VIOLATION);
        if (commit.producer() != null
                && openTransactions.size() + commit.offsets().size() > MAX_PENDING_OFFSETS) {
            return refused(commit.token(), Errors.COORDINATOR_NOT_AVAILABLE);
        }
        return StartOffsetRules.commit(group, commit, context(nowMs));
    }

    private Decision<GroupCommand, GroupRecord, GroupResponse> sessionTimeout(SessionTimeout timeout, long nowMs) {
        return switch (groups.get(timeout.group())) {
            case ClassicGroup group -> HeartbeatRules.decide(group, timeout, nowMs, config);
            case ConsumerGroup group -> ConsumerLeaveRules.decide(group, timeout, context(nowMs));
            case StreamsGroup group -> StreamsLeaveRules.decide(group, timeout, context(nowMs));
            case ShareGroup group -> ShareHeartbeatRules.decide(group, timeout, context(nowMs));
            case null -> Decision.empty();
        };
    }

    /// Applies `rule` to a classic group; ignored if the group no longer exists.
    private Decision<GroupCommand, GroupRecord, GroupResponse> updateClassicGroup(
            String id, long nowMs, Consumer<ClassicGroupUpdate> rule) {
        if (!(groups.get(id) instanceof ClassicGroup group)) return Decision.empty();
        var update = new ClassicGroupUpdate(group, nowMs, config);
        rule.accept(update);
        return update.decision();
    }

    private static Decision<GroupCommand, GroupRecord, GroupResponse> refused(long token, Errors code) {
        return Decision.reply(token, new Refused(code));
    }

    private boolean isFull() {
        return groups.size() >= config.sizes().maxGroups() || memory.groupsPercent() >= 100;
    }

    private GroupOffsets offsets(GroupRecord record) {
        return groups.computeIfAbsent(record.group(), id -> new ClassicGroup(id, new GroupOffsets()))
                .offsets();
    }

    /// The classic group of a record; created, or converted from a consumer group, if necessary.
    private ClassicGroup classicGroup(GroupRecord record) {
        var id = record.group();
        var existing = groups.get(id);
        if (existing instanceof ClassicGroup group) return group;
        var group = new ClassicGroup(id, existing == null ? new GroupOffsets() : existing.offsets());
        groups.put(id, group);
        return group;
    }

    private void apply(ConsumerGroupRecord record) {
        var id = record.group();
        var existing = groups.get(id);
        if (existing instanceof ConsumerGroup group) {
            if (record instanceof GroupMetadata(var _, var epoch) && epoch == null) delete(id);
            else group.apply(record);
        } else if (!record.isIgnoredWithoutGroup()) {
            var group = new ConsumerGroup(id, existing == null ? new GroupOffsets() : existing.offsets());
            groups.put(id, group);
            group.apply(record);
        }
    }

    private void apply(ShareGroupRecord record) {
        var id = record.group();
        var existing = groups.get(id);
        if (existing instanceof ShareGroup group) {
            if (record instanceof ShareGroupMetadata && record.isDeletion()) delete(id);
            else group.apply(record);
        } else if (!record.isDeletion()) {
            var group = new ShareGroup(id, existing == null ? new GroupOffsets() : existing.offsets());
            groups.put(id, group);
            group.apply(record);
        }
    }

    private void apply(StreamsGroupRecord record) {
        var id = record.group();
        if (groups.get(id) instanceof StreamsGroup group) {
            if (record instanceof StreamsEpochSet && record.value() == null) delete(id);
            else group.apply(record);
        } else if (record.value() != null) {
            var group = new StreamsGroup(id, offsets(record));
            groups.put(id, group);
            group.apply(record);
        }
    }

    /// Visits the groups whose offsets are committed in transactions, with the ids of those producers.
    public void forEachTransactionalGroup(BiConsumer<String, List<Long>> visitor) {
        for (var group : groups.values()) {
            var committers = group.offsets().committers();
            if (!committers.isEmpty()) visitor.accept(group.id(), List.copyOf(committers));
        }
    }

    private void addPendingOffset(OffsetCommitted committed, long producerId) {
        var topic = committed.topic();
        int partition = committed.partition();
        offsets(committed).addPending(producerId, topic, partition, committed.offset());
        openTransactions.add(producerId, new OpenTransactions.PendingOffset(committed.group(), topic, partition));
    }

    private void endTransaction(TransactionEnded ended) {
        for (var offset : openTransactions.remove(ended.producerId())) {
            var group = groups.get(offset.group());
            if (group == null) continue;
            memory.track(
                    groups,
                    group.id(),
                    () -> group.offsets()
                            .endTransaction(ended.producerId(), ended.isCommit(), offset.topic(), offset.partition()));
        }
    }

    private void delete(OffsetDeleted deleted) {
        var group = groups.get(deleted.group());
        if (group != null) group.offsets().delete(deleted.topic(), deleted.partition());
    }

    /// Deletes a group. Its offsets remain, in an empty classic group.
    private void delete(String id) {
        var group = groups.get(id);
        if (group == null) return;
        if (group.offsets().isEmpty()) groups.remove(id);
        else groups.put(id, new ClassicGroup(id, group.offsets()));
    }
}
