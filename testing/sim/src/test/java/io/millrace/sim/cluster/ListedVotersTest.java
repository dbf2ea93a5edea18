package io.millrace.sim.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.quorum.QuorumView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tools take the listed voters as the permission to stop a node.
class ListedVotersTest {

    @Test
    void aNewVoterIsListedOnlyWhenTheChangeIsComplete() {
        var settings = TestCluster.settings(4, Map.of("cluster.balance.grace.ms", "500"));
        var cluster = new TestCluster(4, 1, 1, settings, null);
        cluster.await(
                "the voters have settled",
                10_000,
                () -> cluster.image().properties().voters().equals(List.of(1, 2, 3)));
        var controller = TestCluster.process(cluster.node(1));
        var loop = controller.process().loops().getFirst();
        cluster.nodes.forEach(node -> node.host().speed().setSyncDelayMs(50));

        cluster.node(3).host().kill();
        var listed = new ArrayList<QuorumView.Member>();
        for (int i = 0; i < 2_000 && listed.stream().noneMatch(voter -> voter.node() == 4); i++) {
            listed.clear();
            loop.execute(
                    () -> controller.quorum().peers().describe(loop).thenAccept(view -> listed.addAll(view.voters())));
            cluster.runFor("time passes", 10, () -> true);
        }

        assertEquals(
                List.of(1, 2, 4),
                listed.stream().map(QuorumView.Member::node).distinct().toList());
        assertEquals(List.of(1, 2, 4), cluster.image().properties().voters());
    }
}
