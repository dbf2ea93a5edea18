package io.millrace.coordinator.delay;

import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// What a partition of `__delayed_records` contains. Each entry begins a batch.
public sealed interface DelayLogEntry {

    /// Delayed records, which follow in the same batch.
    ///
    /// @param target        where they are delivered
    /// @param metadataIndex an index of the cluster metadata at which the topic existed
    /// @param source        the batch of the producer that contained them
    /// @param count         how many there are
    /// @param replaced      the records in this log that they are copies of; empty if they are new
    record Stored(PartitionId target, long metadataIndex, SourceBatch source, int count, List<ReplacedRecord> replaced)
            implements DelayLogEntry {

        public Stored {
            replaced = List.copyOf(replaced);
            if (!replaced.isEmpty() && replaced.size() != count)
                throw new IllegalArgumentException(count + " records replace " + replaced.size());
        }
    }

    /// A batch of a producer, by which it is recognized if it is sent again.
    ///
    /// @param producerId      -1 for none; lower if the batch [is forwarded][#isForwarded]
    /// @param isTransactional whether the records are delivered only if the transaction is committed
    /// @param codec           the compression, numbered as in the header of the batch
    record SourceBatch(long producerId, short epoch, int baseSequence, boolean isTransactional, int codec) {

        /// The source of the cancellations that this batch brings from its own partition to another one.
        /// Sequence numbers belong to a partition, so each pair of partitions has its own producer id.
        /// Releases that do not know these ids take them for no producer.
        public SourceBatch forwarded(int from, PartitionId to) {
            if (producerId < 0) return this;
            var route = ByteBuffer.allocate(3 * Long.BYTES + 2 * Integer.BYTES)
                    .putLong(producerId)
                    .putLong(to.topicId().getMostSignificantBits())
                    .putLong(to.topicId().getLeastSignificantBits())
                    .putInt(from)
                    .putInt(to.index());
            long id = Long.MIN_VALUE | (KeyHash.of(route.flip()).first() >>> 2);
            return new SourceBatch(id, epoch, baseSequence, false, codec);
        }

        boolean isForwarded() {
            return producerId < -1;
        }
    }

    /// A record that was copied to the end of the log.
    ///
    /// @param offset  its offset
    /// @param arrival the offset that it had first, which is its place among the records that are due at the same
    ///                time
    record ReplacedRecord(long offset, long arrival) {}

    /// The transaction of a producer has ended.
    ///
    /// @param firstLaterEpoch records of lower epochs that were stored before belong to it
    /// @param keepsEpoch      whether the producer may go on in the same epoch, because an administrator
    ///                        has aborted the transaction in this partition
    record TransactionEnded(
            PartitionId target, long producerId, int firstLaterEpoch, boolean isCommit, boolean keepsEpoch)
            implements DelayLogEntry {}

    /// These records are not delivered: they were sent again, came too late or were cancelled. Otherwise only an older
    /// part of the log says so, which is deleted before they are, or a cancellation, which is forgotten.
    ///
    /// @param records the records in this log
    record Discarded(PartitionId target, OffsetRange records) implements DelayLogEntry {}

    /// The cancellations before this offset can be forgotten: earlier entries have discarded their records.
    record Swept(long end) implements DelayLogEntry {}

    /// The records of a topic that were stored before this entry are not delivered. From feature level 12 on.
    record Purged(Uuid topicId) implements DelayLogEntry {}

    /// These records are delivered now, as one batch. From here on this log does not deliver them in another way.
    ///
    /// A partition gets its batches in the order of their entries, and at most five at a time. So those before a
    /// [Confirmed] one, and those before the last five, are in their topic, whichever release has written the log.
    ///
    /// @param producerId   the producer of the batch, see [io.millrace.model.record.DelayProducers]
    /// @param baseSequence the sequence number of its first record
    /// @param offsets      the records in this log, in the order of the batch
    record Delivered(PartitionId target, long producerId, int baseSequence, List<Long> offsets)
            implements DelayLogEntry {

        public Delivered {
            offsets = List.copyOf(offsets);
        }
    }

    /// The batches of these [Delivered] entries are committed in their topics.
    ///
    /// @param offsets of the entries
    record Confirmed(List<Long> offsets) implements DelayLogEntry {

        public Confirmed {
            offsets = List.copyOf(offsets);
        }
    }
}
