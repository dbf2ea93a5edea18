package io.millrace.rpc;

import io.millrace.net.Loop;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Logs the refusal of a peer at most once a minute, so that its retries do not fill the log. Thread-safe.
final class RefusalLogLimiter {

    private static final long PERIOD_NS = 60_000_000_000L;

    /// Limits the log when very many peers are refused within a minute: the others are not logged.
    private static final int MAX_PEERS = 100;

    private final Set<String> recentPeers = ConcurrentHashMap.newKeySet();
    private final Consumer<String> log;

    /// @param log writes one line
    RefusalLogLimiter(Consumer<String> log) {
        this.log = log;
    }

    /// Logs `line`, unless one was logged for `peer` within the last minute. Called on `loop`.
    void logOncePerPeriod(String peer, String line, Loop loop) {
        if (recentPeers.size() >= MAX_PEERS || !recentPeers.add(peer)) return;
        loop.schedule(PERIOD_NS, () -> recentPeers.remove(peer));
        log.accept(line);
    }
}
