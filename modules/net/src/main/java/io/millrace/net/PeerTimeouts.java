package io.millrace.net;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Finds out whether the peer of a connection has exceeded a timeout: it sends nothing, too slowly or only a part of
/// a request, or does not read its responses. Belongs to the connection's loop.
final class PeerTimeouts {

    /// A partly received frame must grow by this much within each [NetLimits#frameStallTimeout], or be completed.
    private static final long MIN_PROGRESS_BYTES = 4 << 10;

    /// While others wait for memory, a peer must read [#MIN_READ_BYTES] in this time, or all that it occupies.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    private static final long MIN_READ_BYTES = 1 << 20;

    private final NetLimits limits;
    private final FrameReceiver receiver;
    private final ResponseQueue responses;
    private final long openedNs;
    private long lastTrafficNs;

    /// When the partly received frame last made progress, and what the receiver had counted by then.
    private long lastProgressNs;

    private long progressBytes;
    private long progressFrames;

    /// When the peer had last read enough of its responses, and how many bytes in all.
    private long lastReadNs;

    private long readBytes;
    private boolean hadUnsentResponse;

    PeerTimeouts(NetLimits limits, FrameReceiver receiver, ResponseQueue responses, long openedNs) {
        this.limits = limits;
        this.receiver = receiver;
        this.responses = responses;
        this.openedNs = openedNs;
        this.lastTrafficNs = openedNs;
        this.lastProgressNs = openedNs;
        this.lastReadNs = openedNs;
    }

    /// Something was sent or received.
    void onTraffic(long nowNs) {
        lastTrafficNs = nowNs;
    }

    /// The peer is not to blame that nothing was received until now.
    void onProgress(long nowNs) {
        lastProgressNs = nowNs;
    }

    /// Why the connection has to be closed; null if no timeout is exceeded.
    ///
    /// @param pendingClose    why the connection will be closed after the pending responses; null if it will not
    /// @param maySendRequests whether the peer could send requests, and is idle if it does not
    /// @param mayRead         whether the connection is being read
    @Nullable
    ClosingCause check(
            Transport transport,
            @Nullable ClosingCause pendingClose,
            boolean maySendRequests,
            boolean mayRead,
            long nowNs) {
        boolean isIdle = nowNs - lastTrafficNs > limits.idleTimeout().toNanos();
        if (isIdle && (responses.hasUnsentResponse() || transport.hasUnsentBytes()))
            return new ClosingCause(
                    CloseReason.ANSWERS_STALLED,
                    "the peer has not read its responses for " + seconds(limits.idleTimeout()));
        if (!isReading(nowNs) && responses.holdsUpOthers())
            return new ClosingCause(
                    CloseReason.ANSWERS_STALLED,
                    "the peer reads its responses too slowly, and other requests wait for their memory");
        if (isIdle && pendingClose != null) return pendingClose;
        if (isIdle && maySendRequests && responses.pendingCount() == 0)
            return new ClosingCause(CloseReason.IDLE, "idle for " + seconds(limits.idleTimeout()));
        if (!transport.isEstablished()
                && nowNs - openedNs > limits.frameStallTimeout().toNanos())
            return new ClosingCause(
                    CloseReason.TLS, "the TLS handshake was not complete after " + seconds(limits.frameStallTimeout()));
        if (!isProgressing(transport, mayRead, nowNs))
            return new ClosingCause(
                    CloseReason.FRAME_STALLED,
                    "a partly received frame made no progress for " + seconds(limits.frameStallTimeout()));
        return null;
    }

    private boolean isReading(long nowNs) {
        boolean wasWaiting = hadUnsentResponse;
        hadUnsentResponse = responses.hasUnsentResponse();
        boolean isSlow = responses.sentBytes() - readBytes < Math.min(MIN_READ_BYTES, responses.heldBytes());
        if (wasWaiting && hadUnsentResponse && isSlow) return nowNs - lastReadNs <= READ_TIMEOUT.toNanos();
        lastReadNs = nowNs;
        readBytes = responses.sentBytes();
        return true;
    }

    private boolean isProgressing(Transport transport, boolean mayRead, long nowNs) {
        long receivedBytes = receiver.receivedBytes() + transport.heldBytes();
        boolean hasProgress = receiver.frameCount() != progressFrames
                || receivedBytes - progressBytes >= MIN_PROGRESS_BYTES
                || (!receiver.hasPartialFrame() && transport.heldBytes() == 0)
                || !mayRead;
        if (!hasProgress)
            return nowNs - lastProgressNs <= limits.frameStallTimeout().toNanos();
        lastProgressNs = nowNs;
        progressBytes = receivedBytes;
        progressFrames = receiver.frameCount();
        return true;
    }

    private static String seconds(Duration duration) {
        return duration.toSeconds() + " s";
    }
}
