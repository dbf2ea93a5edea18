package io.millrace.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/// Changes what the process of a node depends on: its data directory, file system, limit of open files, and clock.
/// [#heal] undoes all of it. Belongs to the thread of [Nemesis].
final class NodeEnvironment {

    /// Longer than nodes expect new records to be in the page cache.
    private static final long IN_MEMORY_MS = 4_000;

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(20);

    /// What a full file system still has, so that it can be filled while the node writes.
    private static final long MIN_FREE_BYTES = 1 << 20;

    /// A byte of a segment that was changed.
    private record Damage(int node, int partition, Path segment, long position, byte original) {}

    private final Path stateDir;
    private final NodeProcesses nodes;
    private final TreeSet<Integer> withoutData = new TreeSet<>();
    private final TreeSet<Integer> readOnly = new TreeSet<>();
    private final TreeSet<Integer> frozen = new TreeSet<>();
    private final TreeSet<Integer> full = new TreeSet<>();
    /// The previous limits of open files, by node.
    private final TreeMap<Integer, String> fileLimits = new TreeMap<>();

    private final TreeSet<Integer> ahead = new TreeSet<>();
    private final List<Damage> damages = new ArrayList<>();

    NodeEnvironment(Path stateDir, NodeProcesses nodes) {
        this.stateDir = stateDir;
        this.nodes = nodes;
    }

    /// Kills the node, takes its data away, and starts it with its usual command. It must not begin another cluster.
    void takeData(int node) throws Exception {
        nodes.kill(node);
        Files.move(data(node), savedData(node), StandardCopyOption.ATOMIC_MOVE);
        withoutData.add(node);
        nodes.restart(node);
    }

    /// Makes the file system read-only, as the kernel does after an I/O error. The data must be on a mount of its own.
    void makeReadOnly(int node) throws IOException, InterruptedException {
        Shell.run("mount", "-o", "remount,abort", mountPoint(node));
        readOnly.add(node);
    }

    /// Makes writes to the file system wait, as a disk does that hangs. The data must be on a mount of its own.
    void freeze(int node) throws IOException, InterruptedException {
        Shell.run("fsfreeze", "--freeze", mountPoint(node));
        frozen.add(node);
    }

    /// Fills the file system of the node. The data must be on a mount of its own.
    void fill(int node) throws IOException, InterruptedException {
        long free = Files.getFileStore(Path.of(mountPoint(node))).getUsableSpace();
        Shell.run(
                "fallocate",
                "--length",
                Long.toString(free - MIN_FREE_BYTES),
                filler(node).toString());
        full.add(node);
    }

    /// Lets the process open no more files than it has open now.
    void limitFiles(int node) throws IOException, InterruptedException {
        long pid = nodes.pid(node);
        long open;
        try (var files = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            open = files.count();
        }
        var limit = Shell.run("prlimit", "--pid", Long.toString(pid), "--nofile", "--noheadings", "--output", "SOFT");
        fileLimits.put(node, limit.strip());
        setFileLimit(node, Long.toString(open));
    }

    /// Changes one bit in the last segment of the partition, if that has records. Not in those of the last seconds:
    /// a node serves them from memory, and does not look at the disk.
    void flipBit(int node, String topic, int partition, SplittableRandom random)
            throws IOException, InterruptedException {
        var segment = LogFileReader.lastSegment(nodes.partitionDir(node, topic, partition));
        long bytes = segment == null ? 0 : LogFileReader.batchBytes(segment, System.currentTimeMillis() - IN_MEMORY_MS);
        if (segment == null || bytes == 0) return;
        try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
            long position = random.nextLong(bytes);
            file.seek(position);
            byte original = file.readByte();
            file.seek(position);
            file.writeByte(original ^ (1 << random.nextInt(8)));
            damages.add(new Damage(node, partition, segment, position, original));
        }
        // the disk is corrupt, not the page cache
        Shell.run("dd", "of=" + segment, "oflag=nocache", "conv=notrunc,fdatasync", "count=0");
    }

    /// Sets the wall clock of the node 400 days ahead.
    void advanceClock(int node) throws IOException {
        Files.createFile(clockFile(node));
        ahead.add(node);
    }

    boolean hasDamage() {
        return !damages.isEmpty();
    }

    /// Undoes damage in partitions that another node leads by now. Nobody reads it there, so only the next scrubbing
    /// would find it.
    ///
    /// @param leaders the leader of each partition
    void repairUnread(Map<Integer, Integer> leaders) throws IOException {
        for (var damage : damages) {
            if (leaders.getOrDefault(damage.partition(), damage.node()) == damage.node() || isRepaired(damage))
                continue;
            try (var file = new RandomAccessFile(damage.segment().toFile(), "rw")) {
                file.seek(damage.position());
                file.writeByte(damage.original());
            }
        }
    }

    /// Whether all segments that were damaged have been repaired or deleted.
    boolean isRepaired() throws IOException {
        for (var damage : damages) if (!isRepaired(damage)) return false;
        damages.clear();
        return true;
    }

    private static boolean isRepaired(Damage damage) throws IOException {
        if (!Files.exists(damage.segment())) return true;
        try (var file = new RandomAccessFile(damage.segment().toFile(), "r")) {
            if (file.length() <= damage.position()) return true;
            file.seek(damage.position());
            return file.readByte() == damage.original();
        }
    }

    /// Starts nodes with their own data again, on writable file systems, and lifts the limits.
    void heal() throws Exception {
        for (int node : frozen) Shell.run("fsfreeze", "--unfreeze", mountPoint(node));
        frozen.clear();
        for (int node : full) Files.delete(filler(node));
        full.clear();
        for (int node : withoutData) {
            if (!ConditionWait.until(EXIT_TIMEOUT, () -> !nodes.isRunning(node))) nodes.kill(node);
            nodes.forget(node);
            Shell.run("rm", "-rf", data(node).toString());
            Files.move(savedData(node), data(node), StandardCopyOption.ATOMIC_MOVE);
        }
        withoutData.clear();
        for (int node : readOnly) {
            if (nodes.isRunning(node)) nodes.kill(node);
            Shell.run("umount", mountPoint(node));
            Shell.run("mount", "-o", "loop", mountPoint(node) + ".img", mountPoint(node));
        }
        readOnly.clear();
        for (var limit : fileLimits.entrySet()) {
            if (nodes.isRunning(limit.getKey())) setFileLimit(limit.getKey(), limit.getValue());
        }
        fileLimits.clear();
        for (int node : ahead) Files.delete(clockFile(node));
        ahead.clear();
    }

    private void setFileLimit(int node, String soft) throws IOException, InterruptedException {
        Shell.run("prlimit", "--pid", Long.toString(nodes.pid(node)), "--nofile=" + soft + ":");
    }

    private Path data(int node) {
        return stateDir.resolve("node" + node).resolve("data");
    }

    private Path savedData(int node) {
        return stateDir.resolve("node" + node).resolve("saved");
    }

    /// A file that takes the free space.
    private Path filler(int node) {
        return stateDir.resolve("node" + node).resolve("filler");
    }

    private String mountPoint(int node) {
        return stateDir.resolve("node" + node).toString();
    }

    /// The library that cluster-faults preloads adds 400 days while this file exists.
    private Path clockFile(int node) {
        return stateDir.resolve("node" + node + ".ahead");
    }
}
