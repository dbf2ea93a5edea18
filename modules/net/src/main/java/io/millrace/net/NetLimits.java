package io.millrace.net;

import java.time.Duration;

/// Limits on the connections and the memory that peers may use.
///
/// @param maxFrameBytes                 the largest request, without its size field
/// @param maxConnections                open at once, over all listeners
/// @param maxConnectionsPerIp           open at once from one address
/// @param maxInFlightPerConnection      requests of one connection whose responses are not sent
/// @param maxRequestBytesTotal          memory of requests that are being received or have not been released, over
///                                      all loops; `FrameReceiver` says by how much it can be exceeded.
///                                      Other nodes have memory in addition ([Traffic])
/// @param maxResponseBytesPerConnection reading pauses while the unsent responses occupy more than this
/// @param idleTimeout                   a connection without traffic and without a pending request is closed after
///                                      this
/// @param frameStallTimeout             a partly received frame must make progress within each such period, else
///                                      the connection is closed
public record NetLimits(
        int maxFrameBytes,
        int maxConnections,
        int maxConnectionsPerIp,
        int maxInFlightPerConnection,
        long maxRequestBytesTotal,
        long maxResponseBytesPerConnection,
        Duration idleTimeout,
        Duration frameStallTimeout) {

    /// The minimum of `maxRequestBytesTotal`: less could not hold the receive buffers of a loop.
    public static final long MIN_REQUEST_BYTES_TOTAL = 4 << 20;

    /// A frame and its size field must fit into one buffer.
    public static final int MAX_FRAME_BYTES = Integer.MAX_VALUE - 16;

    public NetLimits {
        requireAtLeast("maxFrameBytes", maxFrameBytes, 1);
        if (maxFrameBytes > MAX_FRAME_BYTES) {
            throw new IllegalArgumentException("maxFrameBytes must be at most " + MAX_FRAME_BYTES);
        }
        requireAtLeast("maxConnections", maxConnections, 1);
        requireAtLeast("maxConnectionsPerIp", maxConnectionsPerIp, 1);
        requireAtLeast("maxInFlightPerConnection", maxInFlightPerConnection, 1);
        requireAtLeast("maxRequestBytesTotal", maxRequestBytesTotal, MIN_REQUEST_BYTES_TOTAL);
        requireAtLeast("maxResponseBytesPerConnection", maxResponseBytesPerConnection, 1);
        requireAtLeast("idleTimeout in ms", idleTimeout.toMillis(), 1);
        requireAtLeast("frameStallTimeout in ms", frameStallTimeout.toMillis(), 1);
    }

    /// With the default frame stall timeout of 30 s.
    public NetLimits(
            int maxFrameBytes,
            int maxConnections,
            int maxConnectionsPerIp,
            int maxInFlightPerConnection,
            long maxRequestBytesTotal,
            long maxResponseBytesPerConnection,
            Duration idleTimeout) {
        this(
                maxFrameBytes,
                maxConnections,
                maxConnectionsPerIp,
                maxInFlightPerConnection,
                maxRequestBytesTotal,
                maxResponseBytesPerConnection,
                idleTimeout,
                Duration.ofSeconds(30));
    }

    /// Frames of 100 MiB; 10,000 connections, 1,000 from one address; 256 requests and 2 MiB of responses per
    /// connection; a tenth of the maximum heap, at least 64 MiB, for requests; an idle timeout of 10 minutes.
    public static NetLimits defaults() {
        long requests = Math.max(64L << 20, Runtime.getRuntime().maxMemory() / 10);
        return new NetLimits(100 << 20, 10_000, 1_000, 256, requests, 2 << 20, Duration.ofMinutes(10));
    }

    private static void requireAtLeast(String name, long value, long min) {
        if (value < min) throw new IllegalArgumentException(name + " must be at least " + min + ", not " + value);
    }
}
