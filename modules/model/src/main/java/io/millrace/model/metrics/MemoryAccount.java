package io.millrace.model.metrics;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// The one account of a node's heap: everything whose size clients decide is charged to it before it is allocated.
/// Any thread may use it.
///
/// *State* stays until somebody removes it: partitions, groups, sessions, schemas. Each kind counts its own bytes
/// ([#track]), and asks before it grows ([#admits]). *Work* ends by itself: requests, responses, decompressed
/// records. It takes a [Reservation] from what the state leaves.
///
/// The last part of the account is a reserve. The smaller a reservation is, the more of the reserve it may use, so
/// heartbeats and small writes go on while large requests wait. Nodes have a second reserve, which no client can
/// use.
public final class MemoryAccount {

    /// Is never full.
    public static final MemoryAccount UNLIMITED = new MemoryAccount(0);

    /// How much of the heap all state together may take.
    public static final int MAX_STATE_PERCENT = 80;

    /// How much of the heap state and work may take, without the reserves.
    private static final int MAX_TOTAL_PERCENT = 85;

    /// Work allocates large arrays, which must fit into one generation of the heap.
    private static final int MAX_WORK_PERCENT = 50;

    /// Large arrays do not fill the generations of the heap exactly, so work leaves this part of what is free.
    private static final int GAP_DIVISOR = 4;

    /// The size of each of the two reserves, as a part of the heap.
    private static final int RESERVE_DIVISOR = 32;

    /// A reservation leaves so many times its own size of the reserve to smaller reservations.
    private static final int LEFT_FREE_FACTOR = 32;

    /// [Purpose#OPTIONAL] may take this part of the memory for work, and a single reservation all of the rest.
    private static final int OPTIONAL_DIVISOR = 4;

    /// A kind of state is exempt from the limit below this part of the heap, so that abandoned state of one kind
    /// does not lock out all clients.
    private static final int EXEMPT_DIVISOR = 128;

    /// What a reservation is for, which decides how much of the account it may use.
    public enum Purpose {
        /// Memory that is held for long, and that its owner can do without: a fetch that waits for records, most
        /// of the key map of a compaction.
        OPTIONAL,
        /// A request of a client, its response, or other work that ends soon.
        REQUEST,
        /// A request of another node.
        NODE
    }

    private final long heapBytes;
    private final long reserveBytes;

    /// What work may take even if the state is at its limit, or above it.
    private final long guaranteedBytes;

    /// One for each kind of state. Replaced while the node starts, and read by every thread that admits state.
    private volatile List<LongSupplier> stateKinds = List.of();

    private final AtomicLong workBytes = new AtomicLong();

    /// The part of `workBytes` for [Purpose#OPTIONAL].
    private final AtomicLong optionalBytes = new AtomicLong();

    /// The part of `workBytes` in large reservations. If the state has grown since they were made, they may exceed
    /// the limit, and the reserves then begin above them.
    private final AtomicLong largeBytes = new AtomicLong();

    /// The reservations that wait, oldest first. Small reservations do not queue behind large reservations.
    /// Guarded by this object.
    private final SequencedSet<Reservation> smallWaiters = new LinkedHashSet<>();

    private final SequencedSet<Reservation> largeWaiters = new LinkedHashSet<>();

    /// The sizes of these sets, for all threads that reserve and release without the lock.
    private volatile int waiterCount;

    private volatile boolean hasLargeWaiters;

    /// See [Reservation#growOrThrow].
    private final AtomicBoolean hasBlockedThread = new AtomicBoolean();

    /// @param heapBytes 0 for no limit
    public MemoryAccount(long heapBytes) {
        this.heapBytes = heapBytes;
        this.reserveBytes = heapBytes / RESERVE_DIVISOR;
        this.guaranteedBytes = percentOfHeap(MAX_TOTAL_PERCENT - MAX_STATE_PERCENT);
    }

    /// Exports the account as one metric. Its three values add up to the size of the account.
    public void export(Metrics metrics) {
        var name = "millrace_memory_bytes";
        var help = "The heap that is charged for state, that is reserved for requests, and that is available for them.";
        metrics.gauge(name, help, this::stateBytes, "use", "state");
        metrics.gauge(name, help, this::workBytes, "use", "requests");
        metrics.gauge(name, help, this::availableBytes, "use", "available");
    }

    /// An empty reservation.
    public Reservation newReservation(Purpose purpose) {
        return new Reservation(this, purpose);
    }

    /// The most that one reservation can get beside the present state. Waiting for more is in vain.
    public long maxReservationBytes() {
        if (heapBytes == 0) return Long.MAX_VALUE;
        long bytes = workLimitBytes(stateBytes());
        return bytes - bytes / OPTIONAL_DIVISOR;
    }

    /// What the state leaves of the account beyond the memory for work. Only work that has the largest
    /// possible reservation may use it.
    public long spareBytes() {
        long stateBytes = stateBytes();
        return Math.max(0, percentOfHeap(MAX_TOTAL_PERCENT) - stateBytes - workLimitBytes(stateBytes));
    }

    /// Counts a kind of state from now on. Any thread calls `usedBytes`.
    public synchronized void track(LongSupplier usedBytes) {
        if (heapBytes > 0)
            stateKinds =
                    Stream.concat(stateKinds.stream(), Stream.of(usedBytes)).toList();
    }

    /// Whether a kind of state that takes `usedBytes` may grow by `addedBytes`. Work does not count, since a
    /// refusal of state can be final for a client.
    public boolean admits(long usedBytes, long addedBytes) {
        return usedBytes + addedBytes < heapBytes / EXEMPT_DIVISOR || !isFullWith(addedBytes);
    }

    /// Whether the limit for state would be reached with so many more bytes.
    public boolean isFullWith(long addedBytes) {
        return addedBytes >= freeBytes();
    }

    /// The same for state that can wait until large work has ended, such as a dormant partition.
    public boolean isFullBesideWorkWith(long addedBytes) {
        return isFullWith(addedBytes + Math.max(0, workBytes.get() - guaranteedBytes));
    }

    /// How full a kind of state counts as that has used `ownPercent` of its own limit: at least 100 while the
    /// limit for all state is reached.
    public long usedPercent(ClientState kind, long ownPercent) {
        if (heapBytes == 0 || admits(kind.budgetBytes(heapBytes) / 100 * ownPercent, 0)) return ownPercent;
        return Math.max(ownPercent, stateBytes() * 100 / percentOfHeap(MAX_STATE_PERCENT));
    }

    /// What is left for state; negative above its limit.
    public long freeBytes() {
        return heapBytes == 0 ? Long.MAX_VALUE : percentOfHeap(MAX_STATE_PERCENT) - stateBytes();
    }

    /// The whole heap; 0 for no limit.
    public long heapBytes() {
        return heapBytes;
    }

    /// What all state takes.
    public long stateBytes() {
        long bytes = 0;
        for (var kind : stateKinds) bytes += kind.getAsLong();
        return bytes;
    }

    /// What all reservations have.
    public long workBytes() {
        return workBytes.get();
    }

    /// What large reservations could still get.
    public long availableBytes() {
        return heapBytes == 0 ? Long.MAX_VALUE : Math.max(0, workLimitBytes(stateBytes()) - workBytes.get());
    }

    /// Whether reservations wait for memory.
    public boolean hasWaiters() {
        return waiterCount > 0;
    }

    /// Charges `bytes` more to a reservation that then has `totalBytes`, if they fit and it is its turn.
    boolean tryCharge(Purpose purpose, long bytes, long totalBytes) {
        return !(hasLargeWaiters && takesTurns(purpose, totalBytes)) && chargeIfFree(purpose, bytes, totalBytes);
    }

    boolean chargeIfFree(Purpose purpose, long bytes, long totalBytes) {
        if (heapBytes == 0) return true;
        if (purpose == Purpose.NODE) return tryAdd(workBytes, bytes, 2 * reserveBytes, 1);
        if (purpose == Purpose.REQUEST) return tryAdd(workBytes, bytes, usableReserveBytes(totalBytes), 1);
        if (!tryKeep(bytes, totalBytes)) return false;
        if (tryAdd(workBytes, bytes, usableReserveBytes(totalBytes) / OPTIONAL_DIVISOR, 1)) return true;
        releaseKept(bytes);
        return false;
    }

    /// Counts `bytes` of a reservation with `totalBytes` as [Purpose#OPTIONAL], if they fit into that part.
    boolean tryKeep(long bytes, long totalBytes) {
        return heapBytes == 0 || tryAdd(optionalBytes, bytes, usableReserveBytes(totalBytes), OPTIONAL_DIVISOR);
    }

    void releaseKept(long bytes) {
        if (heapBytes > 0) optionalBytes.addAndGet(-bytes);
    }

    /// Adding up the state takes microseconds, so it is left out while the guaranteed memory is enough.
    private boolean tryAdd(AtomicLong used, long bytes, long usableReserve, int divisor) {
        return addUpTo(used, bytes, (guaranteedBytes + usableReserve) / divisor)
                || addUpTo(
                        used,
                        bytes,
                        (Math.max(workLimitBytes(stateBytes()), largeBytes.get()) + usableReserve) / divisor);
    }

    private static boolean addUpTo(AtomicLong used, long bytes, long limit) {
        while (true) {
            long before = used.get();
            if (bytes > limit - before) return false;
            if (used.compareAndSet(before, before + bytes)) return true;
        }
    }

    private long workLimitBytes(long stateBytes) {
        long freeBytes = percentOfHeap(MAX_TOTAL_PERCENT) - stateBytes;
        return Math.clamp(freeBytes - freeBytes / GAP_DIVISOR, guaranteedBytes, percentOfHeap(MAX_WORK_PERCENT));
    }

    private long usableReserveBytes(long totalBytes) {
        return reserveBytes - Math.min(totalBytes, reserveBytes / LEFT_FREE_FACTOR) * LEFT_FREE_FACTOR;
    }

    /// Whether a reservation queues behind the large waiters. Ordinary requests do not, such as those for the
    /// metadata of thousands of topics: they would wait for seconds although their memory is free.
    private boolean takesTurns(Purpose purpose, long totalBytes) {
        return purpose != Purpose.NODE && totalBytes >= reserveBytes;
    }

    /// Whether a reservation may use none of the reserves.
    private boolean isLarge(Purpose purpose, long totalBytes) {
        return purpose != Purpose.NODE && totalBytes >= reserveBytes / LEFT_FREE_FACTOR;
    }

    private long percentOfHeap(int percent) {
        return heapBytes / 100 * percent;
    }

    /// A reservation has changed its size.
    void onResized(Purpose purpose, long beforeBytes, long nowBytes) {
        long added = (isLarge(purpose, nowBytes) ? nowBytes : 0) - (isLarge(purpose, beforeBytes) ? beforeBytes : 0);
        if (added != 0 && heapBytes > 0) largeBytes.addAndGet(added);
    }

    /// Charges `bytes` whether they fit or not; negative to release them.
    void add(Purpose purpose, long bytes) {
        if (heapBytes == 0 || bytes == 0) return;
        if (purpose == Purpose.OPTIONAL) optionalBytes.addAndGet(bytes);
        long left = workBytes.addAndGet(bytes);
        assert left >= 0 : "released more than was reserved: " + left;
        if (bytes < 0 && hasWaiters()) grant();
    }

    boolean tryBlockThread() {
        return hasBlockedThread.compareAndSet(false, true);
    }

    void unblockThread() {
        hasBlockedThread.set(false);
    }

    void enqueue(Reservation waiter) {
        synchronized (this) {
            (takesTurns(waiter.purpose(), waiter.bytes() + waiter.awaitedBytes()) ? largeWaiters : smallWaiters)
                    .add(waiter);
            countWaiters();
        }
        grant(); // memory may have been released meanwhile
    }

    /// Returns false if the waiter has been granted its memory.
    boolean dequeue(Reservation waiter) {
        synchronized (this) {
            if (!smallWaiters.remove(waiter) && !largeWaiters.remove(waiter)) return false;
            countWaiters();
        }
        grant(); // the next waiter may need less
        return true;
    }

    private void grant() {
        var listeners = new ArrayList<Runnable>();
        synchronized (this) {
            grantInOrder(smallWaiters, listeners);
            grantInOrder(largeWaiters, listeners);
            countWaiters();
        }
        listeners.forEach(Runnable::run);
    }

    private void grantInOrder(SequencedSet<Reservation> waiters, List<Runnable> listeners) {
        while (!waiters.isEmpty()) {
            var first = waiters.getFirst();
            if (!chargeIfFree(first.purpose(), first.awaitedBytes(), first.bytes() + first.awaitedBytes())) return;
            listeners.add(waiters.removeFirst().onGranted());
        }
    }

    private void countWaiters() {
        waiterCount = smallWaiters.size() + largeWaiters.size();
        hasLargeWaiters = !largeWaiters.isEmpty();
    }
}
