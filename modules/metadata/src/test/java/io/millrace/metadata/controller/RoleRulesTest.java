package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.VoterSteps.ALL_WELL;
import static io.millrace.model.NodeRoles.BROKER;
import static io.millrace.model.NodeRoles.COMBINED;
import static io.millrace.model.NodeRoles.CONTROLLER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.command.codec.ControllerCommandCodec;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.model.NodeRoles;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class RoleRulesTest {

    private TestController cluster = TestController.createWithNodes();

    /// Returns the roles that the node gets.
    private NodeRoles start(int id, NodeRoles wanted) {
        var incarnation = new Uuid(id, 10 + cluster.image().index());
        var command =
                new RegisterNode(id, incarnation, TestController.directory(id), "", List.of(), true).withRoles(wanted);
        cluster.execute(ControllerCommandCodec.decode(ByteBuffer.wrap(ControllerCommandCodec.encode(command))));
        cluster.activate(id);
        return cluster.image().node(id).orElseThrow().roles();
    }

    private void startAll(NodeRoles... roles) {
        for (int i = 0; i < roles.length; i++) assertEquals(roles[i], start(i + 1, roles[i]));
    }

    @Test
    void controllersGetNoReplicas() {
        startAll(CONTROLLER, BROKER, COMBINED);
        cluster.execute(new CreateTopics(
                List.of(TestController.topic("orders", 1, -1)), new CreationDefaults(1, -1), 0, false));
        assertEquals(Set.of(2, 3), Set.copyOf(cluster.state("orders").replicas()));
        assertEquals(2, NodeSettings.countTakingReplicas(cluster.image()));
    }

    @Test
    void anAssignmentToAControllerIsRefused() {
        startAll(CONTROLLER, BROKER);
        cluster.createUnconfirmed("orders", 2, 1);
        assertTrue(cluster.image().topic("orders").isEmpty());
    }

    @Test
    void brokersDoNotVoteAndDedicatedControllersComeFirst() {
        startAll(CONTROLLER, BROKER, COMBINED, CONTROLLER, CONTROLLER);
        assertEquals(List.of(1, 4, 5), VoterSelection.select(cluster.image(), List.of(1), 1, ALL_WELL));
    }

    @Test
    void aBrokerThatHasRecoveredTheQuorumHandsOver() {
        startAll(CONTROLLER, BROKER);
        assertEquals(List.of(1, 2), VoterSelection.select(cluster.image(), List.of(2), 2, ALL_WELL));
        assertEquals(List.of(1), VoterSelection.select(cluster.image(), List.of(1, 2), 1, ALL_WELL));
    }

    @Test
    void aNodeWithReplicasStaysABroker() {
        startAll(COMBINED, COMBINED);
        cluster.create("orders", 1);
        assertEquals(COMBINED, start(1, CONTROLLER));
        assertEquals(CONTROLLER, start(2, CONTROLLER));
    }

    @Test
    void theFirstNodeStaysAController() {
        assertEquals(COMBINED, start(1, BROKER));
    }

    @Test
    void aVoterBecomesABrokerOnlyIfThreeOthersCanVote() {
        startAll(COMBINED, COMBINED, COMBINED, CONTROLLER);
        cluster.apply(List.of(new VotersChanged(List.of(1, 2, 3))));
        cluster.fence(4);
        assertEquals(COMBINED, start(1, BROKER));
        cluster.activate(4);
        assertEquals(BROKER, start(1, BROKER));
        assertEquals(COMBINED, start(2, BROKER));
    }

    @Test
    void thereAreNoRolesBeforeTheUpgrade() {
        cluster = TestController.withNodes(1);
        assertEquals(COMBINED, start(2, CONTROLLER));
    }

    @Test
    void rolesSurviveARestartAndASnapshot() {
        startAll(CONTROLLER, BROKER, COMBINED);
        cluster.start(1, new Uuid(7, 7));
        assertEquals(CONTROLLER, cluster.image().node(1).orElseThrow().roles());
        var records = cluster.image().records();
        assertEquals(records, MetadataRecordCodec.decode(ByteBuffer.wrap(MetadataRecordCodec.encode(records))));
    }
}
