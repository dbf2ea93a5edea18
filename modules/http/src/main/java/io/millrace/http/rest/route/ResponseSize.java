package io.millrace.http.rest.route;

import io.millrace.model.metrics.MemoryAccount;

/// Predicts the heap for the next response of a route whose size follows the state of the cluster, such as a list,
/// from its recent responses. Any thread may use it.
public final class ResponseSize {

    /// A response is made of objects, and then of chunks, before it is one array.
    private static final int COPIES = 6;

    /// Each smaller response lowers the prediction by this part.
    private static final int DECAY_DIVISOR = 8;

    /// Shared by the threads of the requests. A lost update does no harm.
    private volatile long recentBytes = 8 << 10;

    /// What to reserve before the response is made. It is never too much for the account.
    public long expectedBytes(MemoryAccount account) {
        return Math.min(COPIES * recentBytes, account.maxReservationBytes() / 2);
    }

    /// Learns from a response with a body of this size.
    public void onResponse(long bytes) {
        long before = recentBytes;
        recentBytes = Math.max(bytes, before - before / DECAY_DIVISOR);
    }
}
