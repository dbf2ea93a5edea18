package io.millrace.replica;

import io.millrace.model.Clock;
import io.millrace.model.PartitionMemory;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.net.Loop;
import io.millrace.replica.Shard.LookupResult;
import io.millrace.replica.context.ShardContext;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Wakes the dormant replicas that requests need, as far as the [MemoryAccount] has memory for their logs. The
/// other replicas wait in turn, while [Dormancy] closes idle logs early. Belongs to the shard's loop.
///
/// A follower wakes with its leader and does not wait here, because that would hold up commits.
final class WakeQueue {

    /// Logs may take this part of the heap beyond its limit. So quiet partitions can take turns even if abandoned
    /// state of clients has filled it. If busy partitions take the reserve too, other partitions stay dormant.
    private static final int RESERVE_DIVISOR = 32;

    /// Then the requests get an error that clients retry. Enough for idle logs to close, but short, since waiting
    /// requests hold memory that other clients need.
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(WakeQueue.class);

    private final Loop loop;
    private final Clock clock;
    private final MemoryAccount heap;
    private final IntSupplier shardCount;
    private final Consumer<PartitionSlot> opener;

    /// The replicas that wait, with their deadlines. A poll is scheduled while there are any.
    private final SequencedMap<PartitionSlot, Long> waiting = new LinkedHashMap<>();

    /// The replicas whose logs were opened while the heap was full.
    private final Set<PartitionSlot> inReserve = new HashSet<>();

    /// The replicas that were admitted, until their logs are open.
    private final Set<PartitionSlot> opening = new HashSet<>();

    private boolean isPollScheduled;
    private long nextWarningNs;

    /// Written by the loop, read by every thread that admits state.
    private volatile int logCount;

    WakeQueue(Loop loop, ShardContext context, IntSupplier shardCount, Consumer<PartitionSlot> opener) {
        this.loop = loop;
        this.clock = context.clock();
        this.heap = context.metrics().memory();
        this.shardCount = shardCount;
        this.opener = opener;
        this.nextWarningNs = clock.monotonicNs();
    }

    /// Opens a replica now or in its turn. Only dormant replicas wait.
    void request(PartitionSlot slot) {
        boolean isBehindOthers = !waiting.isEmpty() && slot.state() instanceof ReplicaState.Dormant;
        if (!isBehindOthers && tryAdmit(slot)) {
            opener.accept(slot);
            return;
        }
        waiting.putIfAbsent(slot, clock.monotonicNs() + TIMEOUT_NS);
        schedulePoll();
    }

    /// Takes this shard as typical: all shards of all nodes may be waking as many leaders, whose followers come
    /// next.
    private boolean tryAdmit(PartitionSlot slot) {
        if (!(slot.state() instanceof ReplicaState.Dormant(var replica))) return true;
        int replicas = replica.state().replicas().size();
        long bytes = PartitionMemory.ACTIVE_REPLICA_BYTES * shardCount.getAsInt();
        if (!heap.isFullBesideWorkWith(bytes * opening.size() * (replicas - 1))) inReserve.clear();
        else if (bytes * inReserve.size() * replicas < heap.heapBytes() / RESERVE_DIVISOR) inReserve.add(slot);
        else return false;
        opening.add(slot);
        return true;
    }

    private void schedulePoll() {
        if (isPollScheduled) return;
        isPollScheduled = true;
        loop.schedule(POLL_INTERVAL_NS, this::poll);
    }

    private void poll() {
        isPollScheduled = false;
        for (var first = waiting.firstEntry(); first != null; first = waiting.firstEntry()) {
            var slot = first.getKey();
            boolean mayOpen = tryAdmit(slot);
            if (!mayOpen && clock.monotonicNs() - first.getValue() < 0) {
                warnIfFull();
                schedulePoll();
                return;
            }
            waiting.remove(slot);
            if (mayOpen) opener.accept(slot);
            else slot.completeWaiters(new LookupResult.Unavailable(Errors.NOT_LEADER_OR_FOLLOWER));
        }
    }

    private void warnIfFull() {
        if (clock.monotonicNs() - nextWarningNs < 0 || !heap.isFullWith(0)) return;
        nextWarningNs = clock.monotonicNs() + WARNING_INTERVAL_NS;
        LOG.warn("open partitions and the state of clients fill the heap, so requests for dormant partitions wait;"
                + " delete unused groups, queues or topics, or give all nodes a larger heap");
    }

    /// Counts the log of a replica from before it is opened until it is closed.
    void onStateChanged(PartitionSlot slot, ReplicaState before) {
        var now = slot.state();
        if (!now.isOnFileThread()) opening.remove(slot);
        if (!now.hasLog()) inReserve.remove(slot);
        if (before.hasLog() == now.hasLog()) return;
        int count = logCount;
        logCount = now.hasLog() ? count + 1 : count - 1;
    }

    /// Whether idle logs should be closed at once.
    boolean needsMemory() {
        return !waiting.isEmpty() || heap.isFullWith(0);
    }

    /// Any thread.
    int logCount() {
        return logCount;
    }
}
