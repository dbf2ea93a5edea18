package io.millrace.replica.read;

import io.millrace.log.EpochEnd;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.read.ColdLookup;
import io.millrace.log.read.LogSlice;
import io.millrace.model.Promise;
import io.millrace.model.PurgePoint;
import io.millrace.model.SegmentAge;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The result of reading from a partition.
public sealed interface ReadResult {

    /// The read is finished, with records or an error.
    sealed interface Done extends ReadResult {

        /// The bytes of records or of a producer snapshot.
        default int sizeBytes() {
            return 0;
        }
    }

    /// The records from the requested offset up to what the reader may see. Their bytes are in memory.
    ///
    /// @param slice            null when there are no new records; the receiver must release the file slice
    /// @param highWatermark    -1 while it is not known for certain
    /// @param lastStableOffset likewise
    /// @param aborted          the aborted transactions with records in `slice`, for `read_committed` consumers;
    ///                         null for other readers
    /// @param purgePoint       that of the log when the records were read
    /// @param age              that of `slice`, for followers; otherwise null
    record Records(
            @Nullable LogSlice slice,
            long highWatermark,
            long lastStableOffset,
            long logStartOffset,
            @Nullable List<AbortedTransaction> aborted,
            PurgePoint purgePoint,
            @Nullable SegmentAge age)
            implements Done {

        /// The same result without records.
        public Records withoutBytes() {
            return new Records(
                    null,
                    highWatermark,
                    lastStableOffset,
                    logStartOffset,
                    aborted == null ? null : List.of(),
                    purgePoint,
                    null);
        }

        @Override
        public int sizeBytes() {
            return slice == null ? 0 : slice.fileSlice().remainingBytes();
        }
    }

    /// Nothing can be read at the requested offset. For a follower whose offset is out of range, `highWatermark`
    /// holds the leader's log end offset instead, and `logStartOffset` the first offset that it can fetch.
    ///
    /// @param highWatermark    -1 when it is not known
    /// @param logStartOffset   likewise
    /// @param producerSnapshot for a follower whose offset is out of range, the state of the producers at
    ///                         `logStartOffset`; null when it is not known
    record Refused(
            Errors code,
            long highWatermark,
            long logStartOffset,
            @Nullable ByteBuffer producerSnapshot) implements Done {

        public Refused(Errors code, long highWatermark, long logStartOffset) {
            this(code, highWatermark, logStartOffset, null);
        }

        /// The same result with the state of the producers.
        public Refused with(@Nullable ByteBuffer snapshot) {
            return new Refused(code, highWatermark, logStartOffset, snapshot);
        }

        @Override
        public int sizeBytes() {
            return producerSnapshot == null ? 0 : producerSnapshot.remaining();
        }
    }

    /// The follower's log diverges from this one before the requested offset (KIP-595).
    ///
    /// @param commonEnd the largest epoch that both logs may have, and its end offset in this log
    record Diverged(EpochEnd commonEnd, long highWatermark, long logStartOffset) implements Done {}

    /// The records have to be loaded before the same read can return them, from the disk or from the object store.
    /// Readers need not know which: they pass it to `ColdReads`, or release it.
    sealed interface Load extends ReadResult {

        /// How many bytes the read will probably return.
        int expectedBytes();

        /// The reader does not wait for the records.
        default void release() {}
    }

    /// The records are on the disk: run `lookup` on a file thread, and pass it to
    /// `PartitionReader.completeLookup`.
    record Cold(ColdLookup lookup) implements Load {

        @Override
        public int expectedBytes() {
            return lookup.expectedBytes();
        }

        @Override
        public void release() {
            lookup.release();
        }
    }

    /// The records are being downloaded, whether a reader waits for them or not.
    ///
    /// @param outcome completes soon, even if the download does not
    record Download(Promise<LoadOutcome> outcome, int expectedBytes) implements Load {}
}
