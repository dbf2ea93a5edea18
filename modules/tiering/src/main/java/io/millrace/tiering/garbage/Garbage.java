package io.millrace.tiering.garbage;

import io.millrace.model.PartitionId;
import io.millrace.model.Result;
import io.millrace.tiering.access.Hold;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.access.StoreAccess;
import java.util.LinkedHashMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The objects that no committed manifest or new backup names, and none can name in the future.
/// Belongs to one event loop.
///
/// An object is deleted when a backup is complete that was taken `object.store.delete.delay.ms` after the object
/// was added here. Until then readers with an older manifest, a restore, or a read-only cluster may need it.
///
/// The list is not stored. What is lost with the process, or does not fit, is found by the next sweep.
public final class Garbage {

    private static final Logger LOG = LoggerFactory.getLogger(Garbage.class);
    private static final int MAX_KEYS = 50_000;

    private final StoreAccess access;
    /// By key, from which [StoreClock#backupMs] on the object may be deleted; in that order.
    private final LinkedHashMap<String, Long> dueMs = new LinkedHashMap<>();
    private Set<PartitionId> forgotten = Set.of();
    private int deleting;
    private int failures;
    private long retryNs;

    public Garbage(StoreAccess access) {
        this.access = access;
        this.retryNs = access.nowNs();
    }

    /// Call this only when this loop's image has the manifest that no longer names the object.
    public void add(String key) {
        boolean isHeld = ObjectKeys.partitionOf(key)
                .filter(partition -> access.holds().has(Hold.Reason.MISSING, partition))
                .isPresent();
        if (!isFull() && !isHeld) dueMs.putIfAbsent(key, access.deletionDueMs());
    }

    /// Like [#add], for an object that backups may name. With a history, a sweep adds it when its [Retirements] allow.
    public void retire(String key) {
        if (access.config().history().isZero()) add(key);
    }

    /// A repair may name the garbage of a held partition again. The sweep after the hold finds the rest.
    public void forget(Set<PartitionId> partitions) {
        forgetIf(key -> ObjectKeys.partitionOf(key).filter(partitions::contains).isPresent());
    }

    /// Keeps the objects that may be named again.
    public void forgetIf(Predicate<String> isWanted) {
        dueMs.keySet().removeIf(isWanted);
    }

    public boolean isFull() {
        return dueMs.size() >= MAX_KEYS;
    }

    /// Starts the deletions that are due.
    public void deleteDue() {
        var held = access.holds().all().stream().map(Hold::partition).collect(Collectors.toSet());
        if (!held.isEmpty() && !held.equals(forgotten)) forget(held);
        forgotten = held;
        while (deleting < Deletions.AT_A_TIME
                && !dueMs.isEmpty()
                && access.nowNs() - retryNs >= 0
                && access.mayDelete(dueMs.firstEntry().getValue())) {
            var next = dueMs.pollFirstEntry();
            deleting++;
            Deletions.dueAt(next.getValue(), access)
                    .run(Stream.of(next.getKey()))
                    .thenAccept(result -> onDeleted(next.getKey(), next.getValue(), result));
        }
    }

    /// A key that cannot be deleted goes to the end, so that it does not hold up the others.
    private void onDeleted(String key, long timeMs, Result<?> result) {
        deleting--;
        if (result instanceof Result.Failed<?>(var failure)) {
            if (failures++ == 0)
                LOG.warn(
                        "{} could not be deleted from the object store, and is tried again: {}",
                        key,
                        failure.message());
            retryNs = access.nowNs() + access.backoffNs(failures);
            dueMs.put(key, timeMs);
        } else {
            failures = 0;
            deleteDue();
        }
    }
}
