package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.metadata.command.ClusterCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.model.Promise;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The controller becomes unreachable.
class FormerControllerTest {

    private final TestCluster cluster = new TestCluster(4, 1);

    /// The voters would wait for four to eight seconds.
    @Test
    void aRaisedElectionTimeoutDoesNotDelayItsSuccessor() {
        int former = cluster.controller();
        var raft = cluster.node(former).host().simulation().raft();
        cluster.runFor("the controller stays", 1_000, () -> raft.isLatestLeader(former));
        raft.backOffElections();

        TestCluster.process(cluster.node(former)).process().setPaused(true);

        cluster.await("another voter leads", 2_500, () -> !raft.isLatestLeader(former));
    }

    /// A node that is no voter has requests at the controller.
    @Test
    void requestsDoNotWaitForTheirTimeouts() {

        var voters = cluster.image().properties().voters();
        var observer = TestCluster.process(cluster.node(IntStream.rangeClosed(1, 4)
                .filter(id -> !voters.contains(id))
                .findFirst()
                .orElseThrow()));
        var former = TestCluster.process(cluster.node(cluster.controller()));
        var first = submit(observer);
        cluster.await("the next fetch has just begun", 5_000, first::isDone);

        former.process().setPaused(true);
        var lost = submit(observer);
        cluster.await("the command is given up", 3_000, lost::isDone);

        var next = submit(observer);
        cluster.await("the metadata of the new controller arrives", 700, next::isDone);
        assertEquals(new ControllerResponse.Done(), next.value());
    }

    private static Promise<ControllerResponse> submit(ClusterNode.RunningProcess node) {
        var response = new Promise<ControllerResponse>();
        var loop = node.process().loops().getFirst();
        loop.execute(
                () -> node.quorum().submit(new ClusterCommand.HashImage(), loop).thenAccept(response::complete));
        return response;
    }
}
