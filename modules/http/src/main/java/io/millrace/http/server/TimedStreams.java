package io.millrace.http.server;

/// What a socket is read from and written to, with the time that this may take.
record TimedStreams(TimedInput in, TimedOutput out) {

    /// Ends a read or write that takes too long. Any thread.
    void endIfBlocked(long nowNs) {
        in.endIfBlocked(nowNs);
        out.closeIfBlocked(nowNs);
    }
}
