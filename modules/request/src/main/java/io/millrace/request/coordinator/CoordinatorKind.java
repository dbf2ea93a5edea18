package io.millrace.request.coordinator;

import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.model.PartitionId;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.LogRecord;
import io.millrace.model.statemachine.StateMachine;
import io.millrace.replica.Shard;
import io.millrace.replica.host.TaskExecutor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Defines one kind of coordinator (groups, transactions or the state of share groups) for [CoordinatorRuntime]:
/// its state machine, its topic, and how its records are encoded in Kafka's format.
///
/// @param <M> state machine
/// @param <C> command
/// @param <R> record
/// @param <A> response
public interface CoordinatorKind<M extends StateMachine<C, R, A>, C, R, A> {

    /// The internal topic that contains the records.
    String topic();

    /// Creates an empty state machine.
    ///
    /// @param heapBytes its part of the heap, from which its budgets follow
    M newStateMachine(long heapBytes, MemoryAccount shared);

    /// A budget of a state machine.
    ///
    /// @param usedPercent may be called on any thread, as may `usedBytes`
    record Budget<M>(ClientState kind, ToLongFunction<M> usedPercent, ToLongFunction<M> usedBytes) {}

    /// The budgets that each state machine has.
    default List<Budget<M>> budgets() {
        return List.of();
    }

    /// Encodes a durable record.
    ///
    /// @param timestampMs the timestamp of the record in the log
    LogRecord encode(R record, long timestampMs);

    /// Decodes a record; empty if it is of a type that this kind of coordinator ignores.
    ///
    /// @throws IllegalArgumentException if the bytes are not a valid record
    Optional<R> decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value);

    /// The same record with other times. In memory, times are those of the coordinator's clock, which ignores
    /// changes of the wall clock; in the log they are those of the wall clock, for users and tools.
    ///
    /// @param convert converts the time at which the record was decided; its other times keep their distance
    default R withTime(R record, LongUnaryOperator convert) {
        return record;
    }

    /// Whether a new leader may find the first of two consecutive records of a decision without the second.
    default boolean areIndependent(R first, R second) {
        return true;
    }

    /// The producer in whose transaction a durable record is written; null for records outside transactions.
    default @Nullable ProducerIdAndEpoch producer(R record) {
        return null;
    }

    /// Converts a record that was read from a transactional batch of this producer.
    default R asTransactional(R record, ProducerIdAndEpoch producer) {
        return record;
    }

    /// The record that tells the state machine that a producer's transaction has ended; empty if this kind of
    /// coordinator writes no transactional records.
    default Optional<R> transactionEnd(long producerId, boolean isCommit) {
        return Optional.empty();
    }

    /// The command that tells the state machine that the log has been replayed.
    ///
    /// @param shard the shard on whose loop the state machine runs
    C loadedCommand(Shard shard);

    /// How long a response waits at most until its records are committed; then the request fails, though it may
    /// still take effect.
    default Duration commitTimeout() {
        return Duration.ofSeconds(5);
    }

    /// A response that only contains an error.
    A errorResponse(Errors code);

    /// The state machine has applied a record. Not called during replay.
    default void onApplied(R record) {}

    /// Creates the executor of the state machine's background tasks.
    ///
    /// @param shard     the shard on whose loop the state machine runs
    /// @param partition contains the records
    /// @param epoch     the leader epoch in which this node is the coordinator
    /// @param isClosed  whether the coordinator has been closed, so that results of tasks are not needed any more
    TaskExecutor<C> taskExecutor(Shard shard, PartitionId partition, int epoch, BooleanSupplier isClosed);
}
