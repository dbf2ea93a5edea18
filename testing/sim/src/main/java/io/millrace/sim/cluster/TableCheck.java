package io.millrace.sim.cluster;

import io.millrace.logdir.LogFileNames;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/// Checks that a replica of a compacted partition gives a reader the same table as all batches that were ever
/// committed, and so the same table as every other replica (R18).
final class TableCheck {

    private TableCheck() {}

    /// @param replica has all committed records
    /// @param dir     its partition directory
    /// @return false if its files cannot be read now
    static boolean run(int node, Partition replica, SimDisk disk, Path dir, BatchLineage lineage) {
        var stored = storedBatches(disk, dir);
        if (stored.isEmpty()) return false;

        long start = replica.tiers().local().startOffset();
        compare(
                "node %d, %s".formatted(node, replica),
                new KeyTable(stored.get(), start, replica.highWatermark()),
                new KeyTable(lineage.committedFrom(0), start, replica.highWatermark()));
        return true;
    }

    /// @param what names the log that gives `actual`
    static void compare(String what, KeyTable actual, KeyTable expected) {
        compare(what + ": the records at the offsets", actual.offsets(), expected.offsets());
        compare(what + ": open transactions of the producers", actual.openTransactions(), expected.openTransactions());
    }

    private static void compare(String what, SortedSet<Long> actual, SortedSet<Long> expected) {
        if (actual.equals(expected)) return;
        throw new InvariantViolation(
                "R18",
                "%s %s should be gone, and %s are missing"
                        .formatted(what, without(actual, expected), without(expected, actual)));
    }

    private static List<Long> without(SortedSet<Long> all, SortedSet<Long> others) {
        return all.stream().filter(each -> !others.contains(each)).toList();
    }

    /// Empty while the disk fails, or compaction is replacing a segment.
    static Optional<List<RecordBatch>> storedBatches(SimDisk disk, Path dir) {
        List<String> names;
        try {
            names = disk.list(dir);
        } catch (IOException _) {
            return Optional.empty();
        }
        if (names.stream().anyMatch(name -> name.endsWith(LogFileNames.SWAP_SUFFIX))) return Optional.empty();

        var batches = new ArrayList<RecordBatch>();
        for (var name : names) {
            var bytes = name.endsWith(LogFileNames.LOG_SUFFIX) ? disk.peek(dir.resolve(name)) : null;
            if (bytes != null) ReplicaLogReader.readBatches(bytes, batches::add);
        }
        return Optional.of(batches);
    }
}
