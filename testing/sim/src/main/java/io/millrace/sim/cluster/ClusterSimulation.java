package io.millrace.sim.cluster;

import io.millrace.config.CoordinatorSettings;
import io.millrace.config.DemotionSettings;
import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.ServerSettings;
import io.millrace.model.NodeRoles;
import io.millrace.rpc.ClusterKey;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.Timers;
import io.millrace.sim.workload.Workload;
import io.millrace.sim.workload.WorkloadContext;
import io.millrace.sim.workload.mix.TieredWorkloads;
import io.millrace.sim.workload.mix.Workloads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Simulates a cluster with its clients on one thread. For some simulated time, nodes crash, pause and are
/// partitioned while clients continue. Then all faults are healed, and the cluster must recover within a simulated
/// minute.
public final class ClusterSimulation implements Simulation {

    private static final int RECOVERY_TIMEOUT_MS = 60_000;
    private static final int START_TIMEOUT_MS = 30_000;
    private static final int FIRST_CLIENT_HOST = 11;
    private static final int STORE_POLL_MS = 100;

    /// The time in which all event loops of a node get its latest cluster image.
    private static final int IMAGE_PROPAGATION_MS = 100;

    /// The key of every simulated cluster.
    private static final ClusterKey CLUSTER_KEY =
            ClusterKey.parse("millrace-FfoptTuVDNe6n7je1vAJ-VhgpPKcqyTGhSYi76qH0eSJo1Fu");

    /// The server settings of every node.
    static final Map<String, String> SETTINGS = Map.of(
            CoordinatorSettings.OFFSETS_PARTITIONS.name(),
            "3",
            CoordinatorSettings.OFFSETS_RETENTION_CHECK.name(),
            "1000",
            CoordinatorSettings.TRANSACTION_PARTITIONS.name(),
            "3",
            CoordinatorSettings.SHARE_PARTITIONS.name(),
            "3",
            ServerSettings.CLEANER_BACKOFF.name(),
            "1000",
            ServerSettings.CLEANER_KEY_MAP_BYTES.name(),
            "1048576",
            DemotionSettings.PROBATION.name(),
            "500",
            ServerSettings.BALANCE.name(),
            "false");

    private static final Set<ClusterScenario> HAVE_FIVE_NODES =
            Set.of(ClusterScenario.REASSIGNMENTS, ClusterScenario.REMOVALS, ClusterScenario.ROLES);

    /// Further settings while the cluster balances itself.
    private static final Map<String, String> BALANCE_SETTINGS = Map.of(
            ServerSettings.BALANCE.name(), "true",
            ServerSettings.BALANCE_GRACE.name(), "4000",
            ServerSettings.BALANCE_MOVES.name(), "4");

    /// What happens to the nodes in [ClusterScenario#EXPIRY].
    private static final List<ClusterScenario> WITH_EXPIRY = List.of(
            ClusterScenario.FIXED, ClusterScenario.REASSIGNMENTS, ClusterScenario.REMOVALS, ClusterScenario.DISKS);

    private static final int MIN_COPIES = 3;
    private static final int LARGE_SIZE = 30;

    /// So many sequences of faults run at once in a large cluster, since few faults hit a voter or a leader.
    private static final int LARGE_FAULT_SEQUENCES = 4;

    private final SimulationContext simulation;
    private final SplittableRandom random;
    private final List<ClusterNode> nodes = new ArrayList<>();
    private final Nemesis nemesis;
    private final InvariantChecker invariantChecker;
    private final int faultPhaseMs;
    private final ClusterScenario scenario;
    private final Timers timers;
    private final boolean changesClocks;
    private final boolean hasQueue;
    private final boolean hasRollbacks;
    private final @Nullable TieringRun tiering;
    private int nextClientHost;

    /// @param trace receives a line for each event of interest; null for none
    public ClusterSimulation(long seed, @Nullable Consumer<String> trace) {
        this(ClusterScenario.FIXED, seed, trace);
    }

    /// @param trace receives a line for each event of interest; null for none
    public ClusterSimulation(ClusterScenario chosen, long seed, @Nullable Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        boolean hasExpiry = chosen == ClusterScenario.EXPIRY;
        var spec = chosen == ClusterScenario.TIERING ? TieringSpec.draw(random) : null;
        if (spec != null) {
            this.scenario = spec.nodes();
            this.timers = spec.timers();
        } else {
            this.scenario = hasExpiry ? WITH_EXPIRY.get(random.nextInt(WITH_EXPIRY.size())) : chosen;
            this.timers = hasExpiry ? Timers.drawShort(random) : Timers.LONG;
        }
        this.hasQueue = spec == null ? scenario == ClusterScenario.QUEUES : spec.mix() == TieredWorkloads.Mix.QUEUE;
        this.changesClocks = hasExpiry
                ? random.nextBoolean()
                : !hasQueue && scenario != ClusterScenario.DELAYS && scenario != ClusterScenario.ZONES;
        this.simulation = new SimulationContext(random.split(), trace);
        int size = spec != null ? spec.nodeCount() : drawSize();
        this.nextClientHost = Math.max(FIRST_CLIENT_HOST, size + 1);
        var serverSettings = new HashMap<>(SETTINGS);
        if (isBalanced()) serverSettings.putAll(BALANCE_SETTINGS);

        if (spec != null) serverSettings.putAll(spec.settings());
        serverSettings.putAll(timers.settings());
        boolean hasTimedWrites = scenario == ClusterScenario.SICKNESS || scenario == ClusterScenario.ZONES;
        // a run in which each write wakes a partition is costly
        if (!hasTimedWrites || random.nextBoolean()) serverSettings.putAll(Timers.dormancy(seed));
        if (scenario == ClusterScenario.SICKNESS) serverSettings.putAll(SicknessRun.SETTINGS);
        if (scenario == ClusterScenario.ZONES) serverSettings.putAll(ZonesRun.SETTINGS);
        this.hasRollbacks = !hasTimedWrites && !simulation.hasReliableDisks() && random.nextBoolean();
        if (hasRollbacks) serverSettings.putAll(DiskRollbacks.SETTINGS);
        var layers = LayeredServerConfig.of(serverSettings, new HostResources(1, 1 << 28, 1000, false, size));
        this.tiering = spec == null ? null : new TieringRun(spec, simulation, layers, size, random.split());
        var settings = new NodeSettings(
                CLUSTER_KEY,
                layers,
                1 + random.nextInt(2),
                scenario == ClusterScenario.DISKS ? 2 : 1,
                timers,
                tiering == null ? null : tiering.store());
        Host first = null;
        for (int id = 1; id <= size; id++) {
            var host = newHost(id);
            if (first == null) first = host;
            nodes.add(new ClusterNode(host, first, settings, random.split()));
        }
        if (scenario == ClusterScenario.ROLES
                || (scenario == ClusterScenario.SICKNESS && size == 5 && random.nextBoolean())) drawRoles();
        this.invariantChecker = new InvariantChecker(nodes);
        simulation.setObserver(invariantChecker);
        this.nemesis = new Nemesis(
                simulation, nodes, invariantChecker, random.split(), changesClocks, spec != null && spec.isHurried());
        this.faultPhaseMs = spec != null
                ? spec.faultPhaseMs()
                : 5_000 + random.nextInt(hasQueue || size == LARGE_SIZE ? 20_000 : 55_000);
    }

    private int drawSize() {

        if (scenario == ClusterScenario.LARGE) return LARGE_SIZE;
        if (scenario == ClusterScenario.ZONES) return random.nextInt(2, 10);
        if (scenario == ClusterScenario.SICKNESS) return random.nextInt(3) == 0 ? 5 : 3;
        return random.nextInt(5) == 0 || HAVE_FIVE_NODES.contains(scenario) ? 5 : 3;
    }

    @Override
    public void run() {
        ScopedValue.where(SimulationLogProvider.SIMULATION, simulation).run(this::runPhases);
    }

    private void drawRoles() {
        var second = random.nextBoolean() ? NodeRoles.CONTROLLER : NodeRoles.COMBINED;
        var roles = List.of(NodeRoles.CONTROLLER, second, NodeRoles.BROKER, NodeRoles.BROKER, NodeRoles.COMBINED);
        for (int i = 0; i < nodes.size(); i++) nodes.get(i).setRoles(roles.get(i));
    }

    private void runPhases() {
        if (scenario == ClusterScenario.SICKNESS) {
            var sickness = new SicknessRun(simulation, nodes, invariantChecker, random.split());
            recover(sickness.run(startNodes()));
        } else if (scenario == ClusterScenario.ZONES) {
            runZones();
        } else {
            recover(runFaults(startNodes()));
        }
    }

    /// In some runs, the usual faults follow the losses.
    private void runZones() {
        var zones = new ZonesRun(simulation, nodes, invariantChecker, random.split());
        var workloads = zones.run(startNodes());
        if (random.nextInt(4) == 0) {
            nemesis.start();
            runFor(faultPhaseMs / 2);
        }
        recover(workloads);
        zones.settle();
    }

    private WorkloadContext startNodes() {
        if (tiering != null) tiering.start(nodes, invariantChecker);
        boolean isGrowing = scenario == ClusterScenario.GROWTH || scenario == ClusterScenario.ZONES;
        // the nemesis starts the other nodes, as it restarts those that it has stopped
        var firstNodes = isGrowing ? nodes.subList(0, 1) : nodes;
        firstNodes.forEach(ClusterNode::start);
        await(
                "L3",
                "the cluster has started",
                START_TIMEOUT_MS,
                () -> firstNodes.stream().allMatch(ClusterSimulation::isReady));
        int brokers =
                (int) nodes.stream().filter(node -> node.roles().isBroker()).count();
        return new WorkloadContext(
                simulation, random.split(), brokers, isBalanced(), new NodeLeaderships(nodes), this::newClient);
    }

    private List<Workload> runFaults(WorkloadContext context) {
        var workloads = drawWorkloads(context);
        workloads.forEach(Workload::start);
        if (hasRollbacks) new DiskRollbacks(nodes, invariantChecker, random.split()).start();
        nemesis.start();
        if (scenario == ClusterScenario.LARGE) for (int i = 1; i < LARGE_FAULT_SEQUENCES; i++) nemesis.startFaults();
        if (scenario == ClusterScenario.DISKS)
            new SecondDiskFaults(simulation, nodes, invariantChecker, random.split(), faultPhaseMs).start();
        if (random.nextBoolean())
            nodes.forEach(node -> new FileFaults(node, invariantChecker, random.split(), faultPhaseMs).start());
        runFor(faultPhaseMs);
        return workloads;
    }

    private void recover(List<Workload> workloads) {
        nemesis.healAll();
        if (hasRollbacks) simulation.raft().stopWaitingFor(invariantChecker::isRemoved);
        boolean isStoreDown = tiering != null && tiering.mayStayDown();
        long recoveredByMs = simulation.eventQueue().elapsedMs() + RECOVERY_TIMEOUT_MS;
        await("L3", "all nodes have the same cluster image", recoveredByMs, this::haveSameImage);
        runFor(IMAGE_PROPAGATION_MS);
        UncleanElections.startIfNeeded(nodes, invariantChecker);
        if (tiering != null && isStoreDown) {
            await(
                    "O6",
                    "the replicas are in sync while the store is down",
                    recoveredByMs,
                    tiering.checker()::haveFullIsrs);
            tiering.heal();
        }
        workloads.forEach(Workload::finish);
        for (var workload : workloads) await("L4", workload, recoveredByMs, workload::isFinished);
        await("L3", invariantChecker, recoveredByMs, invariantChecker::hasRecovered);
        invariantChecker.requestTableChecks();
        await("R18", "all compacted replicas are checked", recoveredByMs, invariantChecker::areTablesChecked);
        if (isBalanced()) await("L3", "all partitions have three copies", recoveredByMs, this::haveAllCopies);
        if (tiering != null) awaitStore(tiering, recoveredByMs);
        simulation.trace(() -> "the cluster has recovered, %d ms before the time limit"
                .formatted(recoveredByMs - simulation.eventQueue().elapsedMs()));
    }

    /// Waits until the store has all records and no orphans. That is too costly to check after every event.
    private void awaitStore(TieringRun run, long byMs) {
        var checker = run.checker();
        for (var work = checker.unfinishedWork(); work.isPresent(); work = checker.unfinishedWork()) {
            if (simulation.eventQueue().elapsedMs() > byMs)
                throw new InvariantViolation("O7", "not within the time limit: " + work.get());
            run.discardLostRecords(nodes);
            runFor(STORE_POLL_MS);
        }
        checker.checkLossyReplicas();
    }

    private List<Workload> drawWorkloads(WorkloadContext context) {
        List<Workload> workloads;
        if (tiering != null) {
            workloads = tiering.drawWorkloads(context);
        } else if (!timers.equals(Timers.LONG)) {
            simulation.trace(() -> "as in the scenario %s, with %s".formatted(scenario.option(), timers));
            workloads = Workloads.drawWithExpiry(context, timers);
            if (!changesClocks) workloads.add(new TokenExpiry(simulation, nodes, invariantChecker, random.split()));
        } else if (scenario == ClusterScenario.SHARES) {
            workloads = Workloads.drawWithShareGroups(context);
        } else if (scenario == ClusterScenario.STREAMS) {
            workloads = Workloads.drawWithStreamsGroup(context);
        } else if (scenario == ClusterScenario.QUEUES) {
            workloads = Workloads.drawWithQueue(context);
        } else {
            workloads = Workloads.draw(context);
        }
        if (scenario == ClusterScenario.REASSIGNMENTS) workloads.addFirst(Workloads.reassignments(context));
        if (scenario == ClusterScenario.REMOVALS) workloads.addFirst(Workloads.nodeChanges(context));
        if (scenario == ClusterScenario.DELAYS) workloads.addFirst(Workloads.delayedRecords(context));
        return workloads;
    }

    private boolean isBalanced() {
        return scenario == ClusterScenario.GROWTH
                || scenario == ClusterScenario.REMOVALS
                || scenario == ClusterScenario.ZONES
                || scenario == ClusterScenario.LARGE;
    }

    @Override
    public String timeAndHost() {
        return simulation.timeAndHost();
    }

    @Override
    public long hash() {
        return simulation.eventQueue().hash();
    }

    private static boolean isReady(ClusterNode node) {
        var process = node.runningProcess();
        return process != null && process.isReady();
    }

    /// Whether all nodes have the same cluster image. Before that, a replaced leader may not know it yet, and
    /// reports its own log end to consumers.
    private boolean haveSameImage() {
        var indexes = new HashSet<Long>();
        for (var node : nodes) {
            if (invariantChecker.isRemoved(node.id())) continue;
            var process = node.runningProcess();
            if (process == null || !process.isReady()) return false;
            indexes.add(process.image().index());
        }
        return indexes.size() == 1;
    }

    /// Whether every partition has the copies that the default asks for, and none is moving any more.
    private boolean haveAllCopies() {
        return invariantChecker.latestImage().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(
                        state -> !state.isReassigning() && state.inSync().size() >= Math.min(MIN_COPIES, nodes.size()));
    }

    private SimKafkaClient newClient() {
        var addresses = nodes.stream()
                .map(node -> node.host().address(ClusterNode.KAFKA_PORT))
                .toList();
        return new SimKafkaClient(newHost(nextClientHost++), addresses);
    }

    private Host newHost(int id) {
        var host = new Host(simulation, id, random.split());
        if (hasQueue) host.clock().synchronize();
        return host;
    }

    private void runFor(int ms) {
        long endMs = simulation.eventQueue().elapsedMs() + ms;
        while (simulation.eventQueue().elapsedMs() < endMs)
            simulation.eventQueue().step();
    }

    /// Runs events until `condition` is true.
    ///
    /// @param what describes the condition; converted to text only if it fails
    /// @param byMs the time limit, in simulated milliseconds since the start
    private void await(String invariant, Object what, long byMs, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (simulation.eventQueue().elapsedMs() > byMs) {
                simulation.trace(() -> "these partitions have not recovered: " + invariantChecker);
                throw new InvariantViolation(invariant, "not within the time limit: %s".formatted(what));
            }
            simulation.eventQueue().step();
        }
    }
}
