package io.millrace.sim.scenario;

import io.millrace.log.Log;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.log.directory.StoredPartition;
import io.millrace.model.metrics.Metrics;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimClock;
import io.millrace.sim.SimCrash;
import io.millrace.sim.SimDisk;
import io.millrace.sim.SimDiskFault;
import io.millrace.sim.SimFileIoExecutor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Runs several processes one after the other on the same log directory. Each appends, flushes, trims and
/// truncates logs, creates and deletes partitions, and ends at an arbitrary point. The next process recovers
/// from the disk, and the recovered logs are compared with what was guaranteed before.
///
/// The seed determines the whole run. [#run] throws an [InvariantViolation] when an invariant does not hold.
public final class CrashScenario {

    private static final Path DIR = Path.of("/data");
    private static final NodeIdentity IDENTITY = new NodeIdentity("sim", 1);

    /// The maximum number of operations per process that run while a file is being synced.
    private static final int MAX_INTERRUPTIONS = 20;

    private static final long NEVER = Long.MAX_VALUE;

    private final SplittableRandom random;
    private final CrashScenarioConfig config;
    private final Consumer<String> trace;
    private final boolean isTraced;
    private final SimClock clock = new SimClock();
    private final ExpectedPartitions partitions;
    private final Queue<Runnable> loopTasks = new ArrayDeque<>();
    private final LogOperations operations;
    private final long fixedCrashChange;
    private SimDisk disk;
    private SimFileIoExecutor fileExecutor;
    private @Nullable LogDirectory logDir;
    private boolean wasClosedCleanly;
    private boolean isClosing;
    private boolean hasCrashed;
    private int remainingInterruptions;

    /// Creates the scenario for `seed`.
    public CrashScenario(long seed) {
        this(new SplittableRandom(seed), null, 0, null);
    }

    /// Creates the scenario for `seed`, and reports each step to `trace`.
    public CrashScenario(long seed, Consumer<String> trace) {
        this(new SplittableRandom(seed), null, 0, trace);
    }

    /// @param config           null to draw the configuration from the seed
    /// @param fixedCrashChange the disk change at which the first process crashes; later ones do not crash. 0 to
    ///                         draw crashes from the seed
    CrashScenario(
            SplittableRandom random,
            @Nullable CrashScenarioConfig config,
            long fixedCrashChange,
            @Nullable Consumer<String> trace) {
        this.random = random;
        this.fixedCrashChange = fixedCrashChange;
        this.config = config == null ? CrashScenarioConfig.random(random) : config;
        this.partitions = new ExpectedPartitions(DIR, random);
        this.trace = trace == null ? _ -> {} : trace;
        this.isTraced = trace != null;
        this.disk = new SimDisk(clock, random.split());
        this.fileExecutor = new SimFileIoExecutor(clock, random);
        this.operations = new LogOperations(random, clock, trace);
    }

    /// Whether the first process crashed in the middle of a disk change.
    boolean hasCrashed() {
        return hasCrashed;
    }

    /// @throws InvariantViolation when an invariant does not hold
    public void run() {
        trace(() -> config.toString());
        for (int process = 0; process < config.processes(); process++) {
            boolean isLast = process + 1 == config.processes();
            runProcess(crashChange(process, isLast), isLast);
        }
    }

    private long crashChange(int process, boolean isLast) {
        if (fixedCrashChange > 0) return process == 0 ? fixedCrashChange : NEVER;
        return isLast ? NEVER : drawCrashChange();
    }

    private long drawCrashChange() {
        return switch (random.nextInt(4)) {
            case 0 -> NEVER;
            case 1 -> 1 + random.nextInt(60);
            default -> 1 + random.nextInt(600);
        };
    }

    private void runProcess(long crash, boolean isLast) {
        disk.crashAtChange(crash);
        if (isTraced) disk.trace(line -> trace.accept("    disk " + line));
        disk.duringSync(this::runDuringSync);
        try {
            startProcess();
            for (int i = 0; i < config.maxSteps(); i++) runStep();
            if (isLast || random.nextInt(3) == 0) {
                close();
                checkDefects(null);
                return;
            }
            onCrash("between two operations");
        } catch (SimCrash e) {
            hasCrashed = true;
            onCrash(String.valueOf(e.getMessage()));
        } catch (RuntimeException | Error e) {
            checkDefects(e);
        }
    }

    /// A log may throw only `IOException`, and its threads must not throw anything.
    private void checkDefects(@Nullable Throwable thrown) {
        if (thrown instanceof InvariantViolation violation) throw violation;
        if (thrown != null) throw new InvariantViolation("X5", "unexpected exception: " + thrown, thrown);
        for (var defect : fileExecutor.failures())
            throw new InvariantViolation("X5", "uncaught exception in a thread: " + defect, defect);
    }

    // ---- starting a process

    private void startProcess() {
        fileExecutor = new SimFileIoExecutor(clock, random);
        loopTasks.clear();
        isClosing = false;
        remainingInterruptions = MAX_INTERRUPTIONS;
        partitions.onProcessStarted();
        try {
            boolean wasClosed = wasClosedCleanly;
            wasClosedCleanly = false;
            var opened = LogDirectory.open(DIR, IDENTITY, dependencies());
            logDir = opened;
            trace(() -> "the log directory is open");
            if (wasClosed && !opened.hadCleanShutdown())
                throw new InvariantViolation("R13", "the clean shutdown marker is lost");
            deleteAgain(opened, partitions.checkStored(opened.storedPartitions()));
        } catch (IOException e) {
            throw new InvariantViolation("R1", "the log directory cannot be opened", e);
        }
        if (partitions.all().isEmpty()) partitions.create(0);
        partitions.all().forEach(this::open);
        if (random.nextInt(3) > 0) runAllPending();
        drawFaults();
    }

    private LogDirDependencies dependencies() {
        var limits =
                LogDirLimits.DEFAULT.withReserveBytes(0).withGroupCommit(CrashScenarioConfig.randomGroupCommit(random));
        return new LogDirDependencies(
                disk, clock, Metrics.NONE, fileExecutor, () -> new Uuid(77, partitions.nextNumber()), limits);
    }

    private LogDirectory logDir() {
        var open = logDir;
        if (open == null) throw new IllegalStateException("the log directory is not open");
        return open;
    }

    /// Sometimes deletes partitions again whose deletion was interrupted.
    private void deleteAgain(LogDirectory opened, List<StoredPartition> deleted) {
        for (var found : deleted) {
            if (!random.nextBoolean()) continue;
            trace(() -> "delete again: " + found);
            opened.delete(found.topicId(), found.topic(), found.partition());
        }
    }

    private void open(ExpectedLog expected) {
        trace(() -> "open " + expected);
        logDir().openLog(
                        expected.topicId,
                        expected.topic,
                        expected.partition,
                        CrashScenarioConfig.randomLogConfig(random, expected.durability),
                        loopTasks::add,
                        opened -> onOpened(expected, opened));
    }

    private void onOpened(ExpectedLog expected, LogOpenResult opened) {
        try {
            switch (opened) {
                case LogOpenResult.Ready(var log) -> {
                    trace(() -> "opened " + log);
                    new ExpectedLogCheck(expected, log).checkRecovered(config.directoriesAreJournaled());
                    if (!expected.wasOpened) partitions.onCreated(expected, disk);
                    expected.log = log;
                }
                case LogOpenResult.Failed(var cause) -> {
                    if (isClosing) return;
                    if (cause.getCause() instanceof RuntimeException defect) checkDefects(defect);
                    if (disk.failureCount() == 0) {
                        throw new InvariantViolation("R1", "the log cannot be opened: " + expected, cause);
                    }
                    trace(() -> "opening failed: " + cause);
                }
            }
        } catch (IOException e) {
            onFailure(expected, e);
        }
    }

    private void drawFaults() {
        if (config.faultyDiskOneIn() == 0 || random.nextInt(config.faultyDiskOneIn()) > 0) return;
        int nth = 1 + random.nextInt(60);
        switch (random.nextInt(4)) {
            case 0 -> disk.addFault(new SimDiskFault(SimDiskFault.Kind.SYNC, _ -> true, nth, 1 + random.nextInt(3)));
            case 1 -> disk.addFault(new SimDiskFault(SimDiskFault.Kind.WRITE, _ -> true, nth, 1 + random.nextInt(3)));
            case 2 -> disk.addFault(new SimDiskFault(SimDiskFault.Kind.READ, _ -> true, nth, 1));
            default -> disk.failWritesBeyond(disk.totalBytes(DIR) - disk.freeBytes(DIR) + random.nextInt(20_000));
        }
        trace(() -> "disk faults or a full disk will occur");
    }

    // ---- one step

    private void runStep() {
        int dice = random.nextInt(100);
        if (dice < 18) {
            fileExecutor.step();
            runLoopTasks();
        } else if (dice < 22) {
            clock.advance(random.nextInt(1_500));
        } else if (dice < 24) {
            runAllPending();
        } else if (dice == 24) {
            createOrDelete();
        } else {
            runOnLog(dice);
        }
        checkLogs();
    }

    private void runOnLog(int dice) {
        var expected = randomOpenLog();
        if (expected == null) return;
        try {
            runOnLog(dice, expected, logOf(expected));
        } catch (IOException e) {
            onFailure(expected, e);
        }
    }

    private void runOnLog(int dice, ExpectedLog expected, Log log) throws IOException {
        if (expected.hasFailed) {
            operations.checkStillFails(expected, log);
        } else if (dice < 70) {
            operations.append(expected, log);
        } else if (dice < 86) {
            operations.write(expected, log);
        } else if (dice < 90) {
            operations.read(expected, log);
        } else if (dice < 92) {
            operations.advanceStartOffset(expected, log);
        } else if (dice < 95 && config.directoriesAreJournaled()) {
            operations.applyRetention(expected, log);
        } else if (dice < 97) {
            operations.truncate(expected, log);
        } else if (dice < 98 && random.nextBoolean()) {
            operations.flushIdle(expected, log, clock);
        } else if (dice < 98) {
            log.configure(CrashScenarioConfig.randomLogConfig(random, expected.durability));
        } else if (dice < 99) {
            operations.startEpoch(expected, log);
        } else {
            reopen(expected, log);
        }
    }

    /// The event loop continues while a file thread waits for a sync.
    private void runDuringSync() {
        if (!fileExecutor.isRunning() || isClosing || remainingInterruptions == 0 || random.nextInt(3) > 0) return;
        remainingInterruptions--;
        for (int i = random.nextInt(3); i >= 0; i--) runOnLog(25 + random.nextInt(61));
    }

    private void runLoopTasks() {
        for (var next = loopTasks.poll(); next != null; next = loopTasks.poll()) next.run();
    }

    private void runAllPending() {
        do {
            fileExecutor.runAllDue();
            runLoopTasks();
        } while (fileExecutor.step());
    }

    private @Nullable ExpectedLog randomOpenLog() {
        var open = partitions.all().stream()
                .filter(expected -> expected.log != null)
                .toList();
        return open.isEmpty() ? null : open.get(random.nextInt(open.size()));
    }

    private static Log logOf(ExpectedLog expected) {
        var log = expected.log;
        if (log == null) throw new IllegalStateException(expected + " is not open");
        return log;
    }

    private void reopen(ExpectedLog expected, Log log) throws IOException {
        trace(() -> "close " + expected.name());
        log.close();
        if (expected.hasFailed) return;
        expected.onClosed();
        expected.log = null;
        open(expected);
    }

    /// Deletes or creates a partition.
    private void createOrDelete() {
        int partition = random.nextInt(config.partitions());
        var expected = partitions.find(partition);
        if (expected == null) {
            open(partitions.create(partition));
        } else if (expected.log != null) {
            trace(() -> "delete " + expected);
            partitions.delete(expected);
            logDir().delete(expected.topicId, expected.topic, expected.partition);
        }
    }

    /// An operation on a log failed. If the log is unusable, all later operations must fail as well.
    private void onFailure(ExpectedLog expected, IOException why) {
        trace(() -> "%s failed: %s".formatted(expected.name(), why));
        if (disk.failureCount() == 0)
            throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + expected, why);
        var log = expected.log;
        if (log == null) return;
        if (log.isUsable()) {
            while (expected.endOffset > log.endOffset()) expected.removeLast();
            expected.startOffset = log.startOffset();
        } else {
            expected.hasFailed = true;
        }
    }

    private void checkLogs() {
        checkDefects(null);
        for (var expected : partitions.all()) {
            var log = expected.log;
            if (log == null) continue;
            if (!log.isUsable() && !expected.hasFailed) {
                onFailure(expected, new IOException("the log is unusable"));
            }
            // a write in progress at the time of the failure may still succeed, but no later one
            if (expected.hasFailed && expected.durableEndAtFailure == NEVER)
                expected.durableEndAtFailure = log.durableEnd();
            new ExpectedLogCheck(expected, log).checkOffsets();
        }
    }

    // ---- ending a process

    private void close() {
        trace(() -> "close the log directory");
        isClosing = true;
        runLoopTasks();
        logDir().close();
        runLoopTasks();
        boolean isSound = disk.failureCount() == 0;
        if (!disk.openFiles().isEmpty())
            throw new InvariantViolation("X5", "files left open after shutdown: " + disk.openFiles());
        if (isSound) partitions.onDirectoryClosed(disk);
        wasClosedCleanly = isSound;
        restartDisk(!(isSound || config.mayRestartAfterFault()) || random.nextInt(10) < config.powerFailuresInTen());
    }

    private void onCrash(String where) {
        checkDefects(null);
        boolean canRestart = disk.failureCount() == 0 || config.mayRestartAfterFault();
        boolean isPowerFailure = !canRestart || random.nextInt(10) < config.powerFailuresInTen();
        trace(() -> "%s: %s".formatted(isPowerFailure ? "power failure" : "kill", where));
        restartDisk(isPowerFailure);
    }

    private void restartDisk(boolean isPowerFailure) {
        // after a failed sync, the page cache may drop pages that were not written to the device
        if (isPowerFailure || disk.failureCount() > 0) partitions.loseUnsynced(disk);
        if (isPowerFailure) {
            disk = disk.afterPowerFailure(config.directoriesAreJournaled());
        } else {
            disk = disk.afterKill();
        }
    }

    private void trace(Supplier<String> what) {
        if (isTraced) trace.accept(what.get());
    }
}
