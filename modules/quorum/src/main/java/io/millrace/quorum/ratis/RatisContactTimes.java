package io.millrace.quorum.ratis;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Tracks how long ago each of the other voters is known to have followed this leader. Thread-safe.
///
/// Ratis measures from the arrival of a response. But a response may have been in transit for seconds, or have
/// waited while this process was paused, and the voters may have elected another leader since. So this class
/// measures from when the request was sent.
final class RatisContactTimes {

    private final Map<Integer, Long> lastRequestNs = new ConcurrentHashMap<>();

    /// Replaced by the thread that hands over, and completed by the threads that send appends.
    private volatile CompletableFuture<Void> refusal = new CompletableFuture<>();

    /// The current time, to be passed to [#onResponse] later.
    long nowNs() {
        return System.nanoTime();
    }

    /// A voter has responded to this leader.
    ///
    /// @param requestNs when the request was sent
    void onResponse(int node, long requestNs) {
        lastRequestNs.merge(node, requestNs, (previous, current) -> current - previous > 0 ? current : previous);
    }

    /// A voter has refused this leader, because it is in a later term.
    void onRefusal() {
        refusal.complete(null);
    }

    /// Completes with the next [#onRefusal]; for one caller at a time.
    CompletableFuture<Void> nextRefusal() {
        refusal = new CompletableFuture<>();
        return refusal;
    }

    /// How long ago the last request that `node` responded to was sent; [Long#MAX_VALUE] for a voter that has
    /// never responded.
    long contactAgeMs(int node) {
        var sinceNs = lastRequestNs.get(node);
        return sinceNs == null ? Long.MAX_VALUE : TimeUnit.NANOSECONDS.toMillis(nowNs() - sinceNs);
    }
}
