package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.node.cluster.NodeCredentials.Origin;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The start of a node whose data directory lacks a part of its identity.
class NodeCredentialsTest {

    private static final NodeIdentity IDENTITY = new NodeIdentity("one", 1);

    @TempDir
    Path dir;

    private final ClusterKey key = ClusterKey.random(new SecureRandom());

    @BeforeEach
    void writeFirstNodeOfACluster() throws IOException {
        Files.writeString(
                dir.resolve("meta.properties"),
                "version=1\ncluster.id=one\nnode.id=1\ndirectory.id=" + Uuid.randomUuid() + "\n");
        new ClusterKeyFile(key, true, 1).write(dir);
        Files.createDirectories(dir.resolve("metadata/group"));
        Files.createDirectories(dir.resolve("orders-0"));
    }

    private NodeCredentials load(JoinOptions options) throws Exception {
        var texts = Map.of("log.dirs", dir.toString(), "listeners", "PLAINTEXT://127.0.0.1:0");
        return NodeCredentials.loadOrCreate(NodeConfig.of(texts), options, new LocalDisk(), new SystemClock());
    }

    private String refusal(JoinOptions options) {
        return String.valueOf(
                assertThrows(StartupException.class, () -> load(options)).getMessage());
    }

    @Test
    void theLogDirectoriesOfANodeCannotChangePlaces(@TempDir Path second) {
        var texts = Map.of("log.dirs", second + "," + dir, "listeners", "PLAINTEXT://127.0.0.1:0");
        var refused = assertThrows(
                StartupException.class,
                () -> NodeCredentials.loadOrCreate(
                        NodeConfig.of(texts), JoinOptions.NONE, new LocalDisk(), new SystemClock()));
        assertEquals(
                dir + " has the identity and the metadata of this node: it must be the first in log.dirs",
                refused.getMessage());
    }

    @Test
    void aCompleteDirectoryKeepsItsIdentity() throws Exception {
        assertEquals(
                new NodeCredentials(IDENTITY, new ClusterKeyFile(key, true, 1), new Origin.Stored()),
                load(JoinOptions.NONE));
    }

    @Test
    void aSingleNodeReplacesALostKey() throws Exception {
        Files.write(dir.resolve("cluster.key"), new byte[0]);
        var replaced = load(JoinOptions.NONE);
        assertEquals(IDENTITY, replaced.identity());
        assertEquals(Optional.of(replaced.keyFile()), ClusterKeyFile.read(dir));
    }

    /// With a key of its own, it would be refused by the others, and could begin a second cluster with the same
    /// id.
    @Test
    void aNodeWithPeersNeedsTheTokenToReplaceALostKey() throws Exception {
        Files.delete(dir.resolve("cluster.key"));
        Files.writeString(dir.resolve("cluster.nodes"), "1 10.0.0.1:9093\n2 10.0.0.2:9093\n");
        assertTrue(refusal(JoinOptions.NONE).contains("start once with --token"));
        assertFalse(Files.exists(dir.resolve("cluster.key")));
        var replaced = load(new JoinOptions(Optional.empty(), Optional.of(key), false));
        assertEquals(new ClusterKeyFile(key, false, 1), replaced.keyFile());
    }

    @Test
    void aSingleNodeDoesNotBeginAgainWithoutItsMetadata() throws Exception {
        Files.delete(dir.resolve("metadata/group"));
        assertTrue(refusal(JoinOptions.NONE).contains("the metadata log"));
        Files.writeString(dir.resolve("cluster.nodes"), "1 10.0.0.1:9093\n2 10.0.0.2:9093\n");
        assertEquals(IDENTITY, load(JoinOptions.NONE).identity());
    }

    @Test
    void nothingIsWrittenBesideDataWithoutAnIdentity() throws Exception {
        Files.delete(dir.resolve("meta.properties"));
        assertTrue(refusal(JoinOptions.NONE).contains("meta.properties is missing"));
        Files.delete(dir.resolve("orders-0"));
        assertTrue(refusal(JoinOptions.NONE).contains("meta.properties is missing"));
        assertFalse(Files.exists(dir.resolve("meta.properties")));
    }
}
