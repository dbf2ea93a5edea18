package io.millrace.replica;

import io.millrace.log.EpochEnd;
import io.millrace.log.read.LogSlice;
import io.millrace.log.read.TimeLookup;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.read.ReadResult;
import io.millrace.replica.read.TimeResult;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads the records that partitions have in the object store. Belongs to one event loop.
public interface RemoteReader {

    /// In place of a timestamp: search for the greatest.
    long MAX_TIMESTAMP = TimeLookup.MAX_TIMESTAMP;

    /// @param offsets         from the first that is wanted to the end of what the reader may see
    /// @param atLeastOneBatch return the first batch even if it is larger than `maxBytes`
    /// @param isReadCommitted whether the aborted transactions are needed
    record Request(OffsetRange offsets, int maxBytes, boolean atLeastOneBatch, boolean isReadCommitted) {}

    /// The result of [#read].
    sealed interface Result {

        /// @param slice null if the next batch does not fit, or may not be seen; the receiver must release it
        record Batches(@Nullable LogSlice slice) implements Result {}

        /// The store has no batch from there on.
        record End() implements Result {}

        /// The records were corrupt before they could be uploaded.
        record Lost() implements Result {}

        record Missing(ReadResult.Download download) implements Result {}
    }

    /// Reads batches as `LogReader.read` does. Does not block.
    Result read(Partition partition, Request request);

    /// The first record within `offsets` whose timestamp is `timestampMs` or later, or the first with the
    /// [#MAX_TIMESTAMP]. Completes within seconds.
    Promise<TimeResult> findByTime(Partition partition, long timestampMs, OffsetRange offsets);

    /// Where a leader epoch ends, if a later epoch begins in the store. Completes within seconds; empty if the
    /// store does not respond in time.
    Promise<Optional<EpochEnd>> findEndOfEpoch(Partition partition, int epoch);

    /// Whether the store may lack records that count as uploaded, so that their segments must stay.
    default boolean mayLackRecords(PartitionId partition) {
        return false;
    }

    /// Whether the store is meant to keep a history of backups, also while it is down.
    default boolean keepsHistory() {
        return false;
    }

    /// Whether uploads work, or are about to: a node pauses them while it checks or compares the store.
    default boolean expectsUploads() {
        return false;
    }

    /// Whether the store belongs to another cluster, so that nothing is uploaded.
    boolean isReadOnly();
}
