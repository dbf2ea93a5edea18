package io.millrace.coordinator.sharestate;

/// A worker has records. The lock is stored, so that the next leader of the partition honours it.
///
/// @param holder   the id of a member or of a lease
/// @param lengthMs for how long the lock was granted or renewed last
/// @param untilMs  its end, on the wall clock
public record RecordLock(String holder, long lengthMs, long untilMs) {

    public static final RecordLock NONE = new RecordLock("", 0, 0);

    /// What is left of it. A clock that is set back does not make that more than its length.
    public long remainingMs(long wallMs) {
        return Math.max(0, Math.min(lengthMs, untilMs - wallMs));
    }
}
