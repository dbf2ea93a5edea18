package io.millrace.faults.soak;

import io.millrace.faults.Shell;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/// A fault or a maintenance step. After the upgrade none of them ends the first node, since a restart would hide
/// its leaks.
enum Disturbance {
    NONE,
    UPGRADE,
    KILL,
    RESTART,
    FREEZE,
    LOSE_DISK,
    FREEZE_STORE,
    DRAIN,
    CHANGE_REPLICAS,
    VERIFY_STORE,
    PAUSE_LINK,
    SLOW_DISK,
    UNREACHABLE,
    ISOLATED,
    LINK_DOWN,
    FROZEN_DISK;

    private static final Duration OUTAGE = Duration.ofSeconds(20);

    /// Long enough for the node to be fenced. Clients wait for a frozen node until their requests time out.
    private static final Duration FROZEN = Duration.ofSeconds(3);

    private static final Duration SICK = Duration.ofSeconds(15);

    /// Disturbs the cluster, and takes the cause away again.
    ///
    /// @param round how often this disturbance was applied before. A sickness hits the controller every other time
    Impact apply(SoakCluster cluster, WriteLatency latency, int round, Random random) throws Exception {
        var nodes = cluster.nodes();
        var any = nodes.get(random.nextInt(nodes.size()));
        var victim = nodes.get(random.nextInt(1, nodes.size()));
        switch (this) {
            case NONE -> {}
            case UPGRADE -> cluster.upgrade();
            case KILL, RESTART -> {
                victim.stop(this == KILL ? "KILL" : "TERM");
                Thread.sleep(random.nextLong(OUTAGE.toMillis()));
                cluster.restart(victim);
                if (this == KILL) return new Impact.Interruption(Set.of(victim.id()));
            }
            case FREEZE -> {
                freeze(any.pid(), FROZEN);
                return new Impact.Interruption(Set.of(any.id()));
            }
            case LOSE_DISK -> cluster.replace(victim);
            case FREEZE_STORE -> freeze(cluster.store().pid(), OUTAGE.multipliedBy(2));
            case DRAIN -> runAndUndo(cluster, "node drain " + any.id(), "node drain --undo " + any.id());
            case CHANGE_REPLICAS -> {
                var alter = "topic alter " + Traffic.TOPICS.get(random.nextInt(Traffic.TOPICS.size()));
                runAndUndo(cluster, alter + " --replicas 2", alter + " --replicas 3");
            }
            case VERIFY_STORE -> cluster.run("storage verify");
            case PAUSE_LINK -> runAndUndo(cluster, "link pause source", "link resume source");
            case SLOW_DISK, UNREACHABLE, ISOLATED, LINK_DOWN, FROZEN_DISK -> {
                return makeSick(cluster, latency, round % 2 == 0, random);
            }
        }
        return Impact.NONE;
    }

    private Impact makeSick(SoakCluster cluster, WriteLatency latency, boolean hitsController, Random random)
            throws Exception {
        var nodes = cluster.nodes();
        var controller = cluster.controller();
        var others = new ArrayList<>(nodes);
        others.remove(controller);
        Collections.shuffle(others, random);
        var victim = hitsController ? controller : others.getFirst();
        var peer = others.getLast();
        var ids = this == LINK_DOWN ? Set.of(victim.id(), peer.id()) : Set.of(victim.id());
        var fault = name().toLowerCase(Locale.ROOT).replace('_', '-');
        try {
            cluster.script().run(fault, nodes.indexOf(victim) + 1, nodes.indexOf(peer) + 1);
            Thread.sleep(SICK);
            return new Impact.Sickness(ids, hitsController, cluster.peekLogs(), latency.intervalMedianMs());
        } finally {
            cluster.script().run("heal");
        }
    }

    private static void runAndUndo(SoakCluster cluster, String command, String undo) throws Exception {
        cluster.run(command);
        Thread.sleep(OUTAGE);
        cluster.run(undo);
    }

    private static void freeze(long pid, Duration time) throws Exception {
        Shell.run("kill", "-STOP", Long.toString(pid));
        Thread.sleep(time);
        Shell.run("kill", "-CONT", Long.toString(pid));
    }
}
