package io.millrace.coordinator.txn;

import io.millrace.coordinator.txn.TxnCommand.AddPartitions;
import io.millrace.coordinator.txn.TxnCommand.Describe;
import io.millrace.coordinator.txn.TxnCommand.EndTxn;
import io.millrace.coordinator.txn.TxnCommand.EndTxnTimeout;
import io.millrace.coordinator.txn.TxnCommand.ExpireTransactionalIds;
import io.millrace.coordinator.txn.TxnCommand.InitProducerId;
import io.millrace.coordinator.txn.TxnCommand.ListAll;
import io.millrace.coordinator.txn.TxnCommand.Loaded;
import io.millrace.coordinator.txn.TxnCommand.MarkersWritten;
import io.millrace.coordinator.txn.TxnCommand.RecordCompletion;
import io.millrace.coordinator.txn.TxnCommand.TransactionTimeout;
import io.millrace.coordinator.txn.TxnCommand.VerifyPartitions;
import io.millrace.coordinator.txn.TxnRecord.EndTxnAnswered;
import io.millrace.coordinator.txn.TxnRecord.EndTxnWaiting;
import io.millrace.coordinator.txn.TxnRecord.TransactionChanged;
import io.millrace.coordinator.txn.TxnRecord.TransactionCompleted;
import io.millrace.coordinator.txn.TxnRecord.TransactionalIdExpired;
import io.millrace.coordinator.txn.TxnResponse.Described;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.statemachine.Decision;
import io.millrace.model.statemachine.StateMachine;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The transaction coordinator of one shard (one partition of `__transaction_state`).
///
/// A transaction is open, then prepared, then complete when all its partitions have their markers. Its outcome is
/// final with the record that prepares it. Until it is complete, a timer or a task moves it on
/// ([TxnDecisions]), also after a coordinator failover.
///
/// When the budget for the heap is used up, new ids are refused. Idle ids are not evicted, because that would be
/// fatal for their producers.
public final class TxnStateMachine implements StateMachine<TxnCommand, TxnRecord, TxnResponse> {

    /// Ids are stored with a length of at most 32,767 bytes, and a char takes at most 3 bytes in UTF-8.
    private static final int MAX_ID_CHARS = 32_767 / 3;

    /// The heap of an id without its name and partitions.
    private static final int ID_BYTES = 240;

    private static final long PARTITION_BYTES = 120;

    private final TxnCoordinatorConfig config;
    private final MemoryAccount shared;
    private final long maxBytes;
    private final LongSupplier firstProducerId;
    private final Map<String, TransactionMetadata> transactions = new LinkedHashMap<>();

    /// Tokens of EndTxn requests that wait for markers, by transactional id.
    private final Map<String, Long> pendingEndTxn = new HashMap<>();

    /// Written on the loop of the shard, and read by the threads that collect metrics.
    private volatile long usedBytes;

    /// Without a budget for the heap.
    public TxnStateMachine(TxnCoordinatorConfig config) {
        this(config, Long.MAX_VALUE, MemoryAccount.UNLIMITED, () -> 0);
    }

    /// @param heapBytes this shard's part of the heap, from which its budget follows
    /// @param firstProducerId the first that the cluster has issued since its last full outage
    public TxnStateMachine(
            TxnCoordinatorConfig config, long heapBytes, MemoryAccount shared, LongSupplier firstProducerId) {
        this.shared = shared;
        this.firstProducerId = firstProducerId;
        this.config = config;
        this.maxBytes = ClientState.TRANSACTIONAL_IDS.budgetBytes(heapBytes);
    }

    @Override
    public Decision<TxnCommand, TxnRecord, TxnResponse> decide(TxnCommand command, long nowMs) {
        return switch (command) {
            case InitProducerId init -> initProducerId(init, nowMs);
            case AddPartitions add ->
                withTransaction(
                        add.token(),
                        add.id(),
                        add.producer(),
                        current -> AddPartitionsRules.decide(current, add, nowMs));
            case VerifyPartitions verify ->
                withTransaction(
                        verify.token(),
                        verify.id(),
                        verify.producer(),
                        current -> AddPartitionsRules.decide(current, verify));
            case EndTxn end ->
                withTransaction(
                        end.token(), end.id(), end.producer(), current -> EndTxnRules.decide(current, end, nowMs));
            case Describe(long token, var id) -> describe(token, id, nowMs);
            case ListAll list -> ListTransactionsRules.decide(transactions.values(), list, nowMs);
            case Loaded _ -> TxnLoadRules.decide(transactions.values(), nowMs, config);
            case TransactionTimeout txnTimeout ->
                ifExists(txnTimeout.id(), current -> EndTxnRules.decide(current, txnTimeout, nowMs));
            case EndTxnTimeout endTimeout ->
                ifExists(endTimeout.id(), current -> EndTxnRules.decide(current, pendingEndTxn(current), endTimeout));
            case MarkersWritten written ->
                ifExists(written.id(), current -> EndTxnRules.decide(current, pendingEndTxn(current), written, nowMs));
            case RecordCompletion completion ->
                ifExists(completion.id(), current -> EndTxnRules.decide(current, completion));
            case ExpireTransactionalIds expire ->
                TransactionalIdExpirationRules.decide(transactions, expire, nowMs, config);
        };
    }

    @Override
    public void apply(TxnRecord record) {
        switch (record) {
            case TransactionChanged(var transaction) -> replace(transaction.id(), transaction);
            case TransactionCompleted(var transaction) -> replace(transaction.id(), transaction);
            case TransactionalIdExpired(var id) -> replace(id, null);
            case EndTxnWaiting(var id, long token) -> pendingEndTxn.put(id, token);
            case EndTxnAnswered(var id) -> pendingEndTxn.remove(id);
        }
    }

    private void replace(String id, @Nullable TransactionMetadata after) {
        var before = after == null ? transactions.remove(id) : transactions.put(id, after);
        long otherBytes = usedBytes - heapBytes(before);
        usedBytes = otherBytes + heapBytes(after);
    }

    private static long heapBytes(@Nullable TransactionMetadata transaction) {
        if (transaction == null) return 0;
        return ID_BYTES
                + (long) Character.BYTES * transaction.id().length()
                + transaction.partitions().size() * PARTITION_BYTES;
    }

    /// From 100 on, new ids are refused. Any thread.
    public long usedPercent() {
        return shared.usedPercent(ClientState.TRANSACTIONAL_IDS, usedBytes * 100 / maxBytes);
    }

    /// The heap of the state. Any thread.
    public long usedBytes() {
        return usedBytes;
    }

    /// The number of transactional ids.
    public int size() {
        return transactions.size();
    }

    private @Nullable Long pendingEndTxn(TransactionMetadata current) {
        return pendingEndTxn.get(current.id());
    }

    private Decision<TxnCommand, TxnRecord, TxnResponse> initProducerId(InitProducerId init, long nowMs) {
        if (init.id().isEmpty() || init.id().length() > MAX_ID_CHARS) {
            return TxnDecisions.refuse(init.token(), Errors.INVALID_REQUEST);
        }
        if (init.timeoutMs() < 1 || init.timeoutMs() > config.maxTimeoutMs()) {
            return TxnDecisions.refuse(init.token(), Errors.INVALID_TRANSACTION_TIMEOUT);
        }
        var current = transactions.get(init.id());
        if (current != null) return InitProducerIdRules.decide(current, init, firstProducerId.getAsLong(), nowMs);
        if (transactions.size() >= config.maxIds() || usedPercent() >= 100)
            return TxnDecisions.refuse(init.token(), Errors.POLICY_VIOLATION);
        return InitProducerIdRules.decideNew(init, config.firstEpoch(), nowMs);
    }

    private Decision<TxnCommand, TxnRecord, TxnResponse> describe(long token, String id, long nowMs) {
        if (id.isEmpty()) return TxnDecisions.refuse(token, Errors.INVALID_REQUEST);
        var current = transactions.get(id);
        if (current == null) return TxnDecisions.refuse(token, Errors.TRANSACTIONAL_ID_NOT_FOUND);
        return TxnDecisions.reply(token, new Described(current, nowMs));
    }

    /// Applies `rule` to a request that needs a known transactional id.
    private Decision<TxnCommand, TxnRecord, TxnResponse> withTransaction(
            long token,
            String id,
            ProducerIdAndEpoch producer,
            Function<TransactionMetadata, Decision<TxnCommand, TxnRecord, TxnResponse>> rule) {
        if (id.isEmpty()) return TxnDecisions.refuse(token, Errors.INVALID_REQUEST);
        var current = transactions.get(id);
        if (current == null) return TxnDecisions.refuse(token, Errors.INVALID_PRODUCER_ID_MAPPING);
        return current.identity().hasReplaced(producer, firstProducerId.getAsLong())
                ? TxnDecisions.refuse(current, token, Errors.PRODUCER_FENCED)
                : rule.apply(current);
    }

    /// Applies `rule` to a timer or task result; ignored if the id has been deleted.
    private Decision<TxnCommand, TxnRecord, TxnResponse> ifExists(
            String id, Function<TransactionMetadata, Decision<TxnCommand, TxnRecord, TxnResponse>> rule) {
        var current = transactions.get(id);
        return current == null ? Decision.empty() : rule.apply(current);
    }
}
