package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.HostPort;
import io.millrace.metadata.image.Endpoint;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.peer.PeerAddresses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Node 2 is started without the `--listen` that it had.
class ReachabilityCheckTest {

    private static final Endpoint LOCAL = client("127.0.0.1");
    private static final Endpoint FOR_NODES = new Endpoint(PeerAddresses.LISTENER, "10.0.0.2", 9093, "PLAINTEXT");

    @Test
    void aNodeOfSeveralDoesNotDisappearFromTheOthers() {
        var others = "1 10.0.0.1:9093\n2 10.0.0.2:9093\n";
        var refused = assertThrows(StartupException.class, () -> start(others, Map.of()));
        assertTrue(refused.isUsage());
        var message = String.valueOf(refused.getMessage());
        assertTrue(message.contains("--listen 10.0.0.2:9092"), message);
        assertDoesNotThrow(() -> start(others, Map.of("cluster.listen", "10.0.0.2:9093")));
        assertDoesNotThrow(
                () -> start(others, Map.of("listeners", "PLAINTEXT://10.0.0.3:9092", "insecure.ok", "true")));
    }

    @Test
    void aNodeThatIsAloneOrWasOnLoopbackStarts() {
        assertDoesNotThrow(() -> start("", Map.of()));
        assertDoesNotThrow(() -> start("2 10.0.0.2:9093\n", Map.of()));
        assertDoesNotThrow(() -> start("1 127.0.0.1:9095\n2 127.0.0.1:9093\n", Map.of()));
    }

    private static void start(String knownAddresses, Map<String, String> settings) throws StartupException {
        ReachabilityCheck.refuseLoopback(NodeConfig.of(settings), 2, new PeerAddresses(2, knownAddresses, _ -> {}));
    }

    @Test
    void clientsElsewhereLoseTheAddressOfANodeThatHasOnlyLoopbackNow() {
        var before = client("10.0.0.2");
        assertEquals(
                Optional.of(new HostPort("10.0.0.2", 9092)),
                ReachabilityCheck.lostAddress(List.of(before), List.of(LOCAL, FOR_NODES)));
        assertEquals(Optional.empty(), ReachabilityCheck.lostAddress(List.of(), List.of(LOCAL)));
        assertEquals(Optional.empty(), ReachabilityCheck.lostAddress(List.of(LOCAL, FOR_NODES), List.of(LOCAL)));
        assertEquals(Optional.empty(), ReachabilityCheck.lostAddress(List.of(before), List.of(client("10.0.0.3"))));
    }

    private static Endpoint client(String host) {
        return new Endpoint("PLAINTEXT", host, 9092, "PLAINTEXT");
    }
}
