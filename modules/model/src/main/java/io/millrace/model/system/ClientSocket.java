package io.millrace.model.system;

import io.millrace.model.Requester;
import java.nio.channels.Channel;
import java.time.Duration;

/// Tells for the requests of one accepted TCP connection whether their client has given up. Thread-safe.
///
/// It asks the kernel, because the end of a connection can be read only after all requests before it. That takes a
/// system call, which is made only after an interruption.
public final class ClientSocket {

    /// TCP sends lost bytes again at least this often, also after their sender has closed the connection.
    private static final long MAX_RETRANSMISSION_NS = Duration.ofMinutes(2).toNanos();

    private final Channel socket;
    private final Interruptions interruptions;

    /// When the previous request was read, or else the connection accepted. Guarded by this object, like the next
    /// field: the requests of HTTP/2 have threads of their own.
    private long heardNs;

    /// The last bytes of the client have arrived at this time or later.
    private long arrivedNs;

    /// @param socket just accepted; its first request may have arrived while it waited for that
    public ClientSocket(Channel socket, Interruptions interruptions) {
        this.socket = socket;
        this.interruptions = interruptions;
        heardNs = interruptions.nowNs();
        arrivedNs = heardNs - MAX_RETRANSMISSION_NS;
    }

    /// A request was read. Returns since when it counts as waiting, for [#requester].
    ///
    /// @param mayBeRetransmitted whether it counts as delayed also if it is the first to arrive after an
    ///     interruption. That is how requests arrive that were sent to a paused machine, or into a broken network
    public synchronized long onRequest(boolean mayBeRetransmitted) {
        long nowNs = interruptions.nowNs();
        long previousNs = heardNs;
        heardNs = nowNs;
        if (!interruptions.hasOccurredSince(arrivedNs, nowNs)) return nowNs;
        arrivedNs = nowNs - TcpState.of(socket).silence().toNanos();
        boolean mayBeOlder = mayBeRetransmitted
                && previousNs - arrivedNs < 0
                && interruptions.hasOccurredSince(nowNs - MAX_RETRANSMISSION_NS, nowNs);
        return mayBeOlder ? previousNs : arrivedNs;
    }

    /// The client of a request that has waited since `sinceNs`.
    public Requester requester(long sinceNs) {
        return () -> interruptions.hasOccurredSince(sinceNs) && hasEnded();
    }

    /// Whether either side has closed the connection, also if requests are still unread.
    public boolean hasEnded() {
        return hasEnded(socket);
    }

    /// The same for any TCP socket.
    public static boolean hasEnded(Channel socket) {
        return TcpState.of(socket).hasEnded();
    }
}
