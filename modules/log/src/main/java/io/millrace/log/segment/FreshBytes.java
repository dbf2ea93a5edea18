package io.millrace.log.segment;

/// Which bytes of a segment were appended a short while ago.
final class FreshBytes {

    /// No byte is fresh before the first append: an opened segment is read from the disk.
    private static final int NOTHING = Integer.MAX_VALUE;

    /// The size of the segment at `markedNs`, and at the mark before that.
    private int marked = NOTHING;

    private int previous = NOTHING;
    private long markedNs;
    private final long intervalNs;

    /// @param intervalNs bytes stay fresh for one to three times this long
    FreshBytes(long intervalNs) {
        this.intervalNs = intervalNs;
    }

    /// @param positionBytes where the appended bytes begin
    void onAppend(int positionBytes, long nowNs) {
        long elapsedNs = nowNs - markedNs;
        if (marked != NOTHING && elapsedNs < intervalNs) return;
        previous = marked != NOTHING && elapsedNs < 2 * intervalNs ? marked : positionBytes;
        marked = positionBytes;
        markedNs = nowNs;
    }

    /// The position from which on all bytes are fresh; `Integer.MAX_VALUE` if none is.
    int firstPositionBytes(long nowNs) {
        long elapsedNs = nowNs - markedNs;
        if (elapsedNs >= 2 * intervalNs) return NOTHING;
        return elapsedNs < intervalNs ? previous : marked;
    }
}
