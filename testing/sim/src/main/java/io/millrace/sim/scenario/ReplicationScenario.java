package io.millrace.sim.scenario;

import io.millrace.config.ConfigValues;
import io.millrace.disk.TransientDiskException;
import io.millrace.replica.read.ReadContext;
import io.millrace.sim.InvariantViolation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Replicates one partition on three nodes, with idempotent producers that retry until acknowledged, and a
/// consumer. Meanwhile nodes crash, pause, are partitioned from the network and return, leaders are elected,
/// a node has too many open files for a while, and sometimes a disk corrupts data. Checks every node:
///
/// - Acknowledged records are present once, at their acknowledged offsets, and so are records that the consumer
///   has read.
/// - Every node that can be elected leader has all of them on its disk, at any time.
/// - After all faults are healed, every batch is acknowledged and all nodes have the same bytes.
///
/// The seed determines the whole run. [#run] throws an [InvariantViolation] when an invariant does not hold.
public final class ReplicationScenario {

    private static final int NODE_COUNT = 3;
    private static final int MAX_STEPS = 1_500;

    /// Corruption may be found only when segments are verified. That takes more steps.
    private static final int MAX_STEPS_WITH_CORRUPTION = 10_000;

    private static final int MAX_STEPS_TO_HEAL = 60_000;

    private final SplittableRandom random;
    private final SimCluster cluster;
    private final CommittedRecords committedRecords;
    private final List<SimClient> clients = new ArrayList<>();
    private final EventProbabilities<Event> probabilities;
    private long readPosition;
    private int readerEpoch;

    /// Creates the scenario for `seed`, and reports each step to `trace` unless it is null.
    public ReplicationScenario(long seed, @Nullable Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        var values = ConfigValues.of(Map.of(
                "durability", random.nextInt(4) == 0 ? "page-cache" : "fsync",
                "index.interval.bytes", Integer.toString(random.nextInt(600)),
                "segment.ms", Integer.toString(20 + random.nextInt(random.nextBoolean() ? 300 : 5_000)),
                "log.scrub.interval.ms", "1000",
                "replica.lag.time.max.ms", Integer.toString(600 + random.nextInt(10_000))));
        this.cluster = new SimCluster(random.split(), NODE_COUNT, values, trace);
        this.committedRecords = new CommittedRecords(cluster);
        this.probabilities = Event.probabilities(random.split());
        for (int id = 1 + random.nextInt(3); id > 0; id--) {
            clients.add(new SimClient(cluster, committedRecords, random.split(), id));
        }
    }

    /// @throws InvariantViolation when an invariant does not hold
    public void run() {
        start();
        int steps = random.nextInt(cluster.corruptsData() ? MAX_STEPS_WITH_CORRUPTION : MAX_STEPS);
        for (int i = 0; i < steps; i++) {
            step();
            committedRecords.checkNodes();
        }
        heal();
        checkNodes();
    }

    /// The random events, with their average weights.
    private enum Event {
        RUN_TASK(500),
        DELIVER_MESSAGE(250),
        PRODUCE(100),
        HEARTBEAT(50),
        SEND_METADATA(50),
        HANDLE_CONTROLLER_REQUEST(30),
        PASS_TIME(30),
        PASS_LONG_TIME(4),
        FENCE(10),
        CONSUME(10),
        CLIENT_TIMEOUT(3),
        CRASH(1),
        CRASH_SOON(1),
        STOP(1),
        START(20),
        PAUSE(3),
        PARTITION_NODE(3),
        BREAK_CONNECTION(3),
        CORRUPT_DISK(2),
        EXHAUST_FILES(2),
        RELEASE_FILES(4),
        DELETE_RECORDS(2);

        private static final Set<Event> REQUIRED = Set.of(
                RUN_TASK,
                DELIVER_MESSAGE,
                PRODUCE,
                HEARTBEAT,
                SEND_METADATA,
                HANDLE_CONTROLLER_REQUEST,
                PASS_TIME,
                START);
        private final int weight;

        Event(int weight) {
            this.weight = weight;
        }

        static EventProbabilities<Event> probabilities(RandomGenerator random) {
            var weights = new EnumMap<Event, Integer>(Event.class);
            for (var event : values()) weights.put(event, event.weight);
            return new EventProbabilities<>(random, weights, REQUIRED);
        }
    }

    private void start() {
        for (var node : cluster.nodes()) {
            node.start();
            cluster.controller().heartbeat(node);
        }
        cluster.controller().createPartition();
        for (int i = 0; !isHealed(); i++) {
            if (i == MAX_STEPS_TO_HEAL)
                throw new InvariantViolation("L3", "the replicas are not in sync after startup: " + cluster.nodes());
            stepWithoutFaults(i);
        }
    }

    private boolean isAllInSync() {
        return cluster.partitionState().inSync().size() == NODE_COUNT;
    }

    private void step() {
        var node = cluster.nodes().get(random.nextInt(NODE_COUNT));
        switch (probabilities.draw()) {
            case RUN_TASK -> runSome(node::step);
            case DELIVER_MESSAGE -> runSome(cluster.network()::step);
            case PRODUCE -> randomClient().step(true);
            case HEARTBEAT -> cluster.controller().heartbeat(node);
            case SEND_METADATA -> cluster.controller().sendMetadata(node);
            case HANDLE_CONTROLLER_REQUEST -> cluster.controller().handleRequest();
            case PASS_TIME -> cluster.clock().advance(random.nextInt(60));
            case PASS_LONG_TIME -> cluster.clock().advance(random.nextInt(3_000));
            case FENCE -> cluster.controller().fenceTimedOut();
            case CONSUME -> read(node);
            case CLIENT_TIMEOUT -> randomClient().timeOut();
            case START -> startNode(node);
            case PAUSE -> node.setPaused(!node.isPaused());
            case PARTITION_NODE -> node.setDisconnected(!node.isDisconnected());
            case BREAK_CONNECTION -> cluster.network().breakRandomConnection();
            case DELETE_RECORDS -> deleteRecords(node);
            case CORRUPT_DISK -> cluster.nodes().forEach(SimReplicaNode::corruptDisk);
            case EXHAUST_FILES -> node.setTooManyOpenFiles(true);
            case RELEASE_FILES -> node.setTooManyOpenFiles(false);
            case CRASH -> node.crash();
            case CRASH_SOON -> node.crashSoon();
            case STOP -> node.stop();
        }
    }

    /// Runs `step` once, so that any event can happen before the next. With a corrupting disk it often runs
    /// several times, because those runs need more steps.
    private void runSome(BooleanSupplier step) {
        int max = cluster.corruptsData() && random.nextBoolean() ? 1 + random.nextInt(20) : 1;
        while (max > 0 && step.getAsBoolean()) max--;
    }

    private SimClient randomClient() {
        return clients.get(random.nextInt(clients.size()));
    }

    private static void startNode(SimReplicaNode node) {
        if (!node.isAlive()) node.start();
    }

    /// Deletes records if this node leads, as a DeleteRecords request would, then applies retention.
    private void deleteRecords(SimReplicaNode node) {
        var partition = node.partition();
        if (partition == null || !partition.isLeader() || partition.highWatermark() == 0) return;
        long before = 1 + random.nextLong(partition.highWatermark());
        committedRecords.onDeleted(before);
        cluster.trace(() -> "delete records before offset %d".formatted(before));
        node.execute(() -> {
            try {
                if (partition.isLeader()) partition.deletions().deleteBefore(before);
            } catch (TransientDiskException e) {
                cluster.trace(() -> "%s cannot delete records now: %s".formatted(node, e));
            } catch (IOException e) {
                throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + e, e);
            }
            node.shard().applyRetention(() -> {});
        });
    }

    /// Reads as a consumer that knows the latest leader epoch any node has reported.
    private void read(SimReplicaNode node) {
        var partition = node.partition();
        if (partition == null) return;
        readerEpoch = Math.max(readerEpoch, partition.state().leaderEpoch());
        readPosition = committedRecords.read(
                node, readPosition, new ReadContext.Consumer(readerEpoch, -1, random.nextBoolean()));
    }

    /// Ends all faults, then waits until all batches are acknowledged and every node has every record.
    private void heal() {
        cluster.trace(() -> "all faults are healed");
        cluster.heal();
        cluster.nodes().forEach(node -> node.setTooManyOpenFiles(false));
        // a process may have given up repairing its log while its disk corrupted more of it; the next process
        // tries again
        cluster.nodes().stream().filter(SimReplicaNode::hasCorruptedData).forEach(SimReplicaNode::stop);
        for (int i = 0; i < MAX_STEPS_TO_HEAL; i++) {
            stepWithoutFaults(i);
            for (var client : clients) client.step(false);
            committedRecords.checkNodes();
            if (i % 50 == 0 && isHealed()) return;
        }
        throw new InvariantViolation(
                "L3",
                "the cluster does not recover: %s, %s, %s"
                        .formatted(cluster.partitionState(), cluster.nodes(), clients));
    }

    /// Runs some of all pending work without any faults.
    private void stepWithoutFaults(int iteration) {
        for (var node : cluster.nodes()) {
            startNode(node);
            if (iteration % 20 == 0) cluster.controller().heartbeat(node);
            if (iteration % 20 == 0) cluster.controller().sendMetadata(node);
            node.step();
        }
        cluster.network().step();
        cluster.controller().handleRequest();
        if (iteration % 10 == 0) cluster.clock().advance(random.nextInt(20));
        if (iteration % 100 == 0) cluster.controller().fenceTimedOut();
    }

    private boolean isHealed() {
        if (!isAllInSync() || !clients.stream().allMatch(SimClient::isDone)) return false;
        long end = -1;
        for (var node : cluster.nodes()) {
            var partition = node.partition();
            if (partition == null || partition.highWatermark() != partition.logEndOffset()) return false;
            if (!partition.state().equals(cluster.partitionState())) return false;
            if (!cluster.controller().isActive(node)) return false;
            if (end >= 0 && partition.logEndOffset() != end) return false;
            end = partition.logEndOffset();
        }
        return cluster.nodes().stream().allMatch(node -> !node.hasCorruptedData() || isReadable(node));
    }

    private void checkNodes() {
        for (var node : cluster.nodes()) {
            if (!isReadable(node))
                throw new InvariantViolation("R1", "not all committed records of %s can be read".formatted(node));
        }
        committedRecords.checkAcknowledged();
    }

    /// Whether all committed records can be read from the node.
    private boolean isReadable(SimReplicaNode node) {
        var partition = node.partition();
        if (partition == null) return false;
        long at = partition.logStartOffset();
        long end = partition.highWatermark();
        while (at < end) {
            long next = committedRecords.read(node, at, new ReadContext.Consumer(-1, -1, true));
            if (next == at) return false;
            at = next;
        }
        return true;
    }
}
