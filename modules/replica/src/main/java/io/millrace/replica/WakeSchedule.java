package io.millrace.replica;

import io.millrace.logdir.LogSummary;
import io.millrace.model.Clock;
import io.millrace.net.Loop;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Wakes the dormant replicas of a shard for work that no client waits for, one at a time. It keeps their deadlines,
/// so nothing has to look at a replica before its time. Belongs to the shard's loop.
public final class WakeSchedule {

    /// Background work of another module.
    public interface Duty {

        Duty NONE = new Duty() {
            @Override
            public boolean isBusy(Partition partition) {
                return false;
            }

            @Override
            public long dueInMs(DormantReplica replica) {
                return LogSummary.NEVER;
            }
        };

        /// Whether an idle partition has to stay open.
        boolean isBusy(Partition partition);

        /// The time until it needs the log. Asked again at that time, and when the replica's metadata changes.
        long dueInMs(DormantReplica replica);
    }

    /// Waking takes about a millisecond on each replica, so this leaves most of the time to clients.
    static final long WAKE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /// Later times count as never.
    private static final long MAX_WAIT_MS = TimeUnit.DAYS.toMillis(3650);

    private final Loop loop;
    private final Clock clock;
    private final Consumer<PartitionSlot> opener;
    private final long startNs;
    private final Deadlines<PartitionSlot> maintenance = new Deadlines<>();

    /// Looked at only every `log.retention.check.interval.ms`.
    private final Deadlines<PartitionSlot> retention = new Deadlines<>();

    private final SequencedSet<PartitionSlot> due = new LinkedHashSet<>();
    private Duty duty = Duty.NONE;
    private long retentionCheckMs = -MAX_WAIT_MS;
    private boolean isWaking;

    WakeSchedule(Loop loop, Clock clock, Consumer<PartitionSlot> opener) {
        this.loop = loop;
        this.clock = clock;
        this.opener = opener;
        this.startNs = clock.monotonicNs();
    }

    /// Called once, before the loop gets the first image.
    void setDuty(Duty duty) {
        this.duty = duty;
    }

    /// A replica has gone dormant, or its metadata has changed.
    void update(PartitionSlot slot, DormantReplica replica) {
        put(maintenance, slot, dueInMs(replica));
        put(retention, slot, replica.retentionDueInMs());
    }

    private long dueInMs(DormantReplica replica) {
        return Math.min(replica.maintenanceDueInMs(), duty.dueInMs(replica));
    }

    private void put(Deadlines<PartitionSlot> deadlines, PartitionSlot slot, long dueInMs) {
        if (dueInMs > MAX_WAIT_MS) deadlines.remove(slot);
        else deadlines.put(slot, nowMs() + dueInMs);
    }

    /// A replica is not dormant any more.
    void remove(PartitionSlot slot) {
        maintenance.remove(slot);
        retention.remove(slot);
        due.remove(slot);
    }

    /// Whether a partition would have to wake at once if it became `replica`.
    boolean hasWork(Partition partition, DormantReplica replica) {
        return duty.isBusy(partition) || dueInMs(replica) <= 0;
    }

    /// Whether the last check of retention has left a segment to delete.
    boolean hasExpired(DormantReplica replica) {
        return replica.retentionDueInMs() <= retentionCheckMs - nowMs();
    }

    /// Called about once a second.
    void checkMaintenance() {
        for (var slot : maintenance.takeDue(nowMs())) {
            long dueInMs = dueInMs(Objects.requireNonNull(slot.dormant()));
            if (dueInMs <= 0) wakeSoon(slot);
            else put(maintenance, slot, dueInMs);
        }
    }

    /// Called with each periodic check of retention.
    void checkRetention() {
        retentionCheckMs = nowMs();
        retention.takeDue(retentionCheckMs).forEach(this::wakeSoon);
    }

    /// Opens a dormant replica after the replicas that are due already.
    void wakeSoon(PartitionSlot slot) {
        due.add(slot);
        if (!isWaking) wakeNext();
    }

    private void wakeNext() {
        isWaking = !due.isEmpty();
        if (!isWaking) return;
        loop.schedule(WAKE_INTERVAL_NS, this::wakeNext);
        opener.accept(due.removeFirst());
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - startNs);
    }
}
