package io.millrace.request;

import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.MemoryAccount.Purpose;
import io.millrace.model.metrics.Reservation;
import io.millrace.net.Connection;
import io.millrace.net.MemoryWait;
import org.jspecify.annotations.Nullable;

/// What one request has taken from the node's [MemoryAccount] until its response is encoded. Belongs to the loop
/// of its connection.
public final class RequestMemory {

    /// For how long a request waits for memory: a third of the time after which Kafka's clients give up.
    static final long TIMEOUT_NS = 10_000_000_000L;

    /// Handlers need not complete the requests of a closed connection. So a request that has more than this loses
    /// its memory [#TIMEOUT_NS] after the close at the latest.
    private static final long MIN_CLEANUP_BYTES = 64 << 10;

    private static final long NS_PER_MS = 1_000_000;
    private static final long HANDOVER_NS = 500 * NS_PER_MS;

    /// The default of `fetch.max.wait.ms`.
    private static final long MAX_PAUSE_NS = 500 * NS_PER_MS;

    private final MemoryAccount account;
    private final Purpose purpose;
    private final Connection connection;
    private final Reservation reservation;

    /// Null unless it is registered with the connection.
    private @Nullable Runnable cleanup;

    public RequestMemory(MemoryAccount account, Purpose purpose, Connection connection) {
        this.account = account;
        this.purpose = purpose;
        this.connection = connection;
        this.reservation = account.newReservation(purpose);
    }

    /// Takes `bytes` more if they are free now.
    public boolean tryReserve(long bytes) {
        if (!reservation.tryGrow(bytes)) return false;
        releaseAfterClose();
        return true;
    }

    /// Takes `bytes` more when it is the turn of this request. False after [#TIMEOUT_NS], when the client has
    /// disconnected, and at once if the bytes [cannot be had][#canReserve].
    public Promise<Boolean> await(long bytes) {
        if (tryReserve(bytes)) return Promise.completed(true);
        if (!canReserve(bytes)) return Promise.completed(false);
        var wait = MemoryWait.start(account.newReservation(purpose), bytes, connection.loop(), TIMEOUT_NS);
        Runnable cancel = wait::cancel;
        if (isOfClient()) ConnectionState.of(connection).addCleanup(cancel);
        return wait.result().map(granted -> {
            if (isOfClient()) ConnectionState.of(connection).removeCleanup(cancel);
            try (granted) {
                add(granted.bytes());
                return granted.bytes() > 0;
            }
        });
    }

    /// Whether the request could get so many more bytes if other requests ended.
    public boolean canReserve(long bytes) {
        return bytes <= maxBytes();
    }

    /// What the request has now.
    public long reservedBytes() {
        return reservation.bytes();
    }

    /// The most that the request could get in addition to what it has.
    public long maxBytes() {
        return account.maxReservationBytes() - reservation.bytes();
    }

    /// For how long a fetch may wait for records: 0 if the node cannot spare its memory for so long. The
    /// connection is then paused for a moment, since the client would repeat the fetch at once.
    public int allowedWaitMs(int maxWaitMs) {
        if (maxWaitMs <= 0 || reservation.tryKeep()) return maxWaitMs;
        connection.pauseRequests(Math.min(maxWaitMs * NS_PER_MS, MAX_PAUSE_NS));
        return 0;
    }

    /// Takes `bytes` more for objects that exist already, even if they are not free.
    public void add(long bytes) {
        reservation.resize(reservation.bytes() + bytes);
        releaseAfterClose();
    }

    /// Releases a part that is not needed any more.
    public void release(long bytes) {
        reservation.shrink(bytes);
    }

    /// For a request that waits for long while a coordinator keeps its contents, and counts them as state. The
    /// memory is released when the coordinator has had the time to take or refuse them.
    public void releaseOnceHandedOver() {
        if (reservation.bytes() > MIN_CLEANUP_BYTES) connection.loop().schedule(HANDOVER_NS, this::release);
    }

    /// Releases everything.
    public void release() {
        reservation.close();
        if (cleanup != null) ConnectionState.of(connection).removeCleanup(cleanup);
        cleanup = null;
    }

    private void releaseAfterClose() {
        if (reservation.bytes() <= MIN_CLEANUP_BYTES || cleanup != null || !isOfClient()) return;
        cleanup = () -> connection.loop().schedule(TIMEOUT_NS, reservation::close);
        ConnectionState.of(connection).addCleanup(cleanup);
    }

    /// The connections of nodes have no [ConnectionState].
    private boolean isOfClient() {
        return purpose != Purpose.NODE;
    }
}
