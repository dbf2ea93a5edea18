package io.millrace.faults.soak;

import io.millrace.faults.Shell;
import java.time.Duration;
import java.util.Random;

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
    PAUSE_LINK;

    private static final Duration OUTAGE = Duration.ofSeconds(20);

    /// Long enough for the node to be fenced. Clients wait for a frozen node until their requests time out.
    private static final Duration FROZEN = Duration.ofSeconds(3);

    /// Disturbs the cluster, and takes the cause away again.
    void apply(SoakCluster cluster, Random random) throws Exception {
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
            }
            case FREEZE -> freeze(any.pid(), FROZEN);
            case LOSE_DISK -> cluster.replace(victim);
            case FREEZE_STORE -> freeze(cluster.store().pid(), OUTAGE.multipliedBy(2));
            case DRAIN -> runAndUndo(cluster, "node drain " + any.id(), "node drain --undo " + any.id());
            case CHANGE_REPLICAS -> {
                var alter = "topic alter " + Traffic.TOPICS.get(random.nextInt(Traffic.TOPICS.size()));
                runAndUndo(cluster, alter + " --replicas 2", alter + " --replicas 3");
            }
            case VERIFY_STORE -> cluster.run("storage verify");
            case PAUSE_LINK -> runAndUndo(cluster, "link pause source", "link resume source");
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
