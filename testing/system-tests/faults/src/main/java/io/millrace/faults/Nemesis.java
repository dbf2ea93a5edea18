package io.millrace.faults;

import io.millrace.checker.Anomaly;
import io.millrace.checker.Findings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Injects faults into the cluster, heals them, and waits until it has recovered. Its choices depend on the
/// seed, except that the current leaders are chosen at run time.
final class Nemesis {

    /// How long recovery may take after all faults are healed. A minute is plenty, but machines under load are
    /// slow.
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);

    /// How long to wait after that, to find out whether the cluster recovers at all.
    private static final Duration SLOW_RECOVERY_TIMEOUT = Duration.ofMinutes(3);

    /// The maximum duration of a fault that is held until all partitions can be written again.
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(45);

    private static final List<Fault> KILL_CONTROLLER = Fault.parseAll("kill-controller");
    private static final Duration PACKET_DROP_TIMEOUT = Duration.ofSeconds(10);

    /// Pause before a round, so that an outage caused by the previous round does not count for this one.
    private static final Duration PAUSE_BETWEEN_ROUNDS = Duration.ofSeconds(1);

    /// The maximum time between two faults of one round: enough for a failed node to leave the ISRs.
    private static final int MAX_DELAY_BETWEEN_FAULTS_MS = 12_000;

    /// The cluster did not recover. Further rounds would be meaningless.
    static final class NotHealed extends Exception {
        private static final long serialVersionUID = 1;

        NotHealed(String message) {
            super(message);
        }
    }

    private final RunContext context;
    private final NodeProcesses nodes;
    private final NodeEnvironment environment;
    private final NetworkPartitioner network;
    private final ClusterAdmin cluster;
    private final Findings findings;
    private final SplittableRandom random;
    private final boolean measures;

    Nemesis(RunContext context, SplittableRandom random) {
        this.context = context;
        this.nodes = context.nodes();
        this.environment = new NodeEnvironment(context.options().stateDir(), nodes);
        this.network = context.network();
        this.cluster = context.cluster();
        this.findings = context.findings();
        this.measures = context.options().measures();
        this.random = random;
    }

    /// Runs one round of the fault with this name.
    FaultRound runRound(String faultName, TestTopic topic, TopicClients clients) throws Exception {
        Thread.sleep(PAUSE_BETWEEN_ROUNDS);
        var faults = Fault.parseAll(faultName);
        var leaders = cluster.leaders(topic.name());
        var victims = new TreeSet<Integer>();
        long startNs = 0;
        for (var fault : faults) {
            if (!victims.isEmpty()) Thread.sleep(random.nextInt(MAX_DELAY_BETWEEN_FAULTS_MS));
            var chosen = chooseTargets(fault.target(), List.copyOf(leaders.values()), victims);
            if (victims.isEmpty()) startNs = System.nanoTime();
            if (victims.size() + chosen.size() > nodes.count() / 2) clients.setEndOffsetsMayGoBack(true);
            for (int victim : chosen) inject(fault.action(), victim, topic);
            if (fault.action() == Fault.Action.UNPLUG) for (int victim : chosen) nodes.discardUnsynced(victim);
            victims.addAll(chosen);
        }
        if (faults.stream().anyMatch(fault -> fault.action().isNetworkPartition())
                && !ConditionWait.until(PACKET_DROP_TIMEOUT, network::hasDroppedPackets)) {
            throw new IllegalStateException(faultName + ": the network partition dropped no packet");
        }
        if (measures && faults.equals(KILL_CONTROLLER)) context.metadataOutage().measure(startNs);
        if (environment.hasDamage()) {
            clients.readAgain(FAILOVER_TIMEOUT);
            environment.repairUnread(cluster.leaders(topic.name()));
        }
        holdFault(faults.stream().allMatch(fault -> fault.action().isNoticedAtOnce()), clients);

        environment.heal();
        for (var ended : nodes.takeUnexpectedlyEnded())
            findings.add(Anomaly.NODE_ENDED, ended + " during " + faultName);
        network.heal();
        nodes.heal();
        cluster.undrain();
        long healedNs = System.nanoTime();
        awaitRecovery(faultName, clients, healedNs);
        long recoveredNs = System.nanoTime();
        clients.setEndOffsetsMayGoBack(false);

        var affectedPartitions = leaders.keySet().stream()
                .filter(partition -> victims.contains(leaders.get(partition)))
                .collect(Collectors.toSet());
        context.log("%s: node %s, leader of %s; healed after %.1f s, recovered %.1f s later"
                .formatted(
                        faultName,
                        victims,
                        affectedPartitions,
                        (healedNs - startNs) / 1e9,
                        (recoveredNs - healedNs) / 1e9));
        return new FaultRound(faultName, startNs, healedNs, recoveredNs, affectedPartitions);
    }

    /// Waits until every node reports a full ISR for every partition, and every partition accepts writes.
    void awaitRecovery(String after, TopicClients clients, long healedNs) throws Exception {
        ConditionWait.Condition hasRecovered = () -> {
            for (var ended : nodes.takeUnexpectedlyEnded()) throw new NotHealed(ended + " after " + after);
            return clients.haveWrittenAfter(healedNs, measures) && cluster.isHealthy() && environment.isRepaired();
        };
        if (ConditionWait.until(RECOVERY_TIMEOUT, hasRecovered)) return;
        nodes.dumpThreads();
        if (!ConditionWait.until(SLOW_RECOVERY_TIMEOUT, hasRecovered))
            throw new NotHealed("the cluster did not recover within minutes after " + after);
        findings.add(Anomaly.SLOW, "%.0f s after %s".formatted((System.nanoTime() - healedNs) / 1e9, after));
    }

    /// @param isNoticed whether clients with long timeouts notice the fault at once, too
    private void holdFault(boolean isNoticed, TopicClients clients) throws Exception {
        if (measures) {
            long faultNs = System.nanoTime();
            ConditionWait.until(FAILOVER_TIMEOUT, () -> clients.haveWrittenAfter(faultNs, isNoticed));
        } else {
            Thread.sleep(random.nextInt(4) == 0 ? 500 : 1_000 + random.nextInt(14_000));
        }
    }

    private List<Integer> chooseTargets(Fault.Target target, List<Integer> leaders, Set<Integer> used)
            throws Exception {
        var free =
                new ArrayList<>(IntStream.rangeClosed(1, nodes.count()).boxed().toList());
        free.removeAll(used);
        int randomNode = free.get(random.nextInt(free.size()));
        int leader = leaders.get(random.nextInt(leaders.size()));
        return switch (target) {
            case LEADER -> List.of(free.contains(leader) ? leader : randomNode);
            case CONTROLLER -> {
                int controller = cluster.controller();
                yield List.of(free.contains(controller) ? controller : randomNode);
            }
            case ONE -> List.of(randomNode);
            case TWO ->
                free.stream()
                        .filter(node -> free.size() < 3 || node != randomNode)
                        .toList();
            case ALL -> free;
        };
    }

    private void inject(Fault.Action action, int victim, TestTopic topic) throws Exception {
        switch (action) {
            case KILL, UNPLUG -> nodes.kill(victim);
            case STOP -> nodes.stop(victim);
            case DRAIN -> cluster.drain(victim);
            case PAUSE -> nodes.pause(victim);
            case EMPTY -> environment.takeData(victim);
            case READONLY -> environment.makeReadOnly(victim);
            case FREEZE -> environment.freeze(victim);
            case FILL -> environment.fill(victim);
            case STARVE -> environment.limitFiles(victim);
            case CORRUPT -> {
                for (var leader : cluster.leaders(topic.name()).entrySet())
                    if (leader.getValue() == victim) environment.flipBit(victim, topic.name(), leader.getKey(), random);
            }
            case AHEAD -> environment.advanceClock(victim);
            case ISOLATE -> disconnect(victim, 0, true, true);
            case SEVER -> disconnect(victim, 1, true, true);
            case MUTE -> disconnect(victim, 1, true, false);
            case DEAFEN -> disconnect(victim, 1, false, true);
            case SPLIT -> {
                int other = 1 + (victim + random.nextInt(nodes.count() - 1)) % nodes.count();
                network.drop(victim, other);
                network.drop(other, victim);
            }
        }
    }

    /// @param first         0 to disconnect it from the clients, too; 1 from the other nodes only
    /// @param dropsSent     whether packets from it are dropped
    /// @param dropsReceived whether packets to it are dropped
    private void disconnect(int victim, int first, boolean dropsSent, boolean dropsReceived) throws Exception {
        for (int other = first; other <= nodes.count(); other++) {
            if (other == victim) continue;
            if (dropsSent) network.drop(victim, other);
            if (dropsReceived) network.drop(other, victim);
        }
    }
}
