package io.millrace.node.container;

import static io.millrace.node.container.FakeContainer.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.node.startup.StartupException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContainerPeersTest {

    private static final String TOKEN = "MILLRACE_TOKEN=" + "7".repeat(64);
    private static final String ZOOKEEPER = "KAFKA_ZOOKEEPER_CONNECT=zookeeper:2181";

    /// Nothing can listen on port 0.
    private static final String VOTERS = "KAFKA_CONTROLLER_QUORUM_VOTERS=4@127.0.0.1:0,5@127.0.0.2:0";

    private final FakeContainer container;

    ContainerPeersTest(@TempDir Path root) throws IOException {
        container = FakeContainer.in(root);
    }

    @Test
    void theFirstVoterBeginsTheClusterAndAllOthersJoinIt() throws Exception {
        assertEquals(Optional.empty(), member(VOTERS, TOKEN, "KAFKA_NODE_ID=4"));
        for (var id : List.of("KAFKA_NODE_ID=5", "KAFKA_BROKER_ID=9"))
            assertEquals(Optional.of(new HostPort("127.0.0.1", 0)), member(VOTERS, TOKEN, id));
    }

    @Test
    void aControllerFindsItselfAmongTheBootstrapServers() throws Exception {
        var servers = "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=127.0.0.1:0";
        assertEquals(
                Optional.empty(),
                member(servers, TOKEN, "KAFKA_PROCESS_ROLES=controller", "KAFKA_LISTENERS=CONTROLLER://:0"));
        assertTrue(member(servers, TOKEN, "KAFKA_PROCESS_ROLES=broker").isPresent());
    }

    @Test
    void severalNodesNeedAToken() throws Exception {
        assertContains("set MILLRACE_TOKEN", container.refusal(VOTERS, "KAFKA_NODE_ID=4"));
        container.writeNodeData();
        assertContains("set MILLRACE_TOKEN", container.refusal(VOTERS, "KAFKA_NODE_ID=5", "MILLRACE_INSECURE=true"));
    }

    @Test
    void theFirstOfSeveralVotersServesNobodyAlone() throws Exception {
        assertEquals(
                "true", container.settings(VOTERS, TOKEN, "KAFKA_NODE_ID=4").get("cluster.await.second.node"));
    }

    @Test
    void theOnlyVoterExpectsOtherNodesIfItHasAToken() throws Exception {
        var voter = "KAFKA_CONTROLLER_QUORUM_VOTERS=4@127.0.0.1:0";
        var setting = "cluster.await.second.node";
        assertEquals("true", container.settings(voter, TOKEN, "KAFKA_NODE_ID=4").get(setting));
        assertNull(container.settings(voter, "KAFKA_NODE_ID=4").get(setting));
        assertContains("KAFKA_NODE_ID has no effect", container.log(voter, TOKEN, "KAFKA_NODE_ID=4"));
        assertNull(container.settings(TOKEN).get(setting));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"KAFKA_BROKER_ID=2", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=3", "KAFKA_PROCESS_ROLES=broker"})
    void signsOfOtherBrokersWithoutVotersStopTheStart(String variable) {
        assertContains("each would be a cluster of its own", container.refusal(ZOOKEEPER, variable));
    }

    @Test
    void aBrokerWithZooKeeperIsWarnedThatItIsAlone() throws Exception {
        assertContains("this node is a cluster of its own", container.log(ZOOKEEPER, "KAFKA_BROKER_ID=1"));
    }

    @Test
    void thePortForNodesAvoidsThePortsOfClients() throws Exception {
        assertEquals(
                "0.0.0.0:9094",
                container.settings("KAFKA_LISTENERS=PLAINTEXT://:9093").get("cluster.listen"));
    }

    @Test
    void theDefaultOfMinInSyncReplicasReachesTheNode() throws Exception {
        assertEquals("2", container.settings("KAFKA_MIN_INSYNC_REPLICAS=2").get("min.insync.replicas"));
    }

    /// The first listed node, unless it is this node.
    private Optional<HostPort> member(String... variables) throws StartupException {
        var peers = container.setup(variables).joinOptions().peers();
        return Optional.of(peers.addresses().getFirst()).filter(peers.others()::contains);
    }
}
