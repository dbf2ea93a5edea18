package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.model.OffsetRange;
import java.util.HashSet;
import java.util.Set;

/// The locks that an earlier leader has granted.
///
/// Their records can end before this leader has read their keys. So [TraitsIndex] cannot hold back the next record
/// of such a key until that end is stored, and all keys wait for it.
final class InheritedLocks {

    private final Set<String> holders = new HashSet<>();
    private OffsetSet offsets = OffsetSet.EMPTY;
    private boolean hasNewEnd;
    private boolean isStoringEnd;

    void add(String holder, OffsetRange locked) {
        holders.add(holder);
        offsets = offsets.with(locked.first(), locked.end());
    }

    /// Whether an earlier leader has given this record to this member.
    boolean contains(String member, long offset) {
        return holders.contains(member) && offsets.nextPresent(offset) == offset;
    }

    /// Returns whether the member had such locks.
    boolean removeHolder(String member) {
        return holders.remove(member);
    }

    /// Whether one of the records has ended, and the next leader would not know it.
    boolean hasUnstoredEnd() {
        return hasNewEnd || isStoringEnd;
    }

    void onEnded(long first, long end) {
        hasNewEnd |= offsets.nextPresent(first) < end;
    }

    void onChangesTaken() {
        isStoringEnd |= hasNewEnd;
        hasNewEnd = false;
    }

    void onChangesStored() {
        isStoringEnd = false;
    }
}
