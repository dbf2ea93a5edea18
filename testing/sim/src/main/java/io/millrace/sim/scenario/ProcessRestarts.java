package io.millrace.sim.scenario;

import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimClock;
import io.millrace.sim.SimCrash;
import io.millrace.sim.SimDisk;
import io.millrace.sim.SimFileIoExecutor;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs several processes one after the other on the same fault-free disk. Each one closes in order, is killed
/// or loses power, either between two steps or in the middle of any disk change, including those at startup and
/// shutdown.
final class ProcessRestarts {

    private static final long NEVER = Long.MAX_VALUE;

    /// [#crashSoon] crashes the process within this many disk changes.
    private static final int MAX_CHANGES_UNTIL_CRASH = 60;

    /// The maximum number of times per process that other work runs while a file is being synced.
    private static final int MAX_INTERRUPTIONS = 20;

    /// The simulated processes. Only one runs at a time.
    interface ProcessHarness {

        /// Starts a process on the disk that the previous one left.
        void start(SimDisk disk, SimFileIoExecutor fileExecutor) throws IOException;

        void step() throws IOException;

        /// Runs other work while a file thread waits for a sync.
        void runDuringSync() throws IOException;

        /// Shuts the process down in order.
        void close() throws IOException;

        /// Exceptions that the threads of the process did not handle.
        Iterable<Throwable> defects();

        /// Called after the process has ended.
        ///
        /// @param isClosed       whether it had shut down in order
        /// @param isPowerFailure whether the machine lost power
        void onEnded(boolean isClosed, boolean isPowerFailure);
    }

    private final SplittableRandom random;
    private final SimClock clock;
    private final @Nullable Consumer<String> trace;
    private final int processCount;
    private final int maxSteps;
    private final int powerFailuresInTen;
    private final boolean directoriesAreJournaled;
    private SimDisk disk;
    private int remainingInterruptions;
    private boolean isLast;
    private boolean isClosing;

    /// @param maxSteps           the maximum number of steps per process
    /// @param areAlwaysJournaled whether directory changes always survive in order
    ProcessRestarts(
            SplittableRandom random,
            SimClock clock,
            int maxSteps,
            boolean areAlwaysJournaled,
            @Nullable Consumer<String> trace) {
        this.random = random;
        this.clock = clock;
        this.trace = trace;
        this.processCount = 2 + random.nextInt(3);
        this.maxSteps = maxSteps / 6 + random.nextInt(maxSteps * 5 / 6);
        this.powerFailuresInTen = random.nextInt(11);
        this.directoriesAreJournaled = areAlwaysJournaled || random.nextInt(3) > 0;
        this.disk = new SimDisk(clock, random.split());
    }

    /// @throws InvariantViolation when an invariant does not hold
    void run(ProcessHarness processes) {
        trace(() -> "%d processes of %d steps, %d power failures in ten crashes, directory changes %s"
                .formatted(
                        processCount,
                        maxSteps,
                        powerFailuresInTen,
                        directoriesAreJournaled ? "in order" : "out of order"));
        for (int process = 1; process <= processCount; process++) {
            isLast = process == processCount;
            boolean isClosed = runProcess(processes);
            checkDefects(processes, null);
            boolean isPowerFailure = random.nextInt(10) < powerFailuresInTen;
            trace(() -> isPowerFailure ? "power failure" : "process end");
            processes.onEnded(isClosed, isPowerFailure);
            disk = isPowerFailure ? disk.afterPowerFailure(directoriesAreJournaled) : disk.afterKill();
        }
    }

    /// @return whether the process has shut down in order
    private boolean runProcess(ProcessHarness processes) {
        var fileExecutor = new SimFileIoExecutor(clock, random);
        disk.crashAtChange(isLast ? NEVER : drawCrashChange());
        if (trace != null) disk.trace(line -> trace.accept("    disk " + line));
        disk.duringSync(() -> runDuringSync(processes, fileExecutor));
        remainingInterruptions = MAX_INTERRUPTIONS;
        isClosing = false;
        try {
            processes.start(disk, fileExecutor);
            for (int i = 0; i < maxSteps; i++) {
                processes.step();
                checkDefects(processes, null);
            }
            if (!isLast && random.nextInt(3) > 0) return false;
            isClosing = true;
            processes.close();
            checkFilesClosed();
            return true;
        } catch (SimCrash e) {
            trace(() -> "crash " + e.getMessage());
            return false;
        } catch (IOException e) {
            throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + e, e);
        } catch (RuntimeException | Error e) {
            checkDefects(processes, e);
            throw e;
        }
    }

    /// Crashes the process soon, because the operation in progress is worth interrupting.
    void crashSoon() {
        if (!isLast) disk.crashAtChange(disk.changeCount() + 1 + random.nextInt(MAX_CHANGES_UNTIL_CRASH));
    }

    private void checkFilesClosed() {
        var open = disk.openFiles();
        if (!open.isEmpty()) throw new InvariantViolation("X5", "files left open after shutdown: " + open);
    }

    private long drawCrashChange() {
        return switch (random.nextInt(4)) {
            case 0 -> NEVER;
            case 1 -> 1 + random.nextInt(60);
            default -> 1 + random.nextInt(600);
        };
    }

    private void runDuringSync(ProcessHarness processes, SimFileIoExecutor fileExecutor) {
        if (!fileExecutor.isRunning() || isClosing || remainingInterruptions == 0 || random.nextInt(3) > 0) return;
        remainingInterruptions--;
        try {
            processes.runDuringSync();
        } catch (IOException e) {
            throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + e, e);
        }
    }

    private static void checkDefects(ProcessHarness processes, @Nullable Throwable thrown) {
        if (thrown instanceof InvariantViolation violation) throw violation;
        if (thrown != null) throw new InvariantViolation("X5", "unexpected exception: " + thrown, thrown);
        for (var defect : processes.defects())
            throw new InvariantViolation("X5", "uncaught exception in a thread: " + defect, defect);
    }

    void trace(Supplier<String> what) {
        if (trace != null) trace.accept(what.get());
    }
}
