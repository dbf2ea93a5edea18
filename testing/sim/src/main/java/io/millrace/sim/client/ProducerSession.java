package io.millrace.sim.client;

import io.millrace.model.Promise;
import io.millrace.sim.client.RequestRouter.AnyNode;
import io.millrace.sim.client.RequestRouter.Coordinator;
import io.millrace.sim.client.RequestRouter.Target;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/// The id, epoch and sequence numbers of an idempotent or transactional producer. It may send to any cluster.
public final class ProducerSession {

    public final @Nullable String transactionalId;
    private final Map<String, Integer> sequences = new HashMap<>();
    private long id;
    private short epoch;

    public ProducerSession(@Nullable String transactionalId, long id, short epoch) {
        this.transactionalId = transactionalId;
        this.id = id;
        this.epoch = epoch;
    }

    /// @param transactionalId null for a producer that is only idempotent
    public static Promise<Outcome<ProducerSession>> open(
            SiteClient client, @Nullable String transactionalId, int transactionTimeoutMs) {
        var request = new InitProducerIdRequestData()
                .setTransactionalId(transactionalId)
                .setTransactionTimeoutMs(transactionTimeoutMs);
        return client.router
                .send(target(transactionalId), request, 4, InitProducerIdResponseData::errorCode)
                .map(outcome -> outcome.map(response ->
                        new ProducerSession(transactionalId, response.producerId(), response.producerEpoch())));
    }

    public long id() {
        return id;
    }

    /// The next batch for a partition. Sending it twice is a retry.
    public ByteBuffer nextBatch(SiteClient client, String topic, int partition, String... records) {
        return nextBatchAt(client.kafka.wallMs(), client, topic, partition, records);
    }

    /// The same for records that were made earlier.
    public ByteBuffer nextBatchAt(long timestampMs, SiteClient client, String topic, int partition, String... records) {
        int sequence = sequences.merge(topic + "-" + partition, records.length, Integer::sum) - records.length;
        var batch = client.batchAt(timestampMs, records).producer(id, epoch, sequence);
        return (transactionalId == null ? batch : batch.transactional()).build();
    }

    public Promise<Outcome<PartitionProduceResponse>> send(
            SiteClient client, String topic, int partition, String... records) {
        return client.produce(topic, partition, nextBatch(client, topic, partition, records), transactionalId);
    }

    public Promise<Outcome<EndTxnResponseData>> endTransaction(SiteClient client, boolean isCommit) {
        var request = new EndTxnRequestData()
                .setTransactionalId(transactionalId)
                .setProducerId(id)
                .setProducerEpoch(epoch)
                .setCommitted(isCommit);
        var ended = client.router.send(target(transactionalId), request, 5, EndTxnResponseData::errorCode);
        ended.thenAccept(outcome -> {
            if (!outcome.isOk()) return;
            id = outcome.value().producerId();
            epoch = outcome.value().producerEpoch();
            sequences.clear();
        });
        return ended;
    }

    private static Target target(@Nullable String transactionalId) {
        return transactionalId == null ? new AnyNode() : new Coordinator(CoordinatorType.TRANSACTION, transactionalId);
    }

    @Override
    public String toString() {
        return "producer %d, epoch %d".formatted(id, epoch);
    }
}
