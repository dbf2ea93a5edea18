package io.millrace.node.startup;

import com.sun.management.OperatingSystemMXBean;
import io.millrace.config.ServerSettings;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares the machine with docs/operate/production.md. A node refuses a data directory that cannot be durable,
/// and warns of everything else.
///
/// @param proc        where Linux has its `/proc`
/// @param openFiles   the limit of the process; 0 if unknown
/// @param memoryBytes of the machine, or the limit of the container
public record ProductionChecklist(Path proc, long openFiles, long heapBytes, long memoryBytes) {

    private static final Logger LOG = LoggerFactory.getLogger(ProductionChecklist.class);

    /// Below this limit, the default of `max.connections` is lowered.
    private static final long MIN_OPEN_FILES = 20_000;

    private static final long MIN_BACKLOG = 1_024;
    private static final long MAX_SWAPPINESS = 10;

    @FunctionalInterface
    private interface Check {
        Optional<String> findProblem() throws IOException;
    }

    /// Refuses a log directory that cannot be durable, unless the node is for development or `volatile.data.ok` is
    /// set. Changes nothing.
    ///
    /// @param proc where Linux has its `/proc`
    public static void requireDurableData(NodeConfig config, Path proc) throws StartupException {
        if (config.listeners().isLoopbackOnly() || config.values().get(ServerSettings.VOLATILE_DATA_OK)) return;
        for (var dir : config.logDirs()) {
            try {
                var problem = mountOf(dir, proc).findLoss(dir);
                if (problem.isPresent())
                    throw StartupException.usage("%s. If the records may be lost, set %s=true"
                            .formatted(problem.get(), ServerSettings.VOLATILE_DATA_OK.name()));
            } catch (IOException e) {
                LOG.debug("the file system of {} is unknown, which the checklist reports", dir, e);
            }
        }
    }

    /// Logs what is wrong, unless the node is for development: only its own machine can reach it.
    public static void log(NodeConfig config, long heapBytes) {
        if (config.listeners().isLoopbackOnly()) return;
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        var checklist = new ProductionChecklist(
                Path.of("/proc"), NodeConfig.openFilesLimit(), heapBytes, system.getTotalMemorySize());
        for (var problem : checklist.problems(config.logDirs()))
            LOG.warn("{}; see docs/operate/production.md", problem);
    }

    /// What is wrong, each with its remedy, and what could not be checked.
    List<String> problems(List<Path> logDirs) {
        var checks = new LinkedHashMap<String, Check>();
        checks.put("the limit of open files", this::checkOpenFiles);
        for (var dir : logDirs) checks.put("the file system of " + dir, () -> checkFileSystem(dir));
        checks.put("memory", this::checkMemory);
        checks.put("swap", this::checkSwap);
        checks.put("net.core.somaxconn", this::checkBacklog);
        var problems = new ArrayList<String>();
        var unknown = new ArrayList<String>();
        checks.forEach((subject, check) -> {
            try {
                check.findProblem().ifPresent(problems::add);
            } catch (IOException | NumberFormatException e) {
                LOG.debug("cannot check {}", subject, e);
                unknown.add(subject);
            }
        });
        if (!unknown.isEmpty()) problems.add("unknown, so check by hand: " + String.join(", ", unknown));
        return problems;
    }

    private Optional<String> checkOpenFiles() throws IOException {
        if (openFiles == 0) throw new IOException("the system reports no limit");
        if (openFiles >= MIN_OPEN_FILES) return Optional.empty();
        return Optional.of("only " + openFiles + " files may be open: allow 100000 with ulimit -n or LimitNOFILE");
    }

    private Optional<String> checkFileSystem(Path dir) throws IOException {
        var mount = mountOf(dir, proc);
        return mount.findLoss(dir)
                .or(() -> mount.type().equals("ext4") || mount.type().equals("xfs")
                        ? Optional.empty()
                        : Optional.of("%s is on %s, where durability is untested: use ext4 or XFS"
                                .formatted(dir, mount.type())));
    }

    private record Mount(String type, List<String> options) {

        /// How acknowledged records in a directory of this mount are lost, with the remedy.
        Optional<String> findLoss(Path dir) {
            var where = dir + " is on " + type;
            return switch (type) {
                case "tmpfs", "ramfs" -> Optional.of(where + ", so a reboot loses all records: use a disk");
                case "overlay" ->
                    Optional.of(where + ", so the records are deleted with the container: mount a volume");
                default ->
                    options.contains("nobarrier")
                            ? Optional.of(
                                    where
                                            + " with nobarrier, so a power failure can lose acknowledged records: remove that mount option")
                            : Optional.empty();
            };
        }
    }

    /// The innermost mount above a directory, which need not exist yet; of two mounts at one place, the later.
    private static Mount mountOf(Path dir, Path proc) throws IOException {
        var existing = dir.toAbsolutePath();
        while (Files.notExists(existing)) existing = existing.resolve("..").normalize();
        var mounts = new HashMap<String, Mount>();
        for (var line : Files.readAllLines(proc.resolve("self/mounts"))) {
            var fields = line.split(" ", -1); // device, directory, type, options
            if (fields.length > 3)
                mounts.put(fields[1].replace("\\040", " "), new Mount(fields[2], List.of(fields[3].split(",", -1))));
        }
        for (var parent = existing.toRealPath(); parent != null; parent = parent.getParent()) {
            var mount = mounts.get(parent.toString());
            if (mount != null) return mount;
        }
        throw new IOException("nothing is mounted above " + dir);
    }

    private Optional<String> checkMemory() {
        if (heapBytes <= memoryBytes / 2) return Optional.empty();
        return Optional.of("the heap may take %d of %d MiB, which leaves too little for buffers and the page cache:"
                        .formatted(heapBytes >> 20, memoryBytes >> 20)
                + " lower -Xmx, or add memory");
    }

    private Optional<String> checkSwap() throws IOException {
        var swaps = proc.resolve("swaps"); // a heading, and a line for each device; missing if Linux cannot swap
        long swappiness = kernelSetting("vm/swappiness");
        if (swappiness <= MAX_SWAPPINESS
                || Files.notExists(swaps)
                || Files.readAllLines(swaps).size() <= 1) return Optional.empty();
        return Optional.of("vm.swappiness is " + swappiness
                + ", and a node that waits for swap is fenced: run sysctl vm.swappiness=1");
    }

    private Optional<String> checkBacklog() throws IOException {
        long backlog = kernelSetting("net/core/somaxconn");
        if (backlog >= MIN_BACKLOG) return Optional.empty();
        return Optional.of("net.core.somaxconn is " + backlog + ", so clients that reconnect together have to wait:"
                + " run sysctl net.core.somaxconn=4096");
    }

    /// These files must be read with a single call, which [Files#readString] does not do.
    private long kernelSetting(String name) throws IOException {
        return Long.parseLong(
                String.join("", Files.readAllLines(proc.resolve("sys").resolve(name))));
    }
}
