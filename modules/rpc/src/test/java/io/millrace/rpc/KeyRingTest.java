package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.rpc.RpcResult.FailureKind;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Connections between nodes while the token is replaced.
class KeyRingTest {

    private static final ClusterKey OLD = TestNode.KEY;
    private static final ClusterKey NEW = ClusterKey.random(new SecureRandom());

    @Test
    void aNodeWithBothKeysReachesNodesOnEitherSideOfTheSwitch() throws Exception {
        try (var before = new TestNode(1);
                var between = new TestNode(2);
                var after = new TestNode(3, "one", NEW)) {
            between.server.keys().set(List.of(OLD, NEW));
            for (var other : List.of(before, after)) {
                assertServed(between.channelTo(other));
                assertServed(other.channelTo(between));
            }
            TestNode.failure(FailureKind.HANDSHAKE_REFUSED, TestNode.send(before.channelTo(after), "x"));
        }
    }

    @Test
    void theSwitchClosesOnlyTheConnectionsThatHaveNotProvedTheNextKey() throws Exception {
        try (var member = new TestNode(1);
                var removed = new TestNode(2);
                var server = new TestNode(3)) {
            var ofMember = member.channelTo(server);
            var ofRemoved = removed.channelTo(server);
            assertServed(ofMember);
            assertServed(ofRemoved);

            // the member proves the next key before the server can check it
            member.server.keys().set(List.of(OLD, NEW));
            assertServed(ofMember);
            server.server.keys().set(List.of(NEW));
            server.runIterations();

            assertServed(ofMember);
            assertEquals(List.of(1, 2), List.copyOf(server.authenticated), "the member has kept its connection");
            TestNode.await(
                    "the refusal of the removed node",
                    () -> TestNode.send(ofRemoved, "x").join() instanceof RpcResult.Failed(var kind, var _)
                            && kind == FailureKind.HANDSHAKE_REFUSED);
        }
    }

    @Test
    void aNewNodeNeedsTheKeyInUse() throws Exception {
        try (var joining = new TestNode(-1, "", NEW);
                var member = new TestNode(2)) {
            member.server.keys().set(List.of(OLD, NEW));
            var reason = TestNode.failure(FailureKind.HANDSHAKE_REFUSED, TestNode.send(joining.channelTo(member), "x"));
            assertTrue(reason.contains("replace-token --finish"), reason);

            member.server.keys().set(List.of(NEW));
            assertServed(joining.channelTo(member));
        }
    }

    private static void assertServed(RpcChannel channel) throws Exception {
        assertEquals("hello", TestNode.responseText(TestNode.send(channel, "hello")));
    }
}
