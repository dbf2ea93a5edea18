package io.millrace.replica.fetch;

/// Computes how much of a follower's fetch has reduced its lag. The rest has only kept pace with the producers.
///
/// If the rest were throttled too, a follower would never catch up with a leader that gets more than the limit.
/// The leader reports offsets, not bytes: for each record that it gets, one fetched record of any size is exempt.
public final class FetchedBacklog {

    private static final long UNKNOWN = -1;

    private long leaderHighWatermark = UNKNOWN;

    /// The growth of the leader's high watermark that is not yet exempted in a fetch, in offsets.
    private long newOffsets;

    private int lastBytes;

    /// @param highWatermark that of the leader; never less than in the call before
    /// @param offsets       by how many the follower's log has grown
    /// @param bytes         the size of the fetched records
    public void onFetched(long highWatermark, long offsets, int bytes) {
        if (leaderHighWatermark != UNKNOWN) newOffsets += highWatermark - leaderHighWatermark;
        leaderHighWatermark = highWatermark;
        long keepingPace = Math.min(newOffsets, offsets);
        newOffsets -= keepingPace;
        lastBytes = keepingPace == 0 ? bytes : (int) (bytes * (1 - (double) keepingPace / offsets));
    }

    /// The follower stops fetching for some time. What the leader gets meanwhile is backlog.
    public void reset() {
        leaderHighWatermark = UNKNOWN;
        newOffsets = 0;
    }

    /// The part of the last fetch that has reduced the lag, in bytes.
    public int lastBytes() {
        return lastBytes;
    }
}
