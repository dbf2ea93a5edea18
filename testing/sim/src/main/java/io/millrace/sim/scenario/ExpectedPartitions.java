package io.millrace.sim.scenario;

import io.millrace.log.directory.StoredPartition;
import io.millrace.logdir.Durability;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimDisk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The partitions that must be in a log directory, with their [ExpectedLog]s, and the deleted ones that must not
/// reappear there.
final class ExpectedPartitions {

    private static final String TOPIC = "orders";

    /// A deleted partition; `isGone` when its files must not reappear.
    private static final class DeletedPartition {
        private final ExpectedLog log;
        private boolean isGone;

        private DeletedPartition(ExpectedLog log) {
            this.log = log;
        }
    }

    private final Path dir;
    private final Path recoveryPoints;
    private final RandomGenerator random;
    private final TreeMap<Integer, ExpectedLog> partitions = new TreeMap<>();
    private final List<DeletedPartition> deletedPartitions = new ArrayList<>();
    private long lastNumber;

    ExpectedPartitions(Path dir, RandomGenerator random) {
        this.dir = dir;
        this.recoveryPoints = dir.resolve("recovery-point-offset-checkpoint");
        this.random = random;
    }

    /// The partitions that are not deleted, by index.
    Collection<ExpectedLog> all() {
        return partitions.values();
    }

    /// Null if there is no such partition now.
    @Nullable
    ExpectedLog find(int partition) {
        return partitions.get(partition);
    }

    /// A new partition, which has to be opened.
    ExpectedLog create(int partition) {
        var durability = random.nextInt(4) == 0 ? Durability.PAGE_CACHE : Durability.FSYNC;
        var expected = new ExpectedLog(TOPIC, partition, nextTopicId(), durability);
        partitions.put(partition, expected);
        return expected;
    }

    /// Ids that are as different from each other as random ones.
    private Uuid nextTopicId() {
        long bits = nextNumber() * 0x9E3779B97F4A7C15L;
        return new Uuid(bits, ~bits);
    }

    /// A number that was not returned before.
    long nextNumber() {
        return ++lastNumber;
    }

    /// The partition is about to be deleted.
    void delete(ExpectedLog expected) {
        deletedPartitions.add(new DeletedPartition(expected));
        partitions.remove(expected.partition);
    }

    void onProcessStarted() {
        partitions.values().forEach(ExpectedLog::onProcessStarted);
    }

    /// Compares the partitions found on the disk with the expected ones.
    ///
    /// @return deleted partitions that are still there, and may be
    List<StoredPartition> checkStored(List<StoredPartition> stored) {
        var missing = new TreeMap<>(partitions);
        missing.values().removeIf(expected -> !expected.wasOpened);
        var stillThere = new ArrayList<StoredPartition>();
        for (var found : stored) {
            var alive = partitions.get(found.partition());
            if (alive != null && alive.topicId.equals(found.topicId())) {
                missing.remove(found.partition());
                continue;
            }
            var deleted = deletedPartitions.stream()
                    .filter(each -> each.log.topicId.equals(found.topicId()))
                    .findFirst();
            if (deleted.isEmpty()) throw new InvariantViolation("R12", "unknown partition found: " + found);
            if (deleted.get().isGone)
                throw new InvariantViolation("R12", "a deleted partition has reappeared: " + found);
            stillThere.add(found);
        }
        if (!missing.isEmpty()) throw new InvariantViolation("M5", "partitions are missing: " + missing.values());
        return stillThere;
    }

    /// The partition's directory exists, so that of an older partition with the same name must not reappear.
    void onCreated(ExpectedLog expected, SimDisk disk) {
        expected.wasOpened = true;
        expected.checkpointAtCreation = disk.fileKey(recoveryPoints);
        for (var deleted : deletedPartitions) {
            if (deleted.log.partition == expected.partition) deleted.isGone = true;
        }
    }

    /// The log directory was closed without an error, so nothing of its content may be lost or reappear.
    void onDirectoryClosed(SimDisk disk) {
        for (var expected : partitions.values()) {
            if (expected.log == null) continue;
            expected.onClosed();
            expected.minStart = expected.startOffset;
        }
        for (var deleted : deletedPartitions) deleted.isGone |= !hasDirectory(deleted.log, disk);
    }

    /// Whether the partition's directory still exists with its topic id.
    private boolean hasDirectory(ExpectedLog expected, SimDisk disk) {
        var metadata = disk.peek(dir.resolve(expected.name()).resolve("partition.metadata"));
        return metadata != null
                && StandardCharsets.UTF_8.decode(metadata).toString().contains(expected.topicId.toString());
    }

    /// What was written but not synced may be lost.
    void loseUnsynced(SimDisk disk) {
        for (var expected : partitions.values()) {
            long promised = expected.durableEnd;
            if (expected.durability == Durability.PAGE_CACHE)
                promised = Math.max(promised, recoveryPoint(expected, disk));
            expected.writtenEnd = Math.min(expected.writtenEnd, promised);
        }
    }

    /// The offset of the partition in the recovery point checkpoint, which is written only after the data is
    /// durable.
    private long recoveryPoint(ExpectedLog expected, SimDisk disk) {
        if (!expected.wasOpened || Objects.equals(disk.fileKey(recoveryPoints), expected.checkpointAtCreation))
            return 0;
        var bytes = disk.peek(recoveryPoints);
        if (bytes == null) return 0;
        String prefix = expected.topic + " " + expected.partition + " ";
        return StandardCharsets.UTF_8
                .decode(bytes)
                .toString()
                .lines()
                .filter(line -> line.startsWith(prefix))
                .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
                .findFirst()
                .orElse(0);
    }
}
