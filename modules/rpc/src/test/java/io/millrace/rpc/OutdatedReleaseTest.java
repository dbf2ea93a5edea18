package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.rpc.Handshake.Side;
import io.millrace.rpc.RpcResult.FailureKind;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

/// Nodes of an older release belong to a cluster until it is upgraded.
class OutdatedReleaseTest {

    private static final int UPGRADED = 2;

    @Test
    void nodesOfDifferentReleasesConnectBeforeTheUpgrade() throws Exception {
        try (var older = new TestNode(1);
                var newer = new TestNode(2)) {
            runRelease(newer, UPGRADED);
            assertEquals("up", TestNode.responseText(TestNode.send(older.channelTo(newer), "up")));
            assertEquals("down", TestNode.responseText(TestNode.send(newer.channelTo(older), "down")));
        }
    }

    @Test
    void anOlderReleaseIsRefusedAfterTheUpgrade() throws Exception {
        try (var older = new TestNode(1);
                var newer = new TestNode(2);
                var other = new TestNode(3)) {
            runRelease(newer, UPGRADED);
            runRelease(other, UPGRADED);
            upgrade(newer);
            assertRefused(older, newer);
            assertRefused(newer, older);
            assertEquals("hi", TestNode.responseText(TestNode.send(other.channelTo(newer), "hi")));
            assertEquals("hi", TestNode.responseText(TestNode.send(newer.channelTo(other), "hi")));
        }
    }

    /// A node that starts learns the level of its cluster only from the metadata.
    @Test
    void openConnectionsOfAnOlderReleaseAreClosed() throws Exception {
        try (var older = new TestNode(1);
                var newer = new TestNode(2)) {
            runRelease(newer, UPGRADED);
            var inbound = older.channelTo(newer);
            var outbound = newer.channelTo(older);
            assertEquals("hi", TestNode.responseText(TestNode.send(inbound, "hi")));
            assertEquals("hi", TestNode.responseText(TestNode.send(outbound, "hi")));
            upgrade(newer);
            TestNode.failure(FailureKind.CONNECTION_LOST, TestNode.send(inbound, "still there?"));
            TestNode.failure(FailureKind.HANDSHAKE_REFUSED, TestNode.send(inbound, "again"));
            TestNode.failure(FailureKind.HANDSHAKE_REFUSED, TestNode.send(outbound, "still there?"));
        }
    }

    /// The first release sends no level, and computes proofs without it.
    @Test
    void theHandshakeOfTheFirstReleaseIsUnderstood() {
        var random = new SecureRandom();
        var newer = Handshake.of(new PeerIdentity(2, "one", new HostPort("two", 9093), UPGRADED), random);
        var bytes = ByteBuffer.allocate(newer.sizeBytes());
        newer.write(bytes);
        assertEquals(newer, Handshake.read(bytes.flip()));
        var older = Handshake.read(bytes.rewind().limit(bytes.limit() - Short.BYTES));
        assertEquals(new PeerIdentity(2, "one", new HostPort("two", 9093)), older.identity());
        assertArrayEquals(
                Handshake.proof(TestNode.KEY, Side.CLIENT, newer, older, Handshake.NOT_ENCRYPTED),
                Handshake.proof(TestNode.KEY, Side.CLIENT, older, newer, Handshake.NOT_ENCRYPTED));
    }

    private static void assertRefused(TestNode client, TestNode server) throws Exception {
        var reason = TestNode.failure(FailureKind.HANDSHAKE_REFUSED, TestNode.send(client.channelTo(server), "hi"));
        assertTrue(reason.startsWith("node 1 at ") && reason.contains("with the release that node 2 "), reason);
    }

    private static void runRelease(TestNode node, int maxLevel) {
        node.self = new PeerIdentity(node.self.nodeId(), node.self.clusterId(), node.self.clusterAddress(), maxLevel);
    }

    private static void upgrade(TestNode node) {
        node.server.requireLevel(UPGRADED);
        node.channelFactory.requireLevel(UPGRADED);
    }
}
