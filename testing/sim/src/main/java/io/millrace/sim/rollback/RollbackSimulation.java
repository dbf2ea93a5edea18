package io.millrace.sim.rollback;

import io.millrace.config.OutageSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.cluster.Simulation;
import io.millrace.sim.cluster.Site;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.host.Timeline;
import io.millrace.sim.rollback.RunningClients.Written;
import io.millrace.sim.store.SimBucket;
import io.millrace.sim.workload.Timers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Simulates a cluster whose disks go back to snapshots, with their Raft logs, while clients run. Nodes miss changes
/// before, and start late afterwards, so that the quorum loses metadata which other nodes have.
public final class RollbackSimulation implements Simulation {

    /// Whose disks go back.
    private enum Scope {
        NOBODY,
        ONE_NODE,
        VOTERS,
        ALL,
        FIRST_NODE_BEFORE_GROWTH
    }

    private static final int RESTART_WAIT_MS = 3_000;

    /// Within this time a node that is no voter has stored the metadata.
    private static final int COPY_MS = 3_000;

    /// A restore takes some time. Epochs advance with the clock, and the simulated operator is quicker than any other.
    private static final int MIN_OUTAGE_MS = 5_000;

    private final SplittableRandom random;
    private final SimulationContext simulation;
    private final Timeline timeline;
    private final SimBucket bucket = new SimBucket();
    private final Site site;
    private final List<Integer> nodes;
    private final Scope scope;
    private final boolean isTiered;
    private final boolean hasSurvivor;
    private final Operator operator;
    private final RunningClients clients;
    private final StoredRecords stored;

    /// The records of [Operator#AUDIT] are to be kept from this acknowledgement on.
    private int firstAuditRecord = Integer.MAX_VALUE;

    /// @param trace receives a line for each event of interest; null for none
    public RollbackSimulation(long seed, @Nullable Consumer<String> trace) {
        this(seed, false, trace);
    }

    /// @param hasSurvivor two tiered nodes, of which the voter goes back while the other keeps running
    public RollbackSimulation(long seed, boolean hasSurvivor, @Nullable Consumer<String> trace) {
        this.hasSurvivor = hasSurvivor;
        random = new SplittableRandom(seed);
        simulation = new SimulationContext(random.split(), trace);
        timeline = new Timeline(simulation.eventQueue());
        scope = hasSurvivor || random.nextInt(3) == 0 ? Scope.ONE_NODE : pick(List.of(Scope.values()));
        int size = hasSurvivor ? 2 : drawSize();
        var settings = new TreeMap<>(Timers.dormancy(seed));
        settings.put(OutageSettings.RESTART_WAIT.name(), "" + RESTART_WAIT_MS);
        isTiered = hasSurvivor || random.nextInt(6) == 0;
        site = isTiered
                ? Site.tiered(bucket, simulation, size, 1, settings, random.split())
                : new Site(simulation, size, 1, settings, random.split());
        nodes = IntStream.rangeClosed(1, size).boxed().toList();
        operator = new Operator(site, random.split());
        clients = new RunningClients(site, random.split());
        stored = new StoredRecords(site);
    }

    private int drawSize() {
        return scope == Scope.FIRST_NODE_BEFORE_GROWTH ? random.nextInt(3, 5) : pick(List.of(1, 2, 2, 3, 3, 3, 4));
    }

    @Override
    public void run() {
        site.watchLogs(() -> {
            simulation.trace(() -> "%d nodes; restored: %s".formatted(nodes.size(), scope));
            var snapshots = workUntilSnapshot();
            // a tiered source cannot be read whole until its newer backups are adopted
            var mirror = scope == Scope.ALL && random.nextBoolean() && !isTiered
                    ? new MirrorSite(site, random.split())
                    : null;
            var kept = new ArrayList<>(scope == Scope.ALL ? withoutAudit(0) : List.of());
            workUntilOutage();
            var beforeOutage = site.image();
            kept.addAll(restore(snapshots));
            int firstAfter = clients.acknowledged().size();
            restart(beforeOutage);
            kept.addAll(withoutAudit(firstAfter));
            check(kept);
            if (mirror != null) mirror.check();
        });
    }

    /// Returns what restores each snapshot, by node.
    private Map<Integer, Runnable> workUntilSnapshot() {
        var first = scope == Scope.FIRST_NODE_BEFORE_GROWTH ? List.of(1) : nodes;
        start(first);
        operator.create(Operator.ORDERS, Math.min(3, first.size()));
        operator.create(Operator.AUDIT, 1 + random.nextInt(first.size()));
        clients.write();
        work(1);
        var snapshots = new TreeMap<Integer, Runnable>();
        var restored = switch (scope) {
            case NOBODY -> List.<Integer>of();
            case ONE_NODE -> List.of(hasSurvivor ? 1 : pick(nodes));
            case VOTERS, FIRST_NODE_BEFORE_GROWTH -> site.image().properties().voters();
            case ALL -> nodes;
        };
        if (random.nextInt(3) == 0) operator.stop(restored);
        simulation.trace(() -> "snapshots of " + restored);
        for (int id : restored) snapshots.put(id, site.snapshot(id));
        return snapshots;
    }

    private void workUntilOutage() {
        start(nodes);
        awaitCopies();
        if (scope == Scope.FIRST_NODE_BEFORE_GROWTH) timeline.runFor(COPY_MS);
        awaitBackup();
        if (nodes.size() > 2 && random.nextInt(3) > 0) operator.stop(List.of(pick(nodes)));
        if (random.nextBoolean() && operator.raiseRetention()) {
            firstAuditRecord = clients.acknowledged().size();
            timeline.runFor(COPY_MS);
        }
        work(Math.max(0, random.nextInt(-1, 4)));
        timeline.runFor(random.nextInt(1_500));
        if (random.nextInt(4) == 0) operator.move(Operator.ORDERS);
        awaitCopies();
    }

    /// Only a backup from after the snapshot protects the objects that the restored metadata lacks.
    private void awaitBackup() {
        long afterMs = site.image().remoteLogs().clock().nowMs();
        if (isTiered)
            operator.await(
                    "a backup is taken", () -> site.image().remoteLogs().clock().backupMs() > afterMs);
    }

    /// A node that crashes before it has stored an assignment cannot tell whether that was lost.
    private void awaitCopies() {
        if (scope == Scope.NOBODY) timeline.runFor(COPY_MS);
    }

    /// Returns the records that complete replicas on the other disks have.
    private List<Written> restore(Map<Integer, Runnable> snapshots) {
        var image = site.image();
        operator.stop(nodes.stream()
                .filter(id -> snapshots.containsKey(id)
                        || image.properties().voters().contains(id)
                        || (!hasSurvivor && random.nextBoolean()))
                .toList());
        timeline.runFor(MIN_OUTAGE_MS);
        snapshots.values().forEach(Runnable::run);
        var surviving = new HashSet<String>();
        for (var topic : Operator.topics(image))
            for (int index = 0; index < topic.partitions().size(); index++)
                for (int id : topic.partitions().get(index).inSync())
                    if (!snapshots.containsKey(id)) surviving.addAll(stored.inReplica(id, topic.name(), index));
        return Stream.concat(
                        withoutAudit(0).stream(),
                        clients.acknowledged().stream().skip(firstAuditRecord))
                .filter(record -> surviving.contains(record.text()))
                .toList();
    }

    private void restart(ClusterImage beforeOutage) {
        if (scope != Scope.NOBODY && random.nextInt(4) > 0) {
            var late = List.of(pick(nodes), scope == Scope.FIRST_NODE_BEFORE_GROWTH ? pick(nodes) : 0);
            operator.start(nodes.stream().filter(id -> !late.contains(id)).toList());
            timeline.runFor(3 * RESTART_WAIT_MS);
            for (int id : nodes)
                if (id > 1
                        && site.isReady(id)
                        && site.quorum(id).image().nodes().size() < nodes.size())
                    throw new InvariantViolation(
                            "H7", "node %d serves with a controller from before the voters".formatted(id));
            if (random.nextBoolean()) operator.moveToAll(Operator.ORDERS);
            work(random.nextInt(3));
        }
        start(nodes);
        operator.repeatGrowths(beforeOutage);
        work(1);
        clients.stop();
        timeline.runFor(Operator.RETENTION_MS);
        start(nodes);
    }

    /// Returns when these nodes are ready, and agree on the metadata and the voters.
    private void start(List<Integer> started) {
        operator.start(started);
        int voters = started.size() < 3 ? 1 : 3;
        operator.await(
                "the nodes have the same metadata",
                () -> started.stream()
                                .allMatch(id -> site.isReady(id)
                                        && site.quorum(id).image().hash()
                                                == site.image().hash())
                        && started.stream()
                                        .filter(id -> site.quorum(id)
                                                        .peers()
                                                        .votersOfOwnLog()
                                                        .size()
                                                == voters)
                                        .count()
                                >= voters
                        && site.image().properties().voters().size() == voters);
    }

    private void work(int changes) {
        clients.startProducer(null);
        if (scope == Scope.ALL) clients.startProducer("payments");
        for (int i = 0; i < changes; i++) operator.change();
    }

    private List<Written> withoutAudit(int first) {
        return clients.acknowledged().stream()
                .skip(first)
                .filter(record -> !record.topic().equals(Operator.AUDIT))
                .toList();
    }

    private void check(List<Written> kept) {
        var image = site.image();
        clients.checkEpochs(image);
        var found = new HashSet<String>();
        for (int id : nodes) found.addAll(stored.onNode(id));
        bucket.contents()
                .values()
                .forEach(bytes -> StoredRecords.textsIn(ByteBuffer.wrap(bytes)).forEach(found::add));
        for (var record : kept)
            if (!found.contains(record.text()))
                throw new InvariantViolation("H3", record + " is neither served nor set aside");
        // a segment may keep conflicting records that retention has deleted
        for (var topic : Operator.topics(image))
            if (!topic.name().equals(Operator.AUDIT) && !stored.areReplicasEqual(topic))
                throw new InvariantViolation("H4", "replicas in sync differ: " + topic);
        boolean looksRestored = image.properties().lastLossyFork().isPresent() || hasFile("-stray");
        if (hasFile("metadata.lost"))
            throw new InvariantViolation("H7", "the next start would set replicas aside again");
        if (scope == Scope.NOBODY && looksRestored)
            throw new InvariantViolation(
                    "H5",
                    "an ordinary restart looks like a restore: "
                            + image.properties().forks());
        if (scope != Scope.FIRST_NODE_BEFORE_GROWTH)
            operator.await(
                    "all partitions have leaders",
                    () -> Operator.topics(site.image()).stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(PartitionState::hasLeader));
    }

    private boolean hasFile(String part) {
        return nodes.stream()
                .flatMap(id -> site.files(id).stream())
                .anyMatch(file -> file.toString().contains(part));
    }

    private <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }

    @Override
    public String timeAndHost() {
        return simulation.timeAndHost();
    }

    @Override
    public long hash() {
        return simulation.eventQueue().hash();
    }
}
