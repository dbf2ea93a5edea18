package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.AcquiredRecords;
import io.millrace.disk.FileSlice;
import io.millrace.wire.ZeroCopyRecords;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// What a member gets from a partition.
public sealed interface AcquireResult {

    /// There is nothing to deliver, until something changes.
    AcquireResult NOTHING = new Nothing(-1);

    /// @param batches with these records and perhaps others that the group may see. [#release] them or send them
    /// @param records those that the member has now
    /// @param count   their number
    record Acquired(BaseRecords batches, List<AcquiredRecords> records, int count) implements AcquireResult {

        public int sizeBytes() {
            return batches.sizeInBytes();
        }

        /// The part of the batches that is in memory and not in a file.
        public int memoryBytes() {
            return batches instanceof MemoryRecords ? sizeBytes() : 0;
        }

        public void release() {
            if (batches instanceof ZeroCopyRecords(int _, FileSlice slice)) slice.release();
        }
    }

    /// @param retryDelayNs try again after this time; -1 if only a change can help
    record Nothing(long retryDelayNs) implements AcquireResult {}

    /// The answer to a probe: there may be records.
    record Available() implements AcquireResult {}

    record Refused(Errors code) implements AcquireResult {}
}
