package io.millrace.quorum.balance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.millrace.metadata.balance.NodeLoad;
import io.millrace.metadata.balance.PartitionLoad;
import io.millrace.metadata.balance.Traffic;
import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.NodeCommand.ActivateNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.TopicCommand.NewTopic;
import io.millrace.model.LogDirStatus;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.quorum.ImmediateController;
import io.millrace.quorum.TimedLoop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.image.MetadataCache;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// `orders` has one partition with replicas on three nodes. The disk that it is on is full on the node that leads
/// it first, but that node has another disk with space.
class DiskAwareElectionsTest {

    private static final Uuid ORDERS = new Uuid(7, 7);
    private static final Duration MOMENT = Duration.ofSeconds(3);
    private static final LogDirStatus PARTLY_FULL = new LogDirStatus(LogDirStatus.State.WRITABLE, "/disk2 is full");

    private final TimedLoop loop = new TimedLoop();
    private final MetadataCache metadataCache = new MetadataCache(loop);
    private final ImmediateController controller = new ImmediateController(metadataCache);
    private final DiskAwareElections elections;
    private final int firstLeader;
    private boolean isDiskFull = true;
    private int queries;
    private WeakReference<Map<Integer, NodeLoad>> lastLoads = new WeakReference<>(null);

    DiskAwareElectionsTest() {
        elections = new DiskAwareElections(
                loop,
                metadataCache,
                _ -> {
                    queries++;
                    return Promise.completed(loads());
                },
                controller::tryDecide,
                new ImageWorker(loop, loop));
        controller.execute(new CreateCluster("c"));
        for (int id = 1; id <= 3; id++) {
            controller.execute(new RegisterNode(id, new Uuid(id, 1), new Uuid(id, 2), "", List.of(), true));
            controller.execute(new ActivateNode(id, new Uuid(id, 1)));
        }
        var orders = new NewTopic("orders", ORDERS, 1, 3, List.of(), List.of());
        controller.execute(new CreateTopics(List.of(orders), new CreationDefaults(1, -1), 0, false));
        firstLeader = leader();
    }

    private Map<Integer, NodeLoad> loads() {
        var partition = new PartitionLoad(100, Traffic.NONE, isDiskFull);
        var loads = Map.of(firstLeader, new NodeLoad(-1, -1, Map.of(new PartitionId(ORDERS, 0), partition)));
        lastLoads = new WeakReference<>(loads);
        return loads;
    }

    private int leader() {
        return metadataCache
                .newest()
                .topic(ORDERS)
                .orElseThrow()
                .partitions()
                .getFirst()
                .leader();
    }

    @Test
    void thePartitionsOnAFullDiskGetAnotherLeaderWhileTheNodeHasOtherDisks() {
        elections.onHeartbeat(firstLeader, LogDirStatus.WRITABLE, false);
        loop.runFor(MOMENT);
        assertEquals(firstLeader, leader());
        assertEquals(0, queries);
        elections.onHeartbeat(firstLeader, PARTLY_FULL, false);
        loop.runFor(MOMENT);
        assertNotEquals(firstLeader, leader());
    }

    @Test
    void thePreferredLeaderLeadsAgainWhenItsDiskHasSpace() {
        elections.onHeartbeat(firstLeader, PARTLY_FULL, false);
        loop.runFor(MOMENT);
        isDiskFull = false;
        elections.onHeartbeat(firstLeader, LogDirStatus.WRITABLE, false);
        loop.runFor(MOMENT);
        int queriesBefore = queries;
        loop.runFor(MOMENT);
        assertEquals(queriesBefore, queries, "the nodes are not asked any more");
        var election = new ElectLeaders(Election.PREFERRED, null);
        assertSame(election, elections.complete(election).value());
    }

    /// It has an entry for each replica in the cluster.
    @Test
    void theAnswerOfTheNodesIsNotKept() {
        elections.complete(new ElectLeaders(Election.UNCLEAN, List.of()));
        assertEquals(1, queries);
        long deadlineNs = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (lastLoads.get() != null && System.nanoTime() - deadlineNs < 0) System.gc();
        assertNull(lastLoads.get());
        elections.stop();
    }

    @Test
    void anUncleanElectionKnowsWhichReplicasHaveRecords() {
        var election = new ElectLeaders(Election.UNCLEAN, List.of());
        assertEquals(election.withLoads(loads()), elections.complete(election).value());
    }
}
