package io.millrace.sim.workload.group;

import io.millrace.checker.Event;
import io.millrace.model.Promise;
import io.millrace.sim.workload.CoordinatorLocator;
import io.millrace.sim.workload.PartitionCursor;
import io.millrace.sim.workload.PartitionCursor.FetchedRecords;
import io.millrace.sim.workload.RetriableErrors;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Reads one partition that is assigned to a group member. It starts at the committed offset, and commits
/// periodically.
class GroupPartitionReader {

    private static final int OFFSET_FETCH = 10;
    private static final int OFFSET_COMMIT = 10;
    private static final int MAX_POLL_INTERVAL_MS = 100;
    private static final int MAX_COMMIT_INTERVAL_MS = 1_500;
    private static final int MAX_LATE_COMMIT_MS = 4_000;
    private static final int COMMITS_LATE_ONE_IN = 5;
    private static final int COMMITS_PER_POWER_FAILURE = 1_000;

    /// The commit was refused for good.
    private static final Set<Errors> FENCED = Set.of(
            Errors.UNKNOWN_MEMBER_ID,
            Errors.FENCED_INSTANCE_ID,
            Errors.ILLEGAL_GENERATION,
            Errors.STALE_MEMBER_EPOCH,
            Errors.GROUP_ID_NOT_FOUND,
            Errors.REBALANCE_IN_PROGRESS);

    private static final RetriableErrors COORDINATOR_ERRORS = RetriableErrors.of(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    Errors.UNSTABLE_OFFSET_COMMIT,
                    Errors.UNKNOWN_TOPIC_ID, // a node may not have heard of it yet
                    Errors.UNKNOWN_TOPIC_OR_PARTITION)
            .plus(CoordinatorLocator.COORDINATOR_CHANGED)
            .plus(FENCED);

    final SimGroupMember member;
    final int partition;
    private @Nullable PartitionCursor cursor;
    private long committedOffset;
    private boolean isPaused;
    private boolean isStopped;

    GroupPartitionReader(SimGroupMember member, int partition) {
        this.member = member;
        this.partition = partition;
    }

    void start() {
        if (isStopped) return;
        long requestNs = member.nowNs();
        var topic =
                new OffsetFetchRequestTopics().setTopicId(member.history.id()).setPartitionIndexes(List.of(partition));
        var group = member.offsetFetchGroup().setTopics(List.of(topic));
        member.coordinator
                .<OffsetFetchResponseData>send(
                        new OffsetFetchRequestData()
                                .setGroups(List.of(group))
                                .setRequireStable(member.history.hasTransactions()),
                        OFFSET_FETCH,
                        SimGroupMember.REQUEST_TIMEOUT_MS)
                .thenAccept(result -> {
                    if (isStopped) return;
                    var response = result.map(all -> all.groups().getFirst()).orElse(null);
                    if (response == null || !checkOffsetFetch(response)) member.schedule(100, this::start);
                    else onOffsetFetched(requestNs, response);
                });
    }

    private boolean checkOffsetFetch(OffsetFetchResponseGroup response) {
        var code = Errors.forCode(response.errorCode());
        if (CoordinatorLocator.COORDINATOR_CHANGED.contains(code)) member.coordinator.invalidate();
        if (COORDINATOR_ERRORS.mustRetry(code, member)) return false;
        var partitionResponse = response.topics().getFirst().partitions().getFirst();
        return !COORDINATOR_ERRORS.mustRetry(Errors.forCode(partitionResponse.errorCode()), member);
    }

    private void onOffsetFetched(long requestNs, OffsetFetchResponseGroup response) {
        long offset = response.topics().getFirst().partitions().getFirst().committedOffset();
        member.group.onOffsetFetched(partition, offset, requestNs, member.nowNs());
        committedOffset = Math.max(offset, 0);
        member.addEvent(new Event.PositionSet(member.nowNs(), partition, committedOffset));
        readFrom(new PartitionCursor(
                member.client,
                member.history,
                partition,
                committedOffset,
                member.client.random().nextBoolean()));
    }

    /// Starts reading at the committed offset.
    void readFrom(PartitionCursor from) {
        cursor = from;
        read(from);
        scheduleCommit();
    }

    private void read(PartitionCursor from) {
        if (isStopped || isPaused) return;
        from.poll().thenAccept(fetched -> {
            if (isStopped || isPaused) return;
            fetched.ifPresent(this::addReadEvents);
            member.schedule(1 + member.client.random().nextInt(MAX_POLL_INTERVAL_MS), () -> read(from));
        });
    }

    private void addReadEvents(FetchedRecords fetched) {
        for (var entry : fetched.entries())
            member.addEvent(new Event.Read(member.nowNs(), partition, entry.recordId(), entry.offset()));
    }

    private void scheduleCommit() {
        member.schedule(1 + member.client.random().nextInt(MAX_COMMIT_INTERVAL_MS), this::commit);
    }

    private void commit() {
        if (isStopped || isPaused || cursor == null) return;
        if (cursor.nextOffset() == committedOffset) {
            scheduleCommit();
            return;
        }
        commit(cursor.nextOffset(), commitRequest(cursor.nextOffset())).thenAccept(code -> {
            if (isStopped) return;
            if (FENCED.contains(code)) member.onCommitRefused(code);
            scheduleCommit();
        });
    }

    /// Stops reading and commits the last position. The promise completes with the outcome of the commit.
    Promise<Errors> commitAndPause() {
        isPaused = true;
        if (cursor == null || cursor.nextOffset() == committedOffset) return Promise.completed(Errors.NONE);
        return commit(cursor.nextOffset(), commitRequest(cursor.nextOffset()));
    }

    private Promise<Errors> commit(long offset, OffsetCommitRequestData request) {
        var group = member.group;
        int epoch = request.generationIdOrMemberEpoch();
        boolean mustBeRefused = group.mustRefuse(member, partition, request.memberId(), epoch);
        var write = group.onCommitSent(partition, offset, member.nowNs());
        member.addEvent(new Event.Committing(member.nowNs(), partition, offset));
        return member.coordinator
                .<OffsetCommitResponseData>send(request, OFFSET_COMMIT, SimGroupMember.REQUEST_TIMEOUT_MS)
                .map(result -> {
                    var code = result.map(response -> response.topics().getFirst())
                            .map(response -> Errors.forCode(
                                    response.partitions().getFirst().errorCode()))
                            .orElse(Errors.REQUEST_TIMED_OUT);
                    if (CoordinatorLocator.COORDINATOR_CHANGED.contains(code)) member.coordinator.invalidate();
                    if (FENCED.contains(code)) group.onCommitRefused(partition, write);
                    if (COORDINATOR_ERRORS.mustRetry(code, member)) return code;
                    if (mustBeRefused) throw group.acceptedFencedCommit(member, partition, epoch);
                    group.onCommitted(partition, write, offset, member.nowNs());
                    member.addEvent(new Event.Committed(member.nowNs(), partition, offset));
                    committedOffset = offset;
                    member.client.simulation().onAcknowledged(member.client.random(), COMMITS_PER_POWER_FAILURE);
                    return code;
                });
    }

    /// Builds a commit with the member's current id and epoch.
    private OffsetCommitRequestData commitRequest(long offset) {
        var position = new OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset)
                .setCommittedLeaderEpoch(-1);
        var topic =
                new OffsetCommitRequestTopic().setTopicId(member.history.id()).setPartitions(List.of(position));
        return new OffsetCommitRequestData()
                .setGroupId(member.group.name())
                .setGenerationIdOrMemberEpoch(member.epoch)
                .setMemberId(member.memberId)
                .setGroupInstanceId(member.instanceId)
                .setTopics(List.of(topic));
    }

    /// The partition is revoked. Sometimes a commit is still sent later, as by a slow thread of the consumer.
    void revoke() {
        stop();
        if (cursor == null || member.client.random().nextInt(COMMITS_LATE_ONE_IN) > 0) return;
        long offset = cursor.nextOffset();
        var request = commitRequest(offset);
        member.schedule(1 + member.client.random().nextInt(MAX_LATE_COMMIT_MS), () -> commit(offset, request));
    }

    void stop() {
        isStopped = true;
    }

    final boolean isStopped() {
        return isStopped;
    }
}
