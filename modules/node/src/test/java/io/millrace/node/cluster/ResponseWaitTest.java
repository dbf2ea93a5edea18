package io.millrace.node.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.client.UnansweredException;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.NodeState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ResponseWaitTest {

    private static ClusterImage image(NodeState state) {
        var node = new Node(2, new Uuid(1, 1), new Uuid(1, 2), "", List.of(), state);
        return ClusterImage.EMPTY.after(List.of(new NodeRegistered(node)), 1);
    }

    /// The test takes long if it is not so.
    @Test
    void aNodeThatHasStoppedIsNotWaitedFor() {
        var wait = new ResponseWait(1, () -> image(NodeState.FENCED));
        var refused = assertThrows(
                UnansweredException.class, () -> wait.await(2, new CompletableFuture<>(), Duration.ofMinutes(10)));
        assertEquals("node 2 has stopped", refused.getMessage());
    }

    @Test
    void aNodeThatRunsHasAllTheTime() {
        var wait = new ResponseWait(1, () -> image(NodeState.ACTIVE));
        var refused = assertThrows(
                UnansweredException.class, () -> wait.await(2, new CompletableFuture<>(), Duration.ofMillis(1_100)));
        assertEquals("no response of node 2 within 1 s", refused.getMessage());
    }
}
