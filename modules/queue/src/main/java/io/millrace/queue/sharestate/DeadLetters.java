package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;

/// Writes the records that a share group could not process to its dead-letter topic (KIP-1191).
public interface DeadLetters {

    /// Consecutive records that are not delivered any more.
    ///
    /// @param offsets       of the partition; offsets without a record are skipped
    /// @param deliveryCount how often each of them was delivered
    /// @param reason        why they are not delivered any more, for people
    record DeadRecords(OffsetRange offsets, int deliveryCount, String reason) {}

    /// Copies records to the dead-letter topic of their group.
    ///
    /// `NONE` when they are committed there, or if the group has no dead-letter topic: now they can be archived.
    /// After an error, call again later, with the records that are not archived yet. Then a record may be in the
    /// dead-letter topic twice, but none is lost.
    ///
    /// @param owner      the shard of the partition, which this node leads; the promise completes on its loop
    /// @param partition  contains the records
    /// @param records    in order, without overlap
    /// @param onProgress gets an offset when the records before it are committed there, and others are not yet:
    ///                   those before it can be archived. Called on the loop of `owner`
    Promise<Errors> write(Shard owner, SharePartition partition, List<DeadRecords> records, LongConsumer onProgress);
}
