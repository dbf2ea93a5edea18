package io.millrace.logdir.commit;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the entries of one partition during recovery, and computes which of their bytes still count and up
/// to where the log was durable. Entries are numbered in their order.
public final class WalPartitionState {

    private record NumberedTruncation(long entryNumber, WalEntry.Truncated truncation) {}

    private final List<NumberedTruncation> truncations = new ArrayList<>();
    private long deletedAtEntry = -1;
    private long durableEnd = Long.MAX_VALUE;
    private boolean hasDurableEnd;
    private @Nullable WalEntry lastEntry;

    /// Adds an entry. Call this in the order of the entries.
    void add(long number, WalEntry entry) {
        lastEntry = entry;
        switch (entry) {
            case WalEntry.Data data -> setDurableEnd(data.endOffset());
            case WalEntry.Synced synced -> setDurableEnd(synced.endOffset());
            case WalEntry.Truncated truncated -> {
                durableEnd = Math.min(durableEnd, truncated.endOffset());
                truncations.add(new NumberedTruncation(number, truncated));
            }
            case WalEntry.Deleted _ -> {
                deletedAtEntry = number;
                truncations.clear();
                durableEnd = Long.MAX_VALUE;
                hasDurableEnd = false;
            }
        }
    }

    private void setDurableEnd(long end) {
        durableEnd = end;
        hasDurableEnd = true;
    }

    /// Whether the partition was deleted and not created again.
    boolean isDeleted() {
        return lastEntry instanceof WalEntry.Deleted;
    }

    /// One past the last record that was acknowledged as durable. Undefined when [#isDeleted].
    ///
    /// @param checkpointedEnd the durable offset in the checkpoint, which counts if the write-ahead log has only
    ///                        truncations
    long durableEnd(long checkpointedEnd) {
        return hasDurableEnd ? durableEnd : Math.min(checkpointedEnd, durableEnd);
    }

    /// The last entry if it is a truncation, otherwise null. The files may not have been truncated before the
    /// crash.
    WalEntry.@Nullable Truncated unfinishedTruncation() {
        return lastEntry instanceof WalEntry.Truncated truncated ? truncated : null;
    }

    /// One past the last record of entry `number` that later truncations left in the log.
    long validEnd(long number, WalEntry.Data data) {
        long end = data.endOffset();
        for (var numbered : truncations) {
            if (numbered.entryNumber() > number)
                end = Math.min(end, numbered.truncation().endOffset());
        }
        return end;
    }

    /// How many bytes of entry `number` later truncations and deletions left in the log.
    int validBytes(long number, WalEntry.Data data) {
        if (number < deletedAtEntry) return 0;
        int valid = data.bytes().remaining();
        for (var numbered : truncations) {
            if (numbered.entryNumber() < number) continue;
            var truncated = numbered.truncation();
            if (data.baseOffset() > truncated.baseOffset()) return 0;
            if (data.baseOffset() < truncated.baseOffset()) continue;
            valid = Math.clamp((long) truncated.positionBytes() - data.positionBytes(), 0, valid);
        }
        return valid;
    }
}
