package io.millrace.sim.readers;

import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.SimKafkaClient;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An application with a group of its own, through all its restarts.
final class Application {

    final Cell cell;
    final String group;
    final String topic;

    /// For each record.
    final int workMs;

    /// The records that it has processed in this phase of the run.
    final List<String> processed = new ArrayList<>();

    private final SimulationContext simulation;
    private final Set<Integer> newPartitions = new TreeSet<>();
    private final Set<String> ignored = new HashSet<>();
    private @Nullable ConsumerProcess process;
    private boolean hasCommitted;
    private boolean hasBegunAtEnd;
    private boolean hadPositionWithoutEpoch;

    Application(Cell cell, String group, String topic, int workMs, SimulationContext simulation) {
        this.cell = cell;
        this.group = group;
        this.topic = topic;
        this.workMs = workMs;
        this.simulation = simulation;
    }

    /// Unless it runs.
    void start(SimKafkaClient client, SplittableRandom random) {
        if (isRunning()) return;
        if (!hasCommitted) newPartitions.clear();
        process = new ConsumerProcess(this, client, random);
    }

    void stop() {
        if (process != null) process.stop();
    }

    boolean isRunning() {
        return process != null && !process.hasExited();
    }

    boolean hasBegun() {
        return process == null || process.hasBegun();
    }

    boolean isQuiet(int partitions) {
        return process == null || process.isQuiet(partitions);
    }

    /// For the plain topic. A growth in key order promises that existing groups miss nothing in new partitions.
    void onGrowth(int from, int to) {
        if (hasCommitted || isRunning()) IntStream.range(from, to).forEach(newPartitions::add);
    }

    boolean beginsAtZero(int partition) {
        return newPartitions.contains(partition);
    }

    /// For the plain topic: the tested topic no longer has these records.
    void ignore(List<String> records) {
        ignored.addAll(records);
    }

    void onBegunAtEnd() {
        hasBegunAtEnd = true;
    }

    /// Whether it has chosen the end of a partition in this phase.
    boolean hasBegunAtEnd() {
        return hasBegunAtEnd;
    }

    /// At the end of the previous phase.
    boolean hadPositionWithoutEpoch() {
        return hadPositionWithoutEpoch;
    }

    void endPhase() {
        hadPositionWithoutEpoch =
                cell.presence() == Cell.Presence.RUNNING && process != null && process.hasPositionWithoutEpoch();
        processed.clear();
        hasBegunAtEnd = false;
    }

    void onCommit() {
        hasCommitted = true;
    }

    void onProcessed(String record) {
        trace("gets " + record);
        if (!ignored.contains(record)) processed.add(record);
    }

    void trace(String event) {
        simulation.trace(() -> group + " " + event);
    }
}
