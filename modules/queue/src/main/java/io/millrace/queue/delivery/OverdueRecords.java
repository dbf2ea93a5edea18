package io.millrace.queue.delivery;

import io.millrace.replica.Shards;

/// Moves a queue past the records that retention waits for, also if it has no workers. It finishes the offsets
/// that have no job for the queue, and makes dead letters of expired jobs. Workers keep the jobs that they have.
/// Belongs to the loop of the partition.
final class OverdueRecords {

    /// While so many jobs wait for the dead-letter topic, no further records are read.
    private static final int MAX_DEAD = 100_000;

    private final DeliverySource source;
    private final Runnable onChanged;
    private boolean isReading;

    /// @param onChanged runs when records may have ended
    OverdueRecords(DeliverySource source, Runnable onChanged) {
        this.source = source;
        this.onChanged = onChanged;
    }

    /// Goes on in the background as far as it can.
    ///
    /// @param overdueEnd retention waits for the records before it
    /// @param expiredEnd the jobs before it become dead letters
    void pass(LoadedSharePartition state, long overdueEnd, long expiredEnd) {
        if (isReading) return;
        var records = state.records();
        var lookahead = state.lookahead();
        source.endDeleted(records);
        // later offsets may be markers, aborted, or hidden by the view
        long knownEnd = lookahead.end();
        records.expireByRetention(
                Math.min(knownEnd, expiredEnd), source.settings().limits());
        onChanged.run();
        long wantedEnd = knownEnd == records.startOffset() ? overdueEnd : expiredEnd;
        if (knownEnd >= Math.min(wantedEnd, source.endOffset())
                || !lookahead.mayContinue()
                || records.deadCount() >= MAX_DEAD) return;
        isReading = true;
        lookahead
                .advance()
                .thenAccept(_ -> Shards.execute(source.shard(), () -> {
                    isReading = false;
                    // the retention may have been raised meanwhile
                    long stillExpiredEnd = source.partition().isLeader()
                            ? Math.min(
                                    expiredEnd,
                                    source.partition().deletions().jobs().expiredEnd())
                            : 0;
                    if (lookahead.end() > knownEnd) pass(state, overdueEnd, stillExpiredEnd);
                }));
    }
}
