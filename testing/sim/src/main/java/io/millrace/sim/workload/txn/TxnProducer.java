package io.millrace.sim.workload.txn;

import io.millrace.model.Promise;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.workload.CoordinatorLocator;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.SimProducerId;
import io.millrace.sim.workload.txn.TransactionalIdOwner.Grant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A transactional producer that retries its requests to the transaction coordinator as Kafka's producers do.
/// Runs on the client's event loop.
///
/// Current clients get a new producer epoch for each transaction. Legacy clients (before Kafka 4) keep theirs,
/// and add partitions to the transaction before they write.
public final class TxnProducer {

    private static final int INIT_PRODUCER_ID = 5;
    private static final int REQUEST_TIMEOUT_MS = 1_500;
    private static final int MAX_RETRY_DELAY_MS = 100;
    private static final short PRODUCE = 13;
    private static final short LEGACY_PRODUCE = 11;

    /// Nothing was done, and a retry may succeed soon.
    private static final Set<Errors> RETRIABLE = Set.of(
            Errors.CONCURRENT_TRANSACTIONS, Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.UNKNOWN_TOPIC_OR_PARTITION);

    /// Another producer owns the id, or the transaction has timed out.
    private static final Set<Errors> FENCED =
            Set.of(Errors.INVALID_PRODUCER_EPOCH, Errors.PRODUCER_FENCED, Errors.INVALID_PRODUCER_ID_MAPPING);

    /// The final response of a coordinator.
    ///
    /// @param response        null when there was an error
    /// @param requestNs       when the last request was sent
    /// @param mayHaveExecuted whether an earlier attempt had no response, so that it may have been executed
    public record CoordinatorResponse<T>(
            Errors code, @Nullable T response, long requestNs, boolean mayHaveExecuted) {}

    private final SimKafkaClient client;
    private final TransactionalIdOwner idOwner;
    private final CoordinatorLocator coordinator;
    private final int timeoutMs;
    private final boolean isLegacy;
    private SimProducerId identity;
    private Grant grant = TransactionalIdOwner.NONE;
    private boolean isFenced;
    private boolean isStopped;

    /// The next sequence of each partition.
    private Map<Object, Integer> sequences = new HashMap<>();

    /// @param timeoutMs the transaction timeout
    public TxnProducer(SimKafkaClient client, TransactionalIdOwner idOwner, int timeoutMs, boolean isLegacy) {
        this.client = client;
        this.idOwner = idOwner;
        this.coordinator = CoordinatorLocator.forTransactionalId(client, idOwner.id());
        this.timeoutMs = timeoutMs;
        this.isLegacy = isLegacy;
        this.identity = identity(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
    }

    private SimProducerId identity(long id, short epoch) {
        return new SimProducerId(id, epoch, idOwner.id(), isLegacy ? LEGACY_PRODUCE : PRODUCE);
    }

    public SimKafkaClient client() {
        return client;
    }

    public boolean isLegacy() {
        return isLegacy;
    }

    public SimProducerId identity() {
        return identity;
    }

    Map<Object, Integer> sequences() {
        return sequences;
    }

    /// Takes over the transactional id from its previous owner.
    public Promise<Boolean> initialize() {
        setIdentity(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);
        grant = TransactionalIdOwner.NONE;
        isFenced = false;
        return renewEpoch();
    }

    /// Requests a new producer epoch. Completes with false when the producer is fenced.
    Promise<Boolean> renewEpoch() {
        var request = new InitProducerIdRequestData()
                .setTransactionalId(idOwner.id())
                .setTransactionTimeoutMs(timeoutMs)
                .setProducerId(identity.producerId())
                .setProducerEpoch(identity.epoch());
        int requestNumber = idOwner.onRequest();
        return sendToCoordinator(request, INIT_PRODUCER_ID, InitProducerIdResponseData::errorCode)
                .map(response -> {
                    if (!response.mayHaveExecuted()) idOwner.onResponse(requestNumber);
                    var data = response.response();
                    if (checkFenced(response.code(), "InitProducerId") || data == null) return false;
                    setIdentity(data.producerId(), data.producerEpoch());
                    grant = idOwner.onGranted(requestNumber, response.requestNs(), client.nowNs());
                    client.simulation()
                            .trace(() -> "transactional id %s is owned by %s".formatted(idOwner.id(), identity));
                    return true;
                });
    }

    /// Adopts a producer id and epoch. Sequences start again if they are new.
    public void setIdentity(long id, short epoch) {
        var next = identity(id, epoch);
        if (next.equals(identity)) return;
        identity = next;
        sequences = new HashMap<>();
    }

    /// Whether the producer was fenced.
    boolean isFenced() {
        return isFenced;
    }

    /// The producer wants to commit a transaction that the coordinator has aborted: it timed out, or another
    /// producer is taking over. For Kafka's clients this error is as fatal as being fenced.
    void onTransactionAborted() {
        isFenced = true;
    }

    /// Whether another producer certainly owns the transactional id, so that all requests of this one must
    /// fail.
    public boolean hasOtherOwner() {
        return idOwner.isReplaced(grant);
    }

    /// Whether this producer certainly still owns the transactional id.
    public boolean isCertainOwner() {
        return idOwner.isCertainOwner(grant);
    }

    /// Checks a request that has succeeded.
    ///
    /// @param wasReplaced the result of [#hasOtherOwner] when the request was sent
    public void onSuccess(boolean wasReplaced, Object what) {
        idOwner.checkSuccess(wasReplaced, what);
    }

    /// Sends a request to the coordinator until it succeeds, or the producer is fenced.
    ///
    /// @param code gets the error code from the response
    public <T extends ApiMessage> Promise<CoordinatorResponse<T>> sendToCoordinator(
            ApiMessage request, int version, ToIntFunction<T> code) {
        var response = new Promise<CoordinatorResponse<T>>();
        sendToCoordinator(request, version, code, false, response);
        return response;
    }

    private <T extends ApiMessage> void sendToCoordinator(
            ApiMessage request,
            int version,
            ToIntFunction<T> codeOf,
            boolean mayBeDone,
            Promise<CoordinatorResponse<T>> response) {
        if (isStopped) return;
        long requestNs = client.nowNs();
        boolean isReplaced = hasOtherOwner();
        coordinator.<T>send(request, version, REQUEST_TIMEOUT_MS).thenAccept(result -> {
            if (isStopped) return;
            var code = result.map(all -> Errors.forCode((short) codeOf.applyAsInt(all)))
                    .orElse(Errors.REQUEST_TIMED_OUT);
            boolean isElsewhere = CoordinatorLocator.COORDINATOR_CHANGED.contains(code);
            if (isElsewhere) coordinator.invalidate();
            if (isElsewhere || RETRIABLE.contains(code)) {
                schedule(() -> sendToCoordinator(request, version, codeOf, mayBeDone || isElsewhere, response));
                return;
            }
            if (code == Errors.NONE) onSuccess(isReplaced, ApiKeys.forId(request.apiKey()));
            response.complete(new CoordinatorResponse<>(
                    code, code == Errors.NONE ? result.orElseThrow() : null, requestNs, mayBeDone));
        });
    }

    private void schedule(Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(1 + client.random().nextInt(MAX_RETRY_DELAY_MS)), work);
    }

    /// The process stops: nothing more is sent, and pending responses are ignored.
    void stop() {
        isStopped = true;
    }

    /// Whether the error means that the producer was fenced or its transaction has timed out. Any other error
    /// violates P3.
    public boolean checkFenced(Errors code, Object what) {
        if (FENCED.contains(code)) {
            isFenced = true;
            return true;
        }
        if (code != Errors.NONE)
            throw new InvariantViolation("P3", "%s got the error %s: %s".formatted(idOwner.id(), code, what));
        return false;
    }
}
