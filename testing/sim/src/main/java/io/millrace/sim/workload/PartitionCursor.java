package io.millrace.sim.workload;

import io.millrace.checker.RecordId;
import io.millrace.model.Promise;
import io.millrace.sim.InvariantViolation;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Fetches one partition from a given offset on, as a Kafka consumer does. Runs on the client's event loop.
public final class PartitionCursor {

    private static final int FETCH = 18;
    private static final int LIST_OFFSETS = 10;
    private static final int EARLIEST = -2;
    private static final int MAX_WAIT_MS = 40;
    private static final int RESPONSE_TIMEOUT_MS = 2_000;
    private static final int MAX_FETCH_BYTES = 4_000;

    private static final Set<Errors> RETRIABLE = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.OFFSET_NOT_AVAILABLE,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.FENCED_LEADER_EPOCH,
            Errors.UNKNOWN_LEADER_EPOCH);

    /// Top-level errors of a fetch without a session.
    private static final RetriableErrors FETCH_ERRORS = RetriableErrors.of();

    /// A record that was read.
    public record Entry(long offset, long recordId) {}

    /// The result of one fetch.
    ///
    /// @param requestNs     when the request was sent
    /// @param highWatermark the high watermark; -1 when the response is not from the partition's leader
    public record FetchedRecords(long requestNs, long highWatermark, List<Entry> entries) {

        FetchedRecords withoutHighWatermark() {
            return new FetchedRecords(requestNs, -1, entries);
        }
    }

    private final SimKafkaClient client;
    private final TopicHistory history;
    private final int partition;
    private final boolean sendsEpoch;
    private String rack;
    private final Map<Integer, InetSocketAddress> leadersByEpoch = new HashMap<>();
    private boolean isLeaderInDoubt;
    private long nextOffset;

    /// The leader epoch of the record before `nextOffset`; -1 when it was not read.
    private int lastRecordEpoch = -1;

    /// The last leader epoch whose leader was confirmed to have that record.
    private int confirmedEpoch = -1;

    /// The preferred read replica that the leader has named; null when the consumer reads from the leader.
    private @Nullable InetSocketAddress preferredReplica;

    /// @param nextOffset the offset to start at
    /// @param sendsEpoch whether to send the current leader epoch, as newer clients do, so that a node that
    ///                   does not lead in that epoch returns an error
    public PartitionCursor(
            SimKafkaClient client, TopicHistory history, int partition, long nextOffset, boolean sendsEpoch) {
        this.client = client;
        this.history = history;
        this.partition = partition;
        this.nextOffset = nextOffset;
        this.sendsEpoch = sendsEpoch;
        this.rack = client.rack();
    }

    /// Reads only from the leader, which knows the high watermark.
    PartitionCursor fromLeader() {
        rack = "";
        return this;
    }

    /// Whether the last poll went to a second leader of the same epoch. Without a quorum, a follower serves
    /// readers in place of its leader; when the quorum is back it reports its own, older high watermark.
    boolean isLeaderInDoubt() {
        return isLeaderInDoubt;
    }

    /// The offset to fetch next.
    public long nextOffset() {
        return nextOffset;
    }

    /// Fetches the next records. Empty when there was no usable response; try again later.
    public Promise<Optional<FetchedRecords>> poll() {
        return client.metadata().topic(history.topic()).flatMap(topic -> {
            if (topic.id().equals(history.id())) return poll(topic);
            // a node that leads another topic of this name may be a follower for this one, and know only an
            // older high watermark
            client.metadata().invalidate(history.topic());
            return poll(topic).map(fetched -> fetched.map(FetchedRecords::withoutHighWatermark));
        });
    }

    private Promise<Optional<FetchedRecords>> poll(ClientMetadata.Topic topic) {
        var leader = topic.leaderAddress(partition);
        if (leader == null) return Promise.completed(onNoResult());
        int epoch = topic.leaderEpoch(partition);
        isLeaderInDoubt = !leadersByEpoch.computeIfAbsent(epoch, _ -> leader).equals(leader);
        if (!sendsEpoch || lastRecordEpoch < 0 || epoch == confirmedEpoch) return read(leader, sendsEpoch ? epoch : -1);
        // ignore metadata from a node that does not know the latest leader yet
        if (epoch < lastRecordEpoch) return Promise.completed(onNoResult());
        return new LeaderEpochCheck(client, history, partition, lastRecordEpoch, nextOffset)
                .send(leader, epoch)
                .map(isValid -> {
                    if (!isValid) return onNoResult();
                    confirmedEpoch = epoch;
                    return Optional.empty();
                });
    }

    private Promise<Optional<FetchedRecords>> read(InetSocketAddress leader, int epoch) {
        long requestNs = client.nowNs();
        var node = preferredReplica == null ? leader : preferredReplica;
        return client.<FetchResponseData>send(node, request(epoch), FETCH, RESPONSE_TIMEOUT_MS)
                .flatMap(result -> result.filter(response ->
                                !FETCH_ERRORS.mustRetry(Errors.forCode(response.errorCode()), "a Fetch request"))
                        .map(response -> parse(
                                node,
                                requestNs,
                                response.responses().getFirst().partitions().getFirst()))
                        .orElseGet(() -> Promise.completed(onNoResult())));
    }

    /// Forgets the leader, which may have changed.
    private Optional<FetchedRecords> onNoResult() {
        preferredReplica = null;
        client.metadata().invalidate(history.topic());
        return Optional.empty();
    }

    private FetchRequestData request(int leaderEpoch) {
        var requested = new FetchPartition()
                .setPartition(partition)
                .setCurrentLeaderEpoch(leaderEpoch)
                .setFetchOffset(nextOffset)
                .setLastFetchedEpoch(-1)
                .setPartitionMaxBytes(MAX_FETCH_BYTES);
        return new FetchRequestData()
                .setMaxWaitMs(MAX_WAIT_MS)
                .setMinBytes(1)
                .setIsolationLevel((byte) (history.hasTransactions() ? 1 : 0))
                .setMaxBytes(MAX_FETCH_BYTES)
                .setRackId(rack)
                .setSessionId(0)
                .setSessionEpoch(-1)
                .setTopics(List.of(new FetchTopic().setTopicId(history.id()).setPartitions(List.of(requested))));
    }

    private Promise<Optional<FetchedRecords>> parse(InetSocketAddress node, long requestNs, PartitionData response) {
        var code = Errors.forCode(response.errorCode());
        boolean isFollower = node.equals(preferredReplica);
        if (RETRIABLE.contains(code) || (isFollower && code == Errors.OFFSET_OUT_OF_RANGE))
            return Promise.completed(onNoResult());
        if (code == Errors.OFFSET_OUT_OF_RANGE
                && history.retentionModel().mayStartAfter(partition, nextOffset, client.nowNs()))
            return seekToStart(node);
        if (code != Errors.NONE)
            throw new InvariantViolation(
                    "R6",
                    "a consumer of %s-%d at offset %d got the error %s"
                            .formatted(history.topic(), partition, nextOffset, code));
        var entries = new ArrayList<Entry>();
        if (response.records() instanceof MemoryRecords records)
            addRecords(records, new ReadCommittedFilter(response.abortedTransactions()), entries);
        if (response.preferredReadReplica() >= 0) preferredReplica = client.node(response.preferredReadReplica());
        // a follower learns the high watermark with a delay
        return Promise.completed(
                Optional.of(new FetchedRecords(requestNs, isFollower ? -1 : response.highWatermark(), entries)));
    }

    /// Moves to the log start offset.
    private Promise<Optional<FetchedRecords>> seekToStart(InetSocketAddress leader) {
        var part = new ListOffsetsPartition().setPartitionIndex(partition).setTimestamp(EARLIEST);
        var topic = new ListOffsetsTopic().setName(history.topic()).setPartitions(List.of(part));
        var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic));
        return client.<ListOffsetsResponseData>send(leader, request, LIST_OFFSETS, RESPONSE_TIMEOUT_MS)
                .map(result -> {
                    result.map(response ->
                                    response.topics().getFirst().partitions().getFirst())
                            .filter(response -> response.errorCode() == Errors.NONE.code())
                            .ifPresent(response -> nextOffset = Math.max(nextOffset, response.offset()));
                    return onNoResult();
                });
    }

    private void addRecords(MemoryRecords records, ReadCommittedFilter committed, List<Entry> entries) {
        for (var batch : records.batches()) {
            if (committed.isVisible(batch)) batch.forEach(record -> addRecord(record, entries));
            if (batch.nextOffset() <= nextOffset) continue;
            nextOffset = batch.nextOffset();
            lastRecordEpoch = batch.partitionLeaderEpoch();
        }
    }

    private void addRecord(Record record, List<Entry> entries) {
        if (record.offset() >= nextOffset) entries.add(new Entry(record.offset(), recordId(record, partition)));
    }

    public static long recordId(Record record, int partition) {
        var value = new byte[record.value().remaining()];
        record.value().get(value);
        return RecordId.parse(value, partition);
    }
}
