package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.client.ClientException;
import io.millrace.client.Subject;
import io.millrace.client.cluster.NodeState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class NodeUnregistrationTest {
    private final Queue<Errors> responses = new ArrayDeque<>();
    private final List<String> progress = new ArrayList<>();

    private void remove(NodeState state, Errors... codes) throws Exception {
        responses.addAll(List.of(codes));
        NodeUnregistration.remove(
                TestNodes.node(1, state, ""),
                () -> ClientException.check(responses.remove().code(), null, Subject.NONE),
                progress::add,
                Duration.ZERO);
    }

    /// The node that is removed may be the controller, and then hands over to another one.
    @Test
    void aChangeOfTheControllerIsWaitedFor() throws Exception {
        remove(NodeState.UP, Errors.INVALID_REQUEST, Errors.NOT_CONTROLLER, Errors.NONE);

        assertEquals(List.of(), List.copyOf(responses));
    }

    @Test
    void aLongWaitIsExplainedOnce() throws Exception {
        responses.addAll(Collections.nCopies(5, Errors.NOT_CONTROLLER));
        remove(NodeState.UP, Errors.NONE);

        assertEquals(List.of("waiting: " + Errors.NOT_CONTROLLER.message()), progress);
    }

    @Test
    void aNodeThatAnEarlierAttemptHasRemovedIsRemoved() throws Exception {
        remove(NodeState.UP, Errors.NOT_CONTROLLER, Errors.BROKER_ID_NOT_REGISTERED);

        assertEquals(List.of(), List.copyOf(responses));
    }

    @Test
    void theRemovalOfAStoppedNodeFailsAtOnceWithoutAController() {
        var refusal = assertThrows(ClientException.class, () -> remove(NodeState.FENCED, Errors.NOT_CONTROLLER));
        assertTrue(refusal.is(Errors.NOT_CONTROLLER));
    }
}
