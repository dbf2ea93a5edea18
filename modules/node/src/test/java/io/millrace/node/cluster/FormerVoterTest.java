package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.controller.KafkaConfigSchema;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.metrics.Metrics;
import io.millrace.net.EventLoopGroup;
import io.millrace.net.NetLimits;
import io.millrace.node.cluster.NodeCredentials.Origin;
import io.millrace.node.recovery.Generation;
import io.millrace.node.recovery.GenerationWatch;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.recovery.RecoveryParticipant;
import io.millrace.node.startup.CloseableStack;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DeferredFrameHandler;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.node.startup.SystemClock;
import io.millrace.quorum.Quorum;
import io.millrace.rpc.ClusterKey;
import io.millrace.rpc.KeyRing;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerIdentity;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.RpcResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Node 1 comes back after a recovery that has made node 2 the voter.
class FormerVoterTest {

    private static final String CLUSTER = "one";
    private static final Generation RECOVERED = new Generation(1, 2);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final SystemClock clock = new SystemClock();
    private final ClusterKey key = ClusterKey.random(new SecureRandom());
    private final CloseableStack resources = new CloseableStack();
    private final CompletableFuture<Void> mustRestart = new CompletableFuture<>();
    private final EventLoopGroup loops =
            resources.push(EventLoopGroup.start(1, clock, NetLimits.defaults(), Metrics.NONE));
    private final Path dir;

    @SuppressWarnings("NullAway.Init")
    private PeerIdentity survivor;

    private record Started(PeerNetwork network, Quorum quorum) {}

    FormerVoterTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
    }

    @BeforeEach
    void startSurvivor() throws Exception {
        RECOVERED.write(new LocalDisk(), dataDir(2));
        var address = start(2, new Origin.Stored()).network().advertisedAddress();
        survivor = new PeerIdentity(2, CLUSTER, address, ClusterLevel.NEWEST.number());
        assertInstanceOf(RpcResult.Response.class, askSurvivorAs(RECOVERED));
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void itFollowsTheRecoveryBeforeItServesClients() throws Exception {
        assertThrows(StartupException.class, startFormerVoter()::awaitFirstCheck);

        assertTrue(mustRestart.isDone());
        assertEquals(RECOVERED, Generation.read(new LocalDisk(), dataDir(1)));
    }

    @Test
    void itStartsOnceItHasFollowed() throws Exception {
        RECOVERED.write(new LocalDisk(), dataDir(1));

        startFormerVoter().awaitFirstCheck();

        assertFalse(mustRestart.isDone());
    }

    @Test
    void itsRequestsAreRefusedUntilThen() {
        assertInstanceOf(RpcResult.Failed.class, askSurvivorAs(Generation.ORIGINAL));
    }

    private RpcResult askSurvivorAs(Generation generation) {
        var self = new PeerIdentity(1, generation.qualify(CLUSTER), new HostPort("", 0), survivor.maxLevel());
        return new RpcChannelFactory(loops, KeyRing.of(key), () -> self)
                .openToAnyNode(survivor.clusterAddress(), "test", loops.control())
                .sendFromAnyThread(PeerApi.DESCRIBE_QUORUM, ByteBuffer.allocate(0), TIMEOUT)
                .join();
    }

    private GenerationWatch startFormerVoter() throws Exception {
        var files = RecoveryFiles.open(new LocalDisk(), dataDir(1), new NodeIdentity(CLUSTER, 1));
        var node = start(1, new Origin.Joined(survivor));
        var participant = new RecoveryParticipant(files, node.quorum(), Thread::startVirtualThread, mustRestart);
        var watch = resources.push(node.network().serveRecoveries(participant, loops));
        watch.start();
        return watch;
    }

    private Started start(int id, Origin origin) throws Exception {
        var config = NodeConfig.of(Map.of("log.dirs", dataDir(id).toString(), "cluster.listen", "127.0.0.1:0"));
        var credentials =
                new NodeCredentials(new NodeIdentity(CLUSTER, id), new ClusterKeyFile(key, id == 1, id), origin);
        var network = resources.push(
                PeerNetwork.open(config, credentials, JoinOptions.NONE, loops, new DeferredFrameHandler(), clock));
        var schema = new KafkaConfigSchema(config.values());
        return new Started(network, resources.push(network.joinQuorum(schema, loops.control(), clock, TIMEOUT)));
    }

    private Path dataDir(int node) throws IOException {
        return Files.createDirectories(dir.resolve("node-" + node));
    }
}
