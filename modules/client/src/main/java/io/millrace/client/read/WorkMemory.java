package io.millrace.client.read;

import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.metrics.MemoryAccount.Purpose;
import io.millrace.model.metrics.Reservation;
import java.time.Duration;

/// The memory of work on a thread that may block, and that learns step by step how much it needs: an HTTP request,
/// or the decoding of a record. One thread at a time uses it.
///
/// Such work sends requests to its own node, which are charged to the same [MemoryAccount]. So that these requests
/// never wait for their sender, large work does not queue in the account, and begins only if it leaves memory
/// free. Work that has begun goes before all that waits, or fails at once, so it cannot block other such work.
///
/// Work that has the largest possible reservation may also use what the state leaves of the rest of the account.
/// No other work can have such a reservation meanwhile.
public final class WorkMemory implements AutoCloseable {

    /// The outcome of asking for memory.
    public enum Result {
        RESERVED,
        /// Other work has the memory.
        BUSY,
        /// It would not fit beside the state even if there were no other work.
        TOO_LARGE
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long MAX_PAUSE_MS = 100;

    /// Smaller work may use the reserve of the account, and needs no look at the state.
    private static final long MAX_SMALL_BYTES = 128 << 10;

    /// Work has begun when it has this part of the heap.
    private static final int BEGUN_DIVISOR = 64;

    /// Work up to this part of the heap, such as an ordinary read, does not wait behind larger reservations.
    private static final int OVERTAKING_DIVISOR = 24;

    private final MemoryAccount account;
    private final Reservation reservation;
    private final Duration timeout;

    public WorkMemory(MemoryAccount account) {
        this(account, TIMEOUT);
    }

    /// @param timeout for how long it waits for memory
    public WorkMemory(MemoryAccount account, Duration timeout) {
        this.account = account;
        this.reservation = account.newReservation(Purpose.REQUEST);
        this.timeout = timeout;
    }

    /// Ensures that the work may take `totalBytes`. Waits only if the work has little memory so far.
    public Result reserve(long totalBytes) {
        return hasBegun() ? tryReserve(totalBytes) : await(totalBytes);
    }

    /// The same, but waits in any case. An interrupt ends the wait, and stays set.
    public Result await(long totalBytes) {
        var result = tryReserve(totalBytes);
        long startNs = System.nanoTime();
        for (long pauseMs = 1; result == Result.BUSY; pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs)) {
            if (System.nanoTime() - startNs >= timeout.toNanos()) break;
            try {
                Thread.sleep(pauseMs);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                break;
            }
            result = tryReserve(totalBytes);
        }
        return result;
    }

    /// The same without waiting.
    public Result tryReserve(long totalBytes) {
        if (totalBytes <= reservation.bytes()) return Result.RESERVED;
        if (totalBytes <= MAX_SMALL_BYTES)
            return reservation.tryGrow(totalBytes - reservation.bytes()) ? Result.RESERVED : Result.BUSY;
        long maxBytes = account.maxReservationBytes();
        if (totalBytes - maxBytes > account.spareBytes()) return Result.TOO_LARGE;
        long wantedBytes = Math.min(totalBytes, maxBytes);
        long addedBytes = wantedBytes - reservation.bytes();
        if (addedBytes <= 0) return Result.RESERVED;
        long leftFreeBytes = hasBegun() ? 0 : Math.min(addedBytes, maxBytes - wantedBytes);
        if (account.availableBytes() - addedBytes < leftFreeBytes) return Result.BUSY;
        boolean goesFirst = hasBegun() || wantedBytes <= account.heapBytes() / OVERTAKING_DIVISOR;
        boolean isGranted = goesFirst ? reservation.tryGrowFirst(addedBytes) : reservation.tryGrow(addedBytes);
        return isGranted ? Result.RESERVED : Result.BUSY;
    }

    private boolean hasBegun() {
        return reservation.bytes() > account.heapBytes() / BEGUN_DIVISOR;
    }

    /// Holds exactly `totalBytes` from now on, up to the largest reservation. For objects that exist already.
    public void resize(long totalBytes) {
        boolean mayExceed = totalBytes > Math.max(MAX_SMALL_BYTES, reservation.bytes());
        reservation.resize(mayExceed ? Math.min(totalBytes, account.maxReservationBytes()) : totalBytes);
    }

    /// The same, unless it has more.
    public void growTo(long totalBytes) {
        if (totalBytes > reservation.bytes()) resize(totalBytes);
    }

    /// Releases what it has beyond `totalBytes`.
    public void shrinkTo(long totalBytes) {
        if (totalBytes < reservation.bytes()) reservation.resize(totalBytes);
    }

    /// Releases everything. It may reserve again afterwards.
    @Override
    public void close() {
        reservation.close();
    }
}
