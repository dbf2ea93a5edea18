package io.millrace.logdir.commit;

import java.nio.ByteBuffer;

/// An entry of the write-ahead log.
public sealed interface WalEntry {

    WalPartition partition();

    /// Bytes that were appended to a segment. They make everything before `endOffset` durable.
    ///
    /// @param baseOffset    the base offset of the segment
    /// @param positionBytes the position in its file
    record Data(WalPartition partition, long baseOffset, int positionBytes, long endOffset, ByteBuffer bytes)
            implements WalEntry {}

    /// Everything before `endOffset` is durable. Bytes that are in no [Data] entry were synced in their
    /// segments.
    record Synced(WalPartition partition, long endOffset) implements WalEntry {}

    /// The log was truncated to `endOffset`, which is at this position of this segment. Earlier entries do not
    /// count beyond it.
    record Truncated(WalPartition partition, long baseOffset, int positionBytes, long endOffset) implements WalEntry {}

    /// The partition was deleted.
    record Deleted(WalPartition partition) implements WalEntry {}
}
