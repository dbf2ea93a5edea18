package io.millrace.sim.workload.expiry;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.RetriableErrors;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.SimProducerId;
import io.millrace.sim.workload.TableWriter;
import io.millrace.sim.workload.TableWriter.Batch;
import io.millrace.sim.workload.TableWriter.Result;
import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.Workload;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/// An idempotent producer of one partition that is sometimes idle until its state has expired there, and sometimes
/// repeats its last batch. Until the state may have expired, a repeated batch is recognised (P2), and the next
/// batch accepted (P3). Afterwards the producer goes on with a new id if it must, as Kafka's clients do.
final class IdleProducerWorkload implements Workload {

    private static final int INIT_PRODUCER_ID = 4;
    private static final int RESPONSE_TIMEOUT_MS = 1_500;
    private static final int IDLE_ONE_IN = 30;
    private static final int REPEAT_ONE_IN = 8;

    private static final RetriableErrors INIT_ERRORS = RetriableErrors.of(
            Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.COORDINATOR_NOT_AVAILABLE, Errors.REQUEST_TIMED_OUT);

    private final SimKafkaClient client;
    private final TableWriter writer;
    private final Timers timers;
    private final int partition;

    /// When the last acknowledged batch was first sent. The producer's state is not older.
    private long activeNs;

    /// Whether the state may have expired on some replica. Compaction may then have removed the last batches, so a
    /// replica that copies the log takes an earlier batch for the last.
    private boolean mayHaveExpired;

    private boolean isFinishing;
    private boolean isFinished;

    IdleProducerWorkload(SimKafkaClient client, TableWriter writer, Timers timers) {
        this.client = client;
        this.writer = writer;
        this.timers = timers;
        this.partition = writer.randomPartition();
    }

    @Override
    public void start() {
        client.loop().execute(this::requestId);
    }

    private void requestId() {
        var request = new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(60_000);
        client.<InitProducerIdResponseData>send(client.randomNode(), request, INIT_PRODUCER_ID, RESPONSE_TIMEOUT_MS)
                .thenAccept(response -> {
                    var code =
                            response.map(all -> Errors.forCode(all.errorCode())).orElse(Errors.REQUEST_TIMED_OUT);
                    if (INIT_ERRORS.mustRetry(code, this)) {
                        client.schedule(100, this::requestId);
                        return;
                    }
                    var granted = response.orElseThrow();
                    activeNs = client.nowNs();
                    mayHaveExpired = false;
                    produce(new SimProducerId(granted.producerId(), granted.producerEpoch()), 0);
                });
    }

    private void produce(SimProducerId identity, int sequence) {
        isFinished = isFinishing;
        if (isFinished) return;
        var batch = writer.newBatch(identity, partition, sequence);
        long sentNs = client.nowNs();
        writer.send(batch).thenAccept(result -> {
            if (!isAccepted(result)) return;
            activeNs = sentNs;
            Runnable next = () -> produce(identity, sequence + batch.recordCount());
            boolean isRepeated = client.random().nextInt(REPEAT_ONE_IN) == 0;
            client.schedule(pauseMs(), isRepeated ? () -> repeat(batch, result.offset(), next) : next);
        });
    }

    private int pauseMs() {
        boolean isIdle = client.random().nextInt(IDLE_ONE_IN) == 0;
        return 1 + client.random().nextInt(isIdle ? Timers.MAX_SHORT_MS + 2_000 : 250);
    }

    private void repeat(Batch batch, long offset, Runnable next) {
        writer.send(batch).thenAccept(result -> {
            if (!isAccepted(result)) return;
            if (result.offset() != offset && !mayHaveExpired)
                throw new InvariantViolation(
                        "P2",
                        "%s repeated the batch at %d, and got offset %d".formatted(this, offset, result.offset()));
            next.run();
        });
    }

    /// If not, the producer starts again.
    private boolean isAccepted(Result result) {
        mayHaveExpired |= Timers.mayHavePassed(timers.producerIdMs(), activeNs, client.nowNs());
        if (result.code() == Errors.NONE) return true;
        if (result.code() != Errors.OUT_OF_ORDER_SEQUENCE_NUMBER || !mayHaveExpired)
            throw new InvariantViolation("P3", "%s got the error %s".formatted(this, result.code()));
        requestId();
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
        return "the idle producer of partition " + partition;
    }
}
