package io.millrace.http.server;

import java.nio.channels.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import org.eclipse.jetty.io.EndPoint;
import org.jspecify.annotations.Nullable;

/// Limits the connections of a listener, their requests, and their time without a request. Thread-safe.
final class OpenConnections {

    /// With more idle connections, responses say that their connection closes, and idle connections end sooner.
    private static final int MAX_IDLE = 256;

    private static final Duration MIN_UNUSED = Duration.ofSeconds(1);

    private static final class Usage {
        /// Null until Jetty has taken over the channel.
        @Nullable
        EndPoint endPoint;

        int requests;
        boolean hadRequest;
        long idleSinceNs = System.nanoTime();
    }

    private final Map<Channel, Usage> usages = new HashMap<>();
    private final IntSupplier limit;
    private final Timeouts timeouts;
    private int requests;
    private int idle;

    OpenConnections(IntSupplier limit, Timeouts timeouts) {
        this.limit = limit;
        this.timeouts = timeouts;
    }

    /// Counts a new connection. False at the limit.
    synchronized boolean tryAdd(Channel channel) {
        if (usages.size() >= limit.getAsInt()) return false;
        usages.put(channel, new Usage());
        return true;
    }

    /// Forgets a connection without a request, to make room for a new connection. The caller closes it. Null if
    /// all are in use.
    ///
    /// A connection whose last response has ended it goes first. Any other connection may just be getting a
    /// request, so it must have been unused for a while. A new connection keeps the time for its first request.
    synchronized @Nullable EndPoint removeUnused(long nowNs) {
        EndPoint chosen = null;
        long longestNs = MIN_UNUSED.toNanos();
        for (var usage : usages.values()) {
            if (usage.requests > 0 || !usage.hadRequest || usage.endPoint == null) continue;
            long unusedNs = usage.endPoint.isOutputShutdown() ? Long.MAX_VALUE : nowNs - usage.idleSinceNs;
            if (unusedNs < longestNs) continue;
            chosen = usage.endPoint;
            longestNs = unusedNs;
            if (unusedNs == Long.MAX_VALUE) break;
        }
        if (chosen != null) remove(channelOf(chosen));
        return chosen;
    }

    synchronized void onOpened(EndPoint endPoint) {
        var usage = usages.get(channelOf(endPoint));
        if (usage != null) usage.endPoint = endPoint;
    }

    synchronized void onClosed(EndPoint endPoint) {
        remove(channelOf(endPoint));
    }

    private void remove(Channel channel) {
        var usage = usages.remove(channel);
        if (usage != null && usage.hadRequest && usage.requests == 0) idle--;
    }

    /// Counts a request until [#endRequest]. False at the limit, which only HTTP/2 can reach.
    synchronized boolean tryBeginRequest(EndPoint endPoint) {
        if (requests >= limit.getAsInt()) return false;
        requests++;
        var usage = usages.get(channelOf(endPoint));
        if (usage == null) return true;
        if (usage.requests++ == 0 && usage.hadRequest) idle--;
        usage.hadRequest = true;
        return true;
    }

    synchronized void endRequest(EndPoint endPoint) {
        requests--;
        var usage = usages.get(channelOf(endPoint));
        if (usage == null || --usage.requests > 0) return;
        usage.idleSinceNs = System.nanoTime();
        idle++;
    }

    /// Whether many connections are idle, or the connections are within 5% of their limit.
    synchronized boolean isCrowded() {
        return idle >= MAX_IDLE || (long) usages.size() * 20 >= limit.getAsInt() * 19L;
    }

    /// Forgets the connections that have been without a request for too long. The caller closes them.
    synchronized List<EndPoint> removeExpired(long nowNs) {
        var idleTimeout = isCrowded() ? timeouts.crowdedIdle() : timeouts.idle();
        var channels = new ArrayList<Channel>();
        var endPoints = new ArrayList<EndPoint>();
        usages.forEach((channel, usage) -> {
            var timeout = usage.hadRequest ? idleTimeout : timeouts.firstRequest();
            if (usage.requests > 0 || nowNs - usage.idleSinceNs < timeout.toNanos()) return;
            if (usage.endPoint != null) endPoints.add(usage.endPoint);
            if (usage.endPoint != null || !channel.isOpen()) channels.add(channel);
        });
        channels.forEach(this::remove);
        return endPoints;
    }

    private static Channel channelOf(EndPoint endPoint) {
        return endPoint instanceof EndPoint.Wrapper tls ? channelOf(tls.unwrap()) : (Channel) endPoint.getTransport();
    }
}
