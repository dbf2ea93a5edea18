package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;
import java.util.List;

/// Gives records of consecutive batches of the log to a member.
public interface BatchSelection {

    /// Where to read the log; [InFlightRecords#NONE] if there is nothing for the member.
    long firstOffset();

    /// Gives the member what it should get of the next batch. Returns whether that is any record.
    boolean add(OffsetRange batch);

    /// The same for a batch that has only these records. There is no record between them.
    boolean addParts(List<OffsetRange> records);

    /// The next batch has no records for consumers: a transaction marker, or an aborted transaction.
    void skip(OffsetRange batch);

    /// Whether the member gets nothing from further batches.
    boolean isFull();

    /// The number of records that the member has got.
    int count();

    /// The records that the member has got, in order.
    List<AcquiredRecords> acquired();
}
