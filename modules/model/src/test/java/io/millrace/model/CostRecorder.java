package io.millrace.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Timer;
import java.util.TimerTask;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/// Writes what each test class costs to `target/test-costs`, for `testing/test-times`.
///
/// A class is charged for the threads that run its tests, and for the processes that these threads start. Processes
/// are sampled, so very short ones are missed. Synchronized: the threads of all tests and the sampler share it.
public final class CostRecorder implements TestExecutionListener {

    private static final long SAMPLE_INTERVAL_MS = 500;
    private static final int SAMPLES_PER_SEARCH = 20;
    private static final Path DIRECTORY = Path.of("target", "test-costs");

    private final Map<String, Cost> costs = new HashMap<>();
    private final Map<Thread, Worker> workers = new HashMap<>();
    private final Map<Path, Cost> owners = new HashMap<>();
    private final Timer sampler = new Timer("test-costs", true);
    private int samples;

    private static final class Cost {
        final long startNs = System.nanoTime();
        long endNs = startNs;
        long threadCpuNs;
        final ProcessUsage processes = new ProcessUsage();
    }

    /// A thread of JUnit. While it waits for the tests of one class, it may run those of another.
    private static final class Worker {
        final Path thread = ProcessUsage.currentThread();
        final Deque<Cost> running = new ArrayDeque<>();
        long chargedNs;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        var task = new TimerTask() {
            @Override
            public void run() {
                sample();
            }
        };
        sampler.schedule(task, SAMPLE_INTERVAL_MS, SAMPLE_INTERVAL_MS);
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        costOf(test).ifPresent(cost -> chargeCurrentThread().running.push(cost));
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (costOf(test).isPresent()) chargeCurrentThread().running.pop().endNs = System.nanoTime();
    }

    private Optional<Cost> costOf(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().stream()
                .skip(1) // the engine
                .findFirst()
                .map(type -> costs.computeIfAbsent(type.getValue(), _ -> new Cost()));
    }

    private Worker chargeCurrentThread() {
        var worker = workers.computeIfAbsent(Thread.currentThread(), _ -> new Worker());
        long cpuNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        if (!worker.running.isEmpty()) worker.running.getFirst().threadCpuNs += cpuNs - worker.chargedNs;
        worker.chargedNs = cpuNs;
        return worker;
    }

    private synchronized void sample() {
        boolean withDescendants = ++samples % SAMPLES_PER_SEARCH == 0;
        if (withDescendants) owners.keySet().removeIf(Files::notExists); // process ids are used again
        for (var worker : workers.values()) {
            if (worker.running.isEmpty()) continue;
            for (var child : ProcessUsage.childrenOf(worker.thread))
                owners.computeIfAbsent(child, _ -> worker.running.getFirst())
                        .processes
                        .sample(child, withDescendants);
        }
    }

    /// A file for each class: its milliseconds, the CPU milliseconds of threads and of processes, and its processes.
    @Override
    public synchronized void testPlanExecutionFinished(TestPlan plan) {
        try {
            Files.createDirectories(DIRECTORY);
            for (var entry : costs.entrySet()) {
                var cost = entry.getValue();
                Files.writeString(
                        DIRECTORY.resolve(entry.getKey()),
                        "%d %d %d %d%n"
                                .formatted(
                                        (cost.endNs - cost.startNs) / 1_000_000,
                                        cost.threadCpuNs / 1_000_000,
                                        cost.processes.cpuMs(),
                                        cost.processes.count()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
