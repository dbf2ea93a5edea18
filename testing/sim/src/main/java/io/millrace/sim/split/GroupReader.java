package io.millrace.sim.split;

import io.millrace.model.Promise;
import io.millrace.sim.client.Outcome;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.cluster.Site;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// A `read_committed` consumer with either group protocol. It commits the offset after its last record.
final class GroupReader extends Reader {

    private static final String TOPIC = SplitSimulation.TOPIC;
    private static final int HEARTBEAT_MS = 700;

    private final boolean isClassic;
    private final int firstAtEnd;
    private final PartitionCount partitions;
    private final Map<Integer, Long> positions = new TreeMap<>();

    /// @param firstAtEnd from this partition on, it behaves as with `auto.offset.reset=latest`
    GroupReader(Spec spec, boolean isClassic, int firstAtEnd, Site site, SplittableRandom random) {
        super(spec, site, random);
        this.isClassic = isClassic;
        this.firstAtEnd = firstAtEnd;
        partitions = new PartitionCount(client);
        client.kafka.imitate("apache-kafka-java", partitions::refresh);
        if (isClassic) memberId = "";
    }

    @Override
    Promise<?> read(int partition) {
        var position = positions.get(partition);
        if (position == null) return findPosition(partition);
        return client.fetch(TOPIC, partition, position, IsolationLevel.READ_COMMITTED)
                .flatMap(outcome -> {
                    if (!outcome.isOk() || !assigned.contains(partition)) return Promise.completed(false);
                    var records =
                            PartitionContents.of(position, outcome.value()).records();
                    if (records.isEmpty()) return Promise.completed(false);
                    records.values().forEach(record -> deliver(partition, record));
                    return commit(partition, records.lastKey() + 1);
                });
    }

    private Promise<?> findPosition(int partition) {
        var found = client.committed(spec.group(), TOPIC, partition)
                .flatMap(committed -> committed.isOk() && committed.value() < 0
                        ? client.listOffset(
                                        TOPIC,
                                        partition,
                                        partition < firstAtEnd
                                                ? ListOffsetsRequest.EARLIEST_TIMESTAMP
                                                : ListOffsetsRequest.LATEST_TIMESTAMP)
                                .map(listed -> listed.map(ListOffsetsPartitionResponse::offset))
                        : Promise.completed(committed));
        found.thenAccept(outcome -> {
            if (outcome.isOk() && assigned.contains(partition)) positions.put(partition, outcome.value());
        });
        return found;
    }

    /// After a failure the records are read again.
    private Promise<Boolean> commit(int partition, long offset) {
        var request = new OffsetCommitRequestData()
                .setGroupId(spec.group())
                .setMemberId(memberId)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)))));
        return toCoordinator(
                        request,
                        9,
                        (OffsetCommitResponseData all) ->
                                all.topics().getFirst().partitions().getFirst().errorCode())
                .map(outcome -> outcome.isOk() && positions.replace(partition, offset) != null);
    }

    @Override
    Promise<Integer> heartbeat() {
        if (isClassic) return epoch == 0 ? join() : classicHeartbeat();
        var owned = new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                .setTopicId(spec.topicId())
                .setPartitions(assigned);
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(spec.group())
                .setMemberId(memberId)
                .setMemberEpoch(epoch)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setSubscribedTopicNames(List.of(TOPIC))
                .setTopicPartitions(assigned.isEmpty() ? List.of() : List.of(owned));
        return toCoordinator(request, 1, ConsumerGroupHeartbeatResponseData::errorCode)
                .map(outcome -> {
                    if (!outcome.isOk()) return onError(outcome);
                    var response = outcome.value();
                    epoch = response.memberEpoch();
                    if (response.assignment() != null)
                        assign(response.assignment().topicPartitions().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .toList());
                    return response.heartbeatIntervalMs();
                });
    }

    private Promise<Integer> classicHeartbeat() {
        var request = new HeartbeatRequestData()
                .setGroupId(spec.group())
                .setMemberId(memberId)
                .setGenerationId(epoch);
        return toCoordinator(request, 4, HeartbeatResponseData::errorCode)
                .map(outcome -> outcome.isOk() ? HEARTBEAT_MS : onError(outcome));
    }

    private Promise<Integer> join() {
        if (partitions.get() == 0) return Promise.completed(HEARTBEAT_MS);
        var request = new JoinGroupRequestData()
                .setGroupId(spec.group())
                .setMemberId(memberId)
                .setSessionTimeoutMs(TIMEOUT_MS)
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setProtocolType("consumer");
        request.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("roundrobin")
                        .setMetadata(MessageUtil.toVersionPrefixedBytes(
                                (short) 0, new ConsumerProtocolSubscription().setTopics(List.of(TOPIC)))));
        return toCoordinator(request, 5, JoinGroupResponseData::errorCode).flatMap(outcome -> {
            if (outcome.found() != null && outcome.error() == Errors.MEMBER_ID_REQUIRED)
                memberId = outcome.found().memberId();
            return outcome.isOk() ? sync(outcome.value()) : Promise.completed(onError(outcome));
        });
    }

    /// The leader assigns the partitions that it knows, and does not join again when it learns of more.
    private Promise<Integer> sync(JoinGroupResponseData joined) {
        var request = new SyncGroupRequestData()
                .setGroupId(spec.group())
                .setMemberId(memberId)
                .setGenerationId(joined.generationId());
        var members = joined.members();
        for (int i = 0; i < members.size(); i++) {
            var own = IntStream.iterate(i, next -> next < partitions.get(), next -> next + members.size())
                    .boxed()
                    .toList();
            var assignment = new ConsumerProtocolAssignment();
            assignment
                    .assignedPartitions()
                    .add(new ConsumerProtocolAssignment.TopicPartition()
                            .setTopic(TOPIC)
                            .setPartitions(own));
            request.assignments()
                    .add(new SyncGroupRequestData.SyncGroupRequestAssignment()
                            .setMemberId(members.get(i).memberId())
                            .setAssignment(MessageUtil.toVersionPrefixedBytes((short) 0, assignment)));
        }
        return toCoordinator(request, 3, SyncGroupResponseData::errorCode).map(outcome -> {
            if (!outcome.isOk()) return onError(outcome);
            epoch = joined.generationId();
            var bytes = new ByteBufferAccessor(ByteBuffer.wrap(outcome.value().assignment()));
            assign(new ConsumerProtocolAssignment(bytes, bytes.readShort())
                    .assignedPartitions().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .toList());
            return HEARTBEAT_MS;
        });
    }

    private int onError(Outcome<?> outcome) {
        if (outcome.isRetriable()) return 200;
        if (isClassic && (outcome.error() == Errors.UNKNOWN_MEMBER_ID || outcome.error() == Errors.GROUP_ID_NOT_FOUND))
            memberId = "";
        epoch = 0;
        assign(List.of());
        return 10;
    }

    private void assign(List<Integer> next) {
        if (!next.equals(assigned))
            client.kafka.simulation().trace(() -> "%s is assigned %s".formatted(spec.group(), next));
        assigned = next;
        positions.keySet().retainAll(next);
    }
}
