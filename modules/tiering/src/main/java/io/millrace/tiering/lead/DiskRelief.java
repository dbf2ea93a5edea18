package io.millrace.tiering.lead;

import io.millrace.disk.DiskSpace;
import io.millrace.log.SegmentSpan;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/// Deletes uploaded segments, the oldest first, when their disk is filling up: well before producers are refused,
/// and whatever `local.retention.*` is. Belongs to one event loop.
final class DiskRelief {

    /// How long it takes until the space of a dropped segment shows as free.
    private static final long FREEING_NS = TimeUnit.SECONDS.toNanos(4);

    private record Dropped(DiskSpace disk, long bytes, long atNs) {}

    private record Candidate(Partition partition, SegmentSpan segment) {}

    private final ArrayDeque<Dropped> recent = new ArrayDeque<>();

    static boolean needsSpace(Partition partition) {
        return needsSpace(partition.tiers().local().diskSpace());
    }

    static boolean needsSpace(DiskSpace disk) {
        return disk.missingBytes() > 0;
    }

    /// Whether a dormant replica has to wake, so that a segment of it can be deleted.
    static boolean canRelieve(DormantReplica replica) {
        return replica.tiers().hasUploadedSegment()
                && needsSpace(replica.tiers().diskSpace());
    }

    /// Each loop frees all that is missing, since it does not know what the other loops have.
    ///
    /// @param tiered the tiered partitions of this loop
    void run(List<Partition> tiered, long nowNs) {
        recent.removeIf(dropped -> nowNs - dropped.atNs() > FREEING_NS);
        var freedBytes = new HashMap<DiskSpace, Long>();
        recent.forEach(dropped -> freedBytes.merge(dropped.disk(), dropped.bytes(), Long::sum));
        var candidates = new PriorityQueue<>(Comparator.comparingLong(
                (Candidate candidate) -> candidate.segment().lastAppendNs() - nowNs));
        for (var partition : tiered) if (needsSpace(partition)) addOldest(partition, candidates);
        while (!candidates.isEmpty()) {
            var oldest = candidates.remove();
            var disk = oldest.partition().tiers().local().diskSpace();
            if (freedBytes.getOrDefault(disk, 0L) >= disk.missingBytes()) continue;
            oldest.partition().tiers().dropOldestUploadedSegment();
            freedBytes.merge(disk, oldest.segment().sizeBytes(), Long::sum);
            recent.add(new Dropped(disk, oldest.segment().sizeBytes(), nowNs));
            addOldest(oldest.partition(), candidates);
        }
    }

    private static void addOldest(Partition partition, PriorityQueue<Candidate> candidates) {
        partition
                .tiers()
                .oldestUploadedSegment()
                .ifPresent(segment -> candidates.add(new Candidate(partition, segment)));
    }
}
