package io.millrace.sim.workload.expiry;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TableWriter;
import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.txn.TransactionalIdOwner;
import io.millrace.sim.workload.txn.TxnProducer;
import java.util.Set;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/// A transactional producer that commits, aborts, or lets a transaction time out, and is sometimes idle until its
/// transactional id has expired. The id must not expire early (P3), and the producer can always start again.
final class IdleTransactionsWorkload implements Workload {

    private static final int END_TXN = 5;
    private static final int TRANSACTION_TIMEOUT_MS = 4_000;
    private static final int IDLE_ONE_IN = 20;

    /// The transaction has timed out, or its id has expired.
    private static final Set<Errors> OVER = Set.of(
            Errors.INVALID_PRODUCER_EPOCH,
            Errors.PRODUCER_FENCED,
            Errors.INVALID_PRODUCER_ID_MAPPING,
            Errors.INVALID_TXN_STATE,
            Errors.TRANSACTION_ABORTABLE);

    private final SimKafkaClient client;
    private final TableWriter writer;
    private final Timers timers;
    private final String id;
    private final TxnProducer producer;

    /// When the last request began that has certainly used the transactional id.
    private long usedNs;

    /// Whether a request without a response may have initialised the id again, or may still do so.
    private boolean mayBeReplaced;

    private boolean isFinishing;
    private boolean isFinished;

    IdleTransactionsWorkload(SimKafkaClient client, TableWriter writer, Timers timers, String id) {
        this.client = client;
        this.writer = writer;
        this.timers = timers;
        this.id = id;
        this.producer = new TxnProducer(client, new TransactionalIdOwner(id), TRANSACTION_TIMEOUT_MS, false);
    }

    @Override
    public void start() {
        client.loop().execute(this::initialize);
    }

    private void initialize() {
        usedNs = client.nowNs();
        producer.initialize().thenAccept(isOwner -> {
            mayBeReplaced = !producer.isCertainOwner();
            if (isOwner) begin();
            else client.schedule(100, this::initialize);
        });
    }

    private void begin() {
        isFinished = isFinishing;
        if (isFinished) return;
        write(writer.randomPartition(), 0, 1 + client.random().nextInt(3));
    }

    private void write(int partition, int sequence, int batchesLeft) {
        if (batchesLeft == 0) {
            end(client.random().nextInt(3) > 0);
            return;
        }
        var batch = writer.newBatch(producer.identity(), partition, sequence);
        long sentNs = client.nowNs();
        writer.send(batch).thenAccept(result -> {
            if (!goesOn(result.code())) return;
            if (sequence == 0) usedNs = sentNs;
            client.schedule(pauseMs(), () -> write(partition, sequence + batch.recordCount(), batchesLeft - 1));
        });
    }

    private void end(boolean commit) {
        var request = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.identity().producerId())
                .setProducerEpoch(producer.identity().epoch())
                .setCommitted(commit);
        producer.sendToCoordinator(request, END_TXN, EndTxnResponseData::errorCode)
                .thenAccept(response -> {
                    var ended = response.response();
                    if (!goesOn(response.code()) || ended == null) return;
                    producer.setIdentity(ended.producerId(), ended.producerEpoch());
                    client.schedule(pauseMs(), this::begin);
                });
    }

    private int pauseMs() {
        boolean isIdle = client.random().nextInt(IDLE_ONE_IN) == 0;
        return 1 + client.random().nextInt(isIdle ? Timers.MAX_SHORT_MS + 2_000 : 200);
    }

    /// If not, the producer starts again.
    private boolean goesOn(Errors code) {
        if (code == Errors.NONE) return true;
        long shortestMs = Math.min(timers.transactionalIdMs(), TRANSACTION_TIMEOUT_MS);
        boolean isExplained = mayBeReplaced || Timers.mayHavePassed(shortestMs, usedNs, client.nowNs());
        // as in Kafka, a partition that has forgotten the aborted transaction expects the next to begin at 0
        boolean isForgotten = code == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
                && Timers.mayHavePassed(timers.producerIdMs(), usedNs, client.nowNs());
        if (!(OVER.contains(code) || isForgotten) || !isExplained)
            throw new InvariantViolation("P3", "%s got the error %s".formatted(this, code));
        initialize();
        return false;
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
        return "the idle transactional producer " + producer.identity();
    }
}
