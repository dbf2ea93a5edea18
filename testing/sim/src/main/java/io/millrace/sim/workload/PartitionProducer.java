package io.millrace.sim.workload;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/// Sends the batches of an idempotent producer to one partition. Up to five are in flight, and unacknowledged
/// ones are resent in order until they succeed. Runs on the client's event loop.
public final class PartitionProducer {

    /// A broker remembers only the last five batches, so no more may be in flight after an unacknowledged one.
    private static final int MAX_IN_FLIGHT = 5;

    private static final int RESPONSE_TIMEOUT_MS = 1_500;

    /// The batch was not appended, or the outcome is unknown: it is resent.
    private static final Set<Errors> RETRIABLE = Set.of(
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.LEADER_NOT_AVAILABLE,
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            Errors.REQUEST_TIMED_OUT,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.FENCED_LEADER_EPOCH);

    /// Receives the outcome of the batches.
    public interface Callback {

        /// The batch was acknowledged.
        void onAcknowledged(int partition, List<Long> recordIds, long baseOffset);

        /// The broker returned an error that is not in [PartitionProducer#RETRIABLE].
        ///
        /// @param what the batch and the error, for messages
        /// @return whether to resend the batch
        boolean onError(Errors code, String what);
    }

    /// A batch that is not acknowledged yet.
    private static final class Batch {
        private final int number;
        private final byte[] bytes;
        private final List<Long> recordIds;
        private boolean isInFlight;

        private boolean wasSent;

        /// Whether an earlier batch was resent since this one was last sent. A new leader may acknowledge that
        /// retry before the old leader's response to this batch arrives.
        private boolean isAheadOfRetry;

        /// @param number counts the batches of this partition, from 0
        Batch(int number, ByteBuffer bytes, List<Long> recordIds) {
            this.number = number;
            this.bytes = new byte[bytes.remaining()];
            bytes.get(this.bytes);
            this.recordIds = recordIds;
        }
    }

    private final SimKafkaClient client;
    private final RecordWriter writer;
    private final TopicHistory history;
    private final int partition;
    private final SimProducerId identity;
    private final Callback callback;
    private final List<Batch> unacknowledged = new ArrayList<>();
    private int nextSequence;
    private int batchCount;
    private int timeoutMs = RESPONSE_TIMEOUT_MS;
    private boolean isWaiting;
    private boolean isClosed;
    private String lastResponse = "nothing";

    /// @param sequence the sequence of the first record
    public PartitionProducer(
            SimKafkaClient client,
            RecordWriter writer,
            int partition,
            SimProducerId identity,
            int sequence,
            Callback callback) {
        this.client = client;
        this.writer = writer;
        this.history = writer.history();
        this.partition = partition;
        this.identity = identity;
        this.nextSequence = sequence;
        this.callback = callback;
    }

    /// Creates a batch of new records, and sends it as soon as the limit of batches in flight allows.
    ///
    /// @return the ids of the records
    public List<Long> send(int records) {
        var batch = identity.newBatch(nextSequence);
        var recordIds = writer.addRecords(records, batch, partition, client.wallMs());
        nextSequence += records;
        unacknowledged.add(new Batch(batchCount++, batch.build(), recordIds));
        sendWaiting();
        return recordIds;
    }

    /// The number of unacknowledged batches.
    int unacknowledged() {
        return unacknowledged.size();
    }

    void setTimeoutMs(int timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    public int nextSequence() {
        return nextSequence;
    }

    /// Stops sending, and ignores pending responses.
    public void stop() {
        isClosed = true;
    }

    private boolean isStopped() {
        return isClosed || history.isClosed();
    }

    private void sendWaiting() {
        if (isWaiting || isStopped() || unacknowledged.stream().allMatch(batch -> batch.isInFlight)) return;
        client.metadata().topic(history.topic()).thenAccept(topic -> {
            if (isClosed) return;
            var leader = topic.leaderAddress(partition);
            if (leader == null) {
                retryLater();
                return;
            }
            boolean isEarlierUnanswered = false;
            for (var batch : List.copyOf(unacknowledged)) {
                if (batch.number >= unacknowledged.getFirst().number + MAX_IN_FLIGHT) break;
                isEarlierUnanswered |= batch.isInFlight;
                if (batch.isInFlight) continue;
                // as in Kafka's clients, a new batch may overtake earlier batches, and a retry may not
                if (isEarlierUnanswered && batch.wasSent) break;
                batch.wasSent = true;
                batch.isInFlight = true;
                batch.isAheadOfRetry = false;
                for (var other : unacknowledged) other.isAheadOfRetry |= other.number > batch.number;
                client.<ProduceResponseData>send(leader, request(batch), identity.produceVersion(), timeoutMs)
                        .thenAccept(result -> onResponse(
                                batch,
                                result.map(response ->
                                                response.responses().iterator().next())
                                        .map(response ->
                                                response.partitionResponses().getFirst())
                                        .orElse(null)));
            }
        });
    }

    private ProduceRequestData request(Batch batch) {
        var data = new TopicProduceData().setName(history.topic()).setTopicId(history.id());
        data.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(batch.bytes.clone()))));
        var request = new ProduceRequestData()
                .setTransactionalId(identity.transactionalId())
                .setAcks((short) -1)
                .setTimeoutMs(timeoutMs);
        request.topicData().add(data);
        return request;
    }

    private void onResponse(Batch batch, ProduceResponseData.@Nullable PartitionProduceResponse response) {
        if (isClosed) return;
        batch.isInFlight = false;
        var code = response == null ? Errors.REQUEST_TIMED_OUT : Errors.forCode(response.errorCode());
        lastResponse =
                "%s for batch %d: %s".formatted(code, batch.number, response == null ? "" : response.errorMessage());
        if (response != null && code == Errors.NONE) {
            if (unacknowledged.remove(batch))
                callback.onAcknowledged(partition, batch.recordIds, response.baseOffset());
            sendWaiting();
            return;
        }
        // a batch is out of order when an earlier one must still be resent, or was resent after it
        boolean isEarly = code == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
                && (unacknowledged.getFirst() != batch || batch.isAheadOfRetry);
        boolean mustRetry = isEarly
                || RETRIABLE.contains(code)
                || callback.onError(code, "%s; response %s".formatted(this, lastResponse));
        if (mustRetry) retryLater();
    }

    /// Refreshes the metadata and resends after a delay, because the leader may have changed.
    private void retryLater() {
        client.metadata().invalidate(history.topic());
        if (isWaiting) return;
        isWaiting = true;
        client.loop()
                .schedule(TimeUnit.MILLISECONDS.toNanos(10 + client.random().nextInt(60)), () -> {
                    isWaiting = false;
                    sendWaiting();
                });
    }

    @Override
    public String toString() {
        return "%s-%d: %d unacknowledged batches, last response %s"
                .formatted(history.topic(), partition, unacknowledged.size(), lastResponse);
    }
}
