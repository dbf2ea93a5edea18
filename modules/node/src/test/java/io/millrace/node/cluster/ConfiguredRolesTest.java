package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigValues;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.VotersChanged;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import io.millrace.model.NodeRoles;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ConfiguredRolesTest {

    private static final Uuid ID = Uuid.ONE_UUID;
    private static final RegisterNode KNOWN = new RegisterNode(1, ID, ID, "", List.of(), true);
    private static final RegisterNode NEW = new RegisterNode(2, ID, ID, "", List.of(), true);
    private static final ClusterImage UPGRADED = image(ClusterLevel.LARGE_CLUSTERS);

    private static ClusterImage image(ClusterLevel level) {
        return ClusterImage.EMPTY.after(
                List.of(
                        new FeatureLevelSet(ClusterLevel.FEATURE, level.number()),
                        new NodeRegistered(new Node(1, ID, ID, "", List.of(), NodeState.ACTIVE))),
                1);
    }

    private static ConfiguredRoles roles(String text, boolean mayChange) {
        return ConfiguredRoles.of(
                ConfigValues.of(Map.of("process.roles", text, "process.roles.change", "" + mayChange)));
    }

    @Test
    void aRegisteredNodeChangesOnlyOnRequest() {
        var roles = roles("controller", false);
        assertEquals(KNOWN, roles.addTo(KNOWN, UPGRADED));
        assertTrue(roles.explainDifference(UPGRADED, 1).orElseThrow().endsWith("process.roles.change=true"));
        assertEquals(NodeRoles.CONTROLLER, roles.addTo(NEW, UPGRADED).roles());
        assertEquals(
                NodeRoles.CONTROLLER,
                roles("controller", true).addTo(KNOWN, UPGRADED).roles());
    }

    @Test
    void anOlderControllerGetsNoRoles() {
        assertEquals(NEW, roles("broker", true).addTo(NEW, image(ClusterLevel.COMPLETE_CUTOVERS)));
    }

    @Test
    void anUnknownRoleIsIgnoredWithAWarning() {
        var roles = roles("worker,,worker", true);
        assertEquals(NEW, roles.addTo(NEW, UPGRADED));
        assertTrue(roles.explainDifference(UPGRADED, 1).isPresent());
    }

    /// Otherwise a cluster whose settings all say `broker` would have one voter.
    @Test
    void aNewBrokerMayVoteUnlessTheClusterHasADedicatedControllerOrTheOperatorConfirms() {
        var roles = roles("broker", false);
        assertEquals(NEW, roles.addTo(NEW, UPGRADED));
        assertTrue(roles.explainDifference(UPGRADED, 1).orElseThrow().contains("no dedicated controller"));

        var controller = new Node(3, ID, ID, "", List.of(), NodeState.ACTIVE).withRoles(NodeRoles.CONTROLLER);
        var withController = UPGRADED.after(List.of(new NodeRegistered(controller)), 2);
        assertEquals(NodeRoles.BROKER, roles.addTo(NEW, withController).roles());
        assertEquals(
                NodeRoles.BROKER, roles("broker", true).addTo(NEW, UPGRADED).roles());
    }

    @Test
    void aNewControllerStandsByOnRequestWhileBrokersHaveAllVotes() {
        var controller = new Node(3, ID, ID, "", List.of(), NodeState.FENCED).withRoles(NodeRoles.CONTROLLER);
        var added = UPGRADED.after(List.of(new NodeRegistered(controller), new VotersChanged(List.of(1))), 2);
        var roles = roles("controller", false);
        assertTrue(roles.standBy(added, 3).isPresent());
        assertTrue(roles("controller", true).standBy(added, 3).isEmpty());
        assertTrue(
                ConfiguredRoles.of(ConfigValues.of(Map.of())).standBy(added, 3).isEmpty());
        assertTrue(roles.standBy(added.after(List.of(new VotersChanged(List.of(3))), 3), 3)
                .isEmpty());
    }
}
