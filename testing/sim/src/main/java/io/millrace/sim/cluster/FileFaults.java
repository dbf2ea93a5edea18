package io.millrace.sim.cluster;

import io.millrace.disk.RedundantFile;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.commit.WriteAheadLog;
import io.millrace.sim.host.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Damages single files of nodes that are down: flips a bit, empties the file, deletes it, or puts back an earlier
/// version. It takes the files that it finds, and no invariant is relaxed for it.
///
/// It also brings back deleted segments, as a copy over an earlier copy does.
///
/// It spares the files with records, whose loss the checks would take for a defect of the node. It also spares
/// either all backups or all files that have a backup: nothing survives the loss of both.
final class FileFaults {

    private enum Damage {
        FLIP,
        EMPTY,
        DELETE,
        PUT_BACK
    }

    private static final int INTERVAL_MS = 100;
    private static final int COPY_INTERVAL_MS = 2_000;

    private final ClusterNode node;
    private final InvariantChecker invariantChecker;
    private final SplittableRandom random;
    private final boolean damagesBackups;
    private final long endMs;
    private final Map<Path, ByteBuffer> earlierVersions = new HashMap<>();
    private final Map<Path, ByteBuffer> earlierCopy = new TreeMap<>();
    private int diskCount;
    private boolean hasBeenReady;

    /// @param durationMs how long faults are injected
    FileFaults(ClusterNode node, InvariantChecker invariantChecker, SplittableRandom random, int durationMs) {
        this.node = node;
        this.invariantChecker = invariantChecker;
        this.random = random;
        this.damagesBackups = random.nextInt(4) == 0;
        this.endMs = node.host().simulation().eventQueue().elapsedMs() + durationMs;
    }

    /// Damages files once each time that the node is down after it was ready.
    void start() {
        var events = node.host().simulation().eventQueue();
        if (events.elapsedMs() >= endMs) return;
        events.schedule(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MS), this::start);
        var process = node.runningProcess();
        hasBeenReady |= process != null && process.isReady();
        if (hasBeenReady && events.elapsedMs() % COPY_INTERVAL_MS < INTERVAL_MS) copySegments();
        if (node.host().process() != null || !hasBeenReady) return;
        hasBeenReady = false;
        damageOneFilePerDirectory();
        bringBackDeletedFiles();
    }

    private void copySegments() {
        var disk = node.host().disk();
        for (var file : disk.filesBelow(ClusterNode.DATA_DIR))
            if (isOfSegment(file) || (damagesBackups && file.toString().contains(LogFileNames.TOPIC_ID_PREFIX)))
                earlierCopy.computeIfAbsent(file, disk::peek);
    }

    private static boolean isOfSegment(Path file) {
        return String.valueOf(file.getFileName()).startsWith("0000");
    }

    /// Only files before the last segment return. A later file may have been lost with the power, and not deleted.
    private void bringBackDeletedFiles() {
        var disk = node.host().disk();
        earlierCopy.forEach((file, bytes) -> {
            var present = disk.filesBelow(file.resolveSibling(".").normalize());
            var segments = present.stream()
                    .filter(other -> other.toString().endsWith(LogFileNames.LOG_SUFFIX))
                    .toList();
            if (present.contains(file)
                    || segments.isEmpty()
                    || (isOfSegment(file) && file.compareTo(segments.getLast()) > 0)) return;
            node.host().simulation().trace(() -> "%s of %s is back".formatted(file, node.host()));
            replace(file, bytes);
        });
        earlierCopy.clear();
    }

    private void damageOneFilePerDirectory() {
        var host = node.host();
        // the file of another disk is no earlier version
        if (diskCount != host.diskCount() + host.secondDiskCount()) earlierVersions.clear();
        diskCount = host.diskCount() + host.secondDiskCount();
        var byDirectory = Stream.of(ClusterNode.DATA_DIR, Host.SECOND_DISK)
                .flatMap(dir -> host.disk().filesBelow(dir).stream())
                .filter(this::mayDamage)
                .collect(Collectors.groupingBy(file -> file.resolveSibling("."), TreeMap::new, Collectors.toList()));
        for (var files : byDirectory.values()) {
            for (var file : files) earlierVersions.computeIfAbsent(file, host.disk()::peek);
            damage(files.get(random.nextInt(files.size())), Damage.values()[random.nextInt(Damage.values().length)]);
        }
    }

    private boolean mayDamage(Path file) {
        var name = String.valueOf(file.getFileName());
        if (name.contains(LogFileNames.LOG_SUFFIX)
                || name.startsWith(WriteAheadLog.FILE_PREFIX)
                || name.startsWith("postponed-replay")) return false;
        if (name.endsWith(RedundantFile.BACKUP_SUFFIX) || name.startsWith(LogFileNames.TOPIC_ID_PREFIX))
            return damagesBackups;
        var disk = node.host().disk();
        // a crash can come between the first write of a file and that of its backup
        if (name.equals(LogFileNames.PARTITION_METADATA))
            return !damagesBackups
                    && disk.filesBelow(file.resolveSibling(".").normalize()).stream()
                            .anyMatch(other -> other.toString().contains(LogFileNames.TOPIC_ID_PREFIX));
        if (name.equals("meta.properties")
                || name.endsWith("offset-checkpoint")
                || name.equals("directory-assignments"))
            return !damagesBackups && disk.fileKey(RedundantFile.backupOf(file)) != null;
        return true;
    }

    private void damage(Path file, Damage damage) {
        if (file.endsWith("machine-run") && !invariantChecker.allowLostPageCache(node.id())) return;
        var host = node.host();
        host.simulation().trace(() -> "%s of %s is damaged: %s".formatted(file, host, damage));
        replace(
                file,
                switch (damage) {
                    case FLIP -> flip(Objects.requireNonNull(host.disk().peek(file)));
                    case EMPTY -> ByteBuffer.allocate(0);
                    case DELETE -> null;
                    case PUT_BACK -> earlierVersions.get(file);
                });
    }

    private void replace(Path file, @Nullable ByteBuffer bytes) {
        try {
            node.host().disk().replaceFile(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ByteBuffer flip(ByteBuffer bytes) {
        if (!bytes.hasRemaining()) return bytes;
        int at = random.nextInt(bytes.limit());
        return bytes.put(at, (byte) (bytes.get(at) ^ (1 << random.nextInt(Byte.SIZE))));
    }
}
