package io.millrace.metadata.image;

/// The time by which objects age: how long the cluster has been running with an object store. The controller
/// advances it by its monotonic clock, so no wrong wall clock deletes records. No value goes back.
///
/// @param nowMs        0 if the cluster has never had an object store
/// @param backupMs     `nowMs` in the image of the newest complete backup; 0 if there is none
/// @param backupWallMs the wall-clock time of that backup, for display
public record StoreClock(long nowMs, long backupMs, long backupWallMs) {

    public static final StoreClock NONE = new StoreClock(0, 0, 0);

    /// The later of both times, and the newer of both backups.
    public StoreClock merge(StoreClock other) {
        var newer = other.backupMs > backupMs || (other.backupMs == backupMs && other.backupWallMs > backupWallMs)
                ? other
                : this;
        return new StoreClock(Math.max(nowMs, other.nowMs), newer.backupMs, newer.backupWallMs);
    }
}
