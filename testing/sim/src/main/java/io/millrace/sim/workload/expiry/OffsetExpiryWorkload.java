package io.millrace.sim.workload.expiry;

import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.CoordinatorLocator;
import io.millrace.sim.workload.RetriableErrors;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/// Commits one offset for group after group, deletes some of the groups, and watches the others expire (G3). An
/// offset is there until its retention has passed, is gone at the end, and never comes back.
final class OffsetExpiryWorkload implements Workload {

    private static final int OFFSET_COMMIT = 8;
    private static final int OFFSET_FETCH = 8;
    private static final int DELETE_GROUPS = 2;
    private static final int RESPONSE_TIMEOUT_MS = 2_000;

    private static final RetriableErrors RETRIABLE = RetriableErrors.of(
                    Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.UNKNOWN_TOPIC_OR_PARTITION)
            .plus(CoordinatorLocator.COORDINATOR_CHANGED);

    /// A group whose offset was acknowledged, or is being committed.
    private final class Group {
        final String name = "expiring " + groups.size();
        final CoordinatorLocator coordinator = new CoordinatorLocator(client, name);
        final long committedNs = client.nowNs();

        /// Whether a request had no certain result: it may still be executed.
        boolean hasRetried;

        /// Whether that was a commit.
        boolean mayBeCommittedAgain;

        boolean isGone;
    }

    private final SimKafkaClient client;
    private final String topic;
    private final Timers timers;
    private final List<Group> groups = new ArrayList<>();
    private boolean isFinishing;

    /// How many groups were found gone after the faults have ended.
    private int finishedGroups;

    private boolean isFinished;

    OffsetExpiryWorkload(SimKafkaClient client, String topic, Timers timers) {
        this.client = client;
        this.topic = topic;
        this.timers = timers;
    }

    @Override
    public void start() {
        client.schedule(1 + client.random().nextInt(400), this::step);
    }

    private void step() {
        int choice = client.random().nextInt(6);
        if (isFinishing) awaitExpiry();
        else if (groups.isEmpty() || choice < 2) commit();
        else if (choice == 2) delete(randomGroup());
        else check(randomGroup()).thenAccept(_ -> start());
    }

    private Group randomGroup() {
        return groups.get(client.random().nextInt(groups.size()));
    }

    private void commit() {
        var group = new Group();
        var partition = new OffsetCommitRequestPartition().setCommittedOffset(groups.size());
        var request = new OffsetCommitRequestData()
                .setGroupId(group.name)
                .setTopics(List.of(new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(partition))));
        groups.add(group);
        this.<OffsetCommitResponseData>send(
                        group,
                        request,
                        OFFSET_COMMIT,
                        response -> response.topics()
                                .getFirst()
                                .partitions()
                                .getFirst()
                                .errorCode())
                .thenAccept(_ -> {
                    group.mayBeCommittedAgain = group.hasRetried;
                    start();
                });
    }

    private void delete(Group group) {
        var request = new DeleteGroupsRequestData().setGroupsNames(List.of(group.name));
        this.<DeleteGroupsResponseData>send(group, request, DELETE_GROUPS, response -> {
                    short code = response.results().iterator().next().errorCode();
                    return code == Errors.GROUP_ID_NOT_FOUND.code() ? Errors.NONE.code() : code;
                })
                .thenAccept(_ -> {
                    group.isGone = true;
                    start();
                });
    }

    /// Completes with whether the group has no offset.
    private Promise<Boolean> check(Group group) {
        var request = new OffsetFetchRequestData()
                .setGroups(List.of(
                        new OffsetFetchRequestGroup().setGroupId(group.name).setTopics(null)));
        return this.<OffsetFetchResponseData>send(
                        group,
                        request,
                        OFFSET_FETCH,
                        response -> response.groups().getFirst().errorCode())
                .map(response -> {
                    boolean isGone = response.groups().getFirst().topics().isEmpty();
                    if (!isGone && group.isGone && !group.mayBeCommittedAgain)
                        throw new InvariantViolation("G3", "the offset of group %s is back".formatted(group.name));
                    if (isGone
                            && !group.isGone
                            && !Timers.mayHavePassed(timers.offsetsMs(), group.committedNs, client.nowNs()))
                        throw new InvariantViolation("G3", "the offset of group %s is lost".formatted(group.name));
                    group.isGone |= isGone;
                    return isGone;
                });
    }

    private void awaitExpiry() {
        isFinished = finishedGroups == groups.size();
        if (isFinished) return;
        check(groups.get(finishedGroups)).thenAccept(isGone -> {
            if (isGone) finishedGroups++;
            client.schedule(isGone ? 0 : 300, this::awaitExpiry);
        });
    }

    /// Sends a request to the group's coordinator until it succeeds.
    private <T extends ApiMessage> Promise<T> send(
            Group group, ApiMessage request, int version, ToIntFunction<T> codeOf) {
        return group.coordinator.<T>send(request, version, RESPONSE_TIMEOUT_MS).flatMap(response -> {
            var code = response.map(all -> Errors.forCode((short) codeOf.applyAsInt(all)))
                    .orElse(Errors.REQUEST_TIMED_OUT);
            if (!RETRIABLE.mustRetry(code, group.name)) return Promise.completed(response.orElseThrow());
            group.hasRetried = true;
            group.coordinator.invalidate();
            var retried = new Promise<T>();
            client.schedule(150, () -> send(group, request, version, codeOf).thenAccept(retried::complete));
            return retried;
        });
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return "the expiry of committed offsets, at group %d of %d".formatted(finishedGroups, groups.size());
    }
}
