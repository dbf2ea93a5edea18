package io.millrace.replica;

import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Refused;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.config.TopicConfig;
import io.millrace.replica.validation.BatchValidator;
import io.millrace.replica.validation.BatchValidator.Valid;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// A feature that takes part in the appends of one partition, which knows nothing else about it. The methods are
/// in the order in which a batch passes them; by default they change nothing.
///
/// They are called for the batches of all topics, so they must neither allocate nor search where the feature is
/// not in use. An extension belongs to the partition's loop, except for [#withhold]. See [Shards#setExtensions].
public interface PartitionExtension {

    /// Creates the extension for each partition that is opened.
    @FunctionalInterface
    interface Factory {

        /// @param host must not be asked to append yet: the partition is being created
        PartitionExtension create(Host host);
    }

    /// What an extension can ask of its partition, besides the public methods of [Partition].
    interface Host {

        Partition partition();

        /// The shard that owns the partition.
        Shard shard();

        /// The current settings of the topic.
        TopicConfig config();

        /// Why an append would be refused; null when it would be accepted.
        @Nullable
        Refused appendRefusal(short acks);

        /// Appends a valid batch, after its transaction is verified and unless an extension holds it back.
        Promise<AppendResult> appendValid(RecordBatch batch, AppendOptions options, Runnable release);

        /// Whether [#appendInOrder] would append this batch now, and not refuse it or recognize it as a duplicate.
        boolean canAppend(RecordBatch batch, AppendOptions options);

        /// Appends a batch when all batches that have to be appended before it are in the log.
        ///
        /// @param isStored whether its withheld records are stored. Then there is no final error any more: the
        ///                 producer would use the sequence numbers again for other records, which would be
        ///                 taken for the stored records.
        Promise<AppendResult> appendInOrder(
                RecordBatch batch, AppendOptions options, Runnable release, boolean isStored);

        /// `batch` is temporarily refused, so the producer will send it again. If it is the next in sequence,
        /// later batches of the producer must not be appended before it.
        void expectRetry(RecordBatch batch);
    }

    /// The filters that select records while a batch is validated; see [RecordBatch#selections]. Immutable.
    default List<HeaderFilter> filters() {
        return List.of();
    }

    /// The last step of validation: may take records out of the batch, or refuse it. Called on any thread.
    default BatchValidator.Result withhold(Valid valid, TopicConfig config, long nowMs) {
        return valid;
    }

    /// Appends a batch out of which [#withhold] has taken records, with [Host#appendValid].
    ///
    /// @return null if this extension withholds no records
    default @Nullable Promise<AppendResult> appendWithheld(Valid valid, AppendOptions options, Runnable release) {
        return null;
    }

    /// May take over a batch that is ready for the log, to append it later with [Host#appendInOrder].
    ///
    /// @return null if the batch need not wait
    default @Nullable Promise<AppendResult> holdBack(RecordBatch batch, AppendOptions options, Runnable release) {
        return null;
    }

    /// Whether batches of this producer are [held back][#holdBack].
    default boolean isHolding(long producerId) {
        return false;
    }

    /// Whether it has work in progress, so that the partition must not go dormant.
    default boolean isBusy() {
        return false;
    }

    /// Whether a batch only makes records go away. Then no disk quota refuses it, and it may use the reserve of
    /// the disk. Called only for a batch that would be refused otherwise.
    default boolean onlyDeletes(RecordBatch batch, AppendOptions options) {
        return false;
    }

    /// The leader has added a batch to the log.
    ///
    /// @param nowNs on the monotonic clock
    default void onAppend(RecordBatch batch, OffsetRange offsets, long nowNs) {}

    /// The marker of a transaction is in the log.
    ///
    /// @param committed completes with `NONE` when the marker is committed
    /// @return the result for the transaction coordinator
    default Promise<Errors> endTransaction(TransactionEnd end, Promise<Errors> committed) {
        return committed;
    }

    /// Refuses the batches that are held back: the partition is led by another node, or not served here any more.
    default void refuseAll(Refused refusal) {}

    /// The partition is not served here any more.
    default void close() {}
}
