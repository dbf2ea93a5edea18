package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.node.startup.StartupException;
import io.millrace.rpc.ClusterKey;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerSetupTest {
    private static final String VOTERS = "controller.quorum.voters";
    private static final String SERVERS = "controller.quorum.bootstrap.servers";
    private static final String LIST = "1@127.0.0.1:7001,2@127.0.0.1:7002,";
    private static final JoinOptions TOKEN =
            new JoinOptions(Optional.empty(), Optional.of(ClusterKey.parse("7".repeat(64))), false);

    @TempDir
    Path dir;

    @Test
    void aNewNodeListensAtItsListedAddress() throws Exception {
        for (var setup : List.of(setup(VOTERS, LIST, TOKEN), setup(SERVERS, "localhost:7001,localhost:7002", TOKEN))) {
            assertEquals("127.0.0.1:7002", setup.texts().get("cluster.listen"));
            assertEquals("true", setup.texts().get("cluster.await.second.node"));
            assertEquals(
                    List.of(7001),
                    setup.options().seeds().stream().map(HostPort::port).toList());
        }
    }

    @Test
    void aNewNodeNeedsATokenAndAValidListUnlessItIsAlone() throws Exception {
        assertThrows(StartupException.class, () -> setup(VOTERS, LIST, JoinOptions.NONE));
        assertThrows(StartupException.class, () -> setup(VOTERS, "1@localhost:7001", JoinOptions.NONE));
        assertThrows(StartupException.class, () -> setup(VOTERS, "many", TOKEN));
        assertEquals(
                JoinOptions.NONE,
                setup(VOTERS, "2@localhost:7002", JoinOptions.NONE).options());
        assertEquals(
                JoinOptions.NONE,
                setup(SERVERS, "localhost:9093", JoinOptions.NONE).options());
    }

    @Test
    void aNodeWithDataStartsAtTheAddressThatItHad() throws Exception {
        Files.writeString(
                dir.resolve("meta.properties"),
                "version=1\ncluster.id=own\nnode.id=3\ndirectory.id=" + Uuid.randomUuid() + "\n");
        Files.writeString(dir.resolve("cluster.nodes"), "3 127.0.0.1:9093\n");
        assertNull(setup(VOTERS, LIST, JoinOptions.NONE).texts().get("cluster.listen"));
        assertEquals(JoinOptions.NONE, setup(VOTERS, "many", JoinOptions.NONE).options());
        Files.writeString(dir.resolve("cluster.nodes"), "3 127.0.0.1:7002\n");
        assertEquals(
                "127.0.0.1:7002", setup(VOTERS, LIST, JoinOptions.NONE).texts().get("cluster.listen"));
    }

    @Test
    void aNodeWhoseOwnNameIsLoopbackFindsItselfAndListensInTheNetwork() throws Exception {
        var setup = onDebian("listeners", "PLAINTEXT://198.51.100.1:9092");
        assertEquals("node1:9093", String.valueOf(setup.options().peers().self()));
        assertEquals("198.51.100.1:9093", setup.texts().get("cluster.listen"));
        assertEquals("198.51.100.1:9093", setup.texts().get("cluster.advertise"));

        var everywhere =
                onDebian("listeners", "PLAINTEXT://0.0.0.0:9092", "advertised.listeners", "PLAINTEXT://a:9092");
        assertEquals("0.0.0.0:9093", everywhere.texts().get("cluster.listen"));
        assertEquals("node1:9093", everywhere.texts().get("cluster.advertise"));
    }

    @Test
    void aNewNodeDoesNotListenAtANameThatIsLoopbackOnlyOnItsMachine() {
        var refusal = assertThrows(StartupException.class, () -> onDebian("node.id", "1"));
        assertTrue(String.valueOf(refusal.getMessage()).contains("/etc/hosts"), refusal.getMessage());
        assertThrows(StartupException.class, () -> onDebian("cluster.listen", "node1:9093"));
    }

    private PeerSetup onDebian(String... settings) throws StartupException {
        var texts = new HashMap<>(Map.of(VOTERS, "1@node1:9093,2@198.51.100.2:9093", "log.dirs", dir.toString()));
        texts.put("insecure.ok", "true");
        for (int i = 0; i < settings.length; i += 2) texts.put(settings[i], settings[i + 1]);
        var names = new LoopbackName(address ->
                Optional.of(InetAddress.ofLiteral(address.host().equals("node1") ? "127.0.1.1" : address.host())));
        return PeerSetup.of(texts, TOKEN, names);
    }

    private PeerSetup setup(String setting, String list, JoinOptions options) throws StartupException {
        var texts = new HashMap<>(Map.of(setting, list, "node.id", "2", "log.dirs", dir.toString()));
        texts.put("listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:7002");
        texts.put("controller.listener.names", "CONTROLLER");
        return PeerSetup.of(texts, options);
    }
}
