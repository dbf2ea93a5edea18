package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.ClusterCommandSteps;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the cluster tests of the module `cli` against a three-node cluster whose nodes are killed and restarted.
@MillraceOnly("Kafka has neither millrace dev nor these commands")
@Tag("full")
@Tag("cluster")
@Weight(3)
class ClusterCliScenario {

    @Test
    void nodesAreDrainedKilledRestartedAndRemoved() {
        try (var cluster = Cluster.start(3)) {
            var cli = new ClusterCommandSteps(cluster.bootstrap());
            cli.describesCluster(3);
            cli.drainsNodeAndUndoesIt(2);
            cli.cordonsNodeAndUndoesIt(2);
            cluster.kill9(3);
            cli.continuesWithoutNode(3);
            cluster.restart(3);
            cli.leadsAgainAfterRestart(3);

            var kept = cli.createWithTwoReplicas();
            cluster.kill9(kept.other());
            cli.continuesWithOneReplica(kept);
            cluster.kill9(kept.leader());
            cluster.restart(kept.other());
            cli.recoversOnlyByCommand(kept);
            cli.removesStoppedNode(kept.leader(), kept.other());
            cli.removesOneOfTwoNodes(1 + 2 + 3 - kept.leader() - kept.other());
            assertTrue(cli.inviteOutput(cluster.dataDir(kept.other())).contains(" start --join 127.0.0.1:"));
        }
    }
}
