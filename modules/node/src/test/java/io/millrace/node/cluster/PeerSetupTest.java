package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.config.HostPort;
import io.millrace.node.startup.StartupException;
import io.millrace.rpc.ClusterKey;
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

    private PeerSetup setup(String setting, String list, JoinOptions options) throws StartupException {
        var texts = new HashMap<>(Map.of(setting, list, "node.id", "2", "log.dirs", dir.toString()));
        texts.put("listeners", "PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:7002");
        texts.put("controller.listener.names", "CONTROLLER");
        return PeerSetup.of(texts, options);
    }
}
