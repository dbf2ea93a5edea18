package io.millrace.model;

/// How far a compacted log is purged: up to where it may lack tombstones and transaction markers whose
/// `delete.retention.ms` has passed. A reader that has read a record and misses its tombstone or marker keeps a deleted
/// key, or never learns how a transaction ended.
///
/// @param end     one past the last tombstone or marker that is purged; 0 if there is none
/// @param version changes with every purge, and is different in every other log
public record PurgePoint(long end, long version) {

    /// That of a log from which nothing is purged.
    public static final PurgePoint NONE = new PurgePoint(0, 0);

    /// Whether a reader that has read the log up to `offset` may miss a tombstone or marker if it reads on.
    ///
    /// @param earlier the purge point at its last read; [#NONE] if that is unknown
    public boolean hasOvertaken(long offset, PurgePoint earlier) {
        return offset < end && (version != earlier.version || earlier.equals(NONE));
    }
}
