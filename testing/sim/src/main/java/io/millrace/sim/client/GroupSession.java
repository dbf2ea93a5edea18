package io.millrace.sim.client;

import io.millrace.model.Promise;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;

/// The membership of a consumer that subscribes to one topic: eager in a classic group, or with the consumer
/// protocol. A partition that [#assigned] no longer has can be committed until the next heartbeat.
public final class GroupSession {

    private static final int HEARTBEAT_MS = 700;

    /// @param timeoutMs of its session and of rebalances
    public record Spec(String group, String topic, boolean isClassic, int timeoutMs) {}

    private final SiteClient client;
    private final String group;
    private final String topic;
    private final boolean isClassic;
    private final int timeoutMs;
    private final IntSupplier partitions;
    private List<Integer> assigned = List.of();
    private Uuid topicId = Uuid.ZERO_UUID;
    private String memberId;
    private int epoch;
    private boolean mustJoin = true;

    /// @param memberId   for the consumer protocol
    /// @param partitions the number that the client knows
    public GroupSession(Spec spec, SiteClient client, String memberId, IntSupplier partitions) {
        this.client = client;
        this.group = spec.group();
        this.topic = spec.topic();
        this.isClassic = spec.isClassic();
        this.timeoutMs = spec.timeoutMs();
        this.memberId = isClassic ? "" : memberId;
        this.partitions = partitions;
    }

    public List<Integer> assigned() {
        return assigned;
    }

    /// Joins the group, or stays in it. Completes with the time until the next call.
    public Promise<Integer> heartbeat() {
        if (isClassic) return mustJoin ? join() : classicHeartbeat();
        var owned = new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                .setTopicId(topicId)
                .setPartitions(assigned);
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(timeoutMs)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(assigned.isEmpty() ? List.of() : List.of(owned));
        return toCoordinator(request, 1, ConsumerGroupHeartbeatResponseData::errorCode)
                .map(outcome -> {
                    if (!outcome.isOk()) return onError(outcome);
                    var response = outcome.value();
                    epoch = response.memberEpoch();
                    if (response.assignment() != null)
                        onAssigned(response.assignment().topicPartitions());
                    return response.heartbeatIntervalMs();
                });
    }

    private Promise<Integer> classicHeartbeat() {
        var request = new HeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGenerationId(epoch);
        return toCoordinator(request, 4, HeartbeatResponseData::errorCode)
                .map(outcome -> outcome.isOk() ? HEARTBEAT_MS : onError(outcome));
    }

    private Promise<Integer> join() {
        if (partitions.getAsInt() == 0) return Promise.completed(HEARTBEAT_MS);
        var request = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setSessionTimeoutMs(timeoutMs)
                .setRebalanceTimeoutMs(timeoutMs)
                .setProtocolType("consumer");
        request.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("roundrobin")
                        .setMetadata(MessageUtil.toVersionPrefixedBytes(
                                (short) 0, new ConsumerProtocolSubscription().setTopics(List.of(topic)))));
        return toCoordinator(request, 5, JoinGroupResponseData::errorCode).flatMap(outcome -> {
            if (outcome.found() != null && outcome.error() == Errors.MEMBER_ID_REQUIRED)
                memberId = outcome.found().memberId();
            return outcome.isOk() ? sync(outcome.value()) : Promise.completed(onError(outcome));
        });
    }

    /// The leader assigns the partitions that it knows, and does not join again when it learns of more.
    private Promise<Integer> sync(JoinGroupResponseData joined) {
        var request = new SyncGroupRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGenerationId(joined.generationId());
        var members = joined.members();
        for (int i = 0; i < members.size(); i++) {
            var own = IntStream.iterate(i, next -> next < partitions.getAsInt(), next -> next + members.size())
                    .boxed()
                    .toList();
            var assignment = new ConsumerProtocolAssignment();
            assignment
                    .assignedPartitions()
                    .add(new ConsumerProtocolAssignment.TopicPartition()
                            .setTopic(topic)
                            .setPartitions(own));
            request.assignments()
                    .add(new SyncGroupRequestData.SyncGroupRequestAssignment()
                            .setMemberId(members.get(i).memberId())
                            .setAssignment(MessageUtil.toVersionPrefixedBytes((short) 0, assignment)));
        }
        return toCoordinator(request, 3, SyncGroupResponseData::errorCode).map(outcome -> {
            if (!outcome.isOk()) return onError(outcome);
            epoch = joined.generationId();
            mustJoin = false;
            var bytes = new ByteBufferAccessor(ByteBuffer.wrap(outcome.value().assignment()));
            assigned = new ConsumerProtocolAssignment(bytes, bytes.readShort())
                    .assignedPartitions().stream()
                            .flatMap(each -> each.partitions().stream())
                            .toList();
            return HEARTBEAT_MS;
        });
    }

    private int onError(Outcome<?> outcome) {
        if (outcome.isRetriable()) return 200;
        if (isClassic && (outcome.error() == Errors.UNKNOWN_MEMBER_ID || outcome.error() == Errors.GROUP_ID_NOT_FOUND))
            memberId = "";
        rejoin();
        return 10;
    }

    private void onAssigned(List<ConsumerGroupHeartbeatResponseData.TopicPartitions> topics) {
        assigned = topics.isEmpty() ? List.of() : topics.getFirst().partitions();
        if (!topics.isEmpty()) topicId = topics.getFirst().topicId();
    }

    /// Gives up all partitions.
    public void rejoin() {
        if (!isClassic) epoch = 0;
        mustJoin = true;
        assigned = List.of();
    }

    public Promise<Boolean> commit(int partition, long offset, int leaderEpoch) {
        var committed = new OffsetCommitRequestPartition()
                .setPartitionIndex(partition)
                .setCommittedOffset(offset)
                .setCommittedLeaderEpoch(leaderEpoch);
        var request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setMemberId(memberId)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(new OffsetCommitRequestTopic().setName(topic).setPartitions(List.of(committed))));
        return toCoordinator(
                        request,
                        9,
                        (OffsetCommitResponseData all) ->
                                all.topics().getFirst().partitions().getFirst().errorCode())
                .map(Outcome::isOk);
    }

    public Promise<?> leave() {
        return isClassic
                ? toCoordinator(
                        new LeaveGroupRequestData().setGroupId(group).setMemberId(memberId),
                        2,
                        LeaveGroupResponseData::errorCode)
                : toCoordinator(
                        new ConsumerGroupHeartbeatRequestData()
                                .setGroupId(group)
                                .setMemberId(memberId)
                                .setMemberEpoch(-1),
                        1,
                        ConsumerGroupHeartbeatResponseData::errorCode);
    }

    private <R extends ApiMessage> Promise<Outcome<R>> toCoordinator(
            ApiMessage request, int version, Function<R, Short> errorOf) {
        return client.router.send(SiteClient.coordinatorOf(group), request, version, errorOf, false);
    }
}
