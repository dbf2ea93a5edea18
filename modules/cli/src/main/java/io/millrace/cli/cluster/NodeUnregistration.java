package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.client.ClientException;
import io.millrace.client.cluster.ControllerRequests;
import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// Removes a node that has no replicas, or has stopped, from the cluster.
final class NodeUnregistration {

    /// While the node runs, another one has to vote on the metadata instead first, and perhaps to become the
    /// controller.
    private static final Duration HANDOVER_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /// After this many failed attempts, the reason is printed. A change of the voters usually needs fewer.
    private static final int REPORTED_ATTEMPT = 4;

    /// Sends one UnregisterBroker request, and throws the error of its response.
    @FunctionalInterface
    interface Request {
        void send() throws IOException, InterruptedException;
    }

    private NodeUnregistration() {}

    static void remove(AdminCommand command, NodeStatus node) throws Exception {
        var kafka = command.kafka();
        remove(node, () -> ControllerRequests.unregister(kafka, node.id()), command::note, RETRY_INTERVAL);
    }

    /// @param progress receives a line for the user
    static void remove(NodeStatus node, Request request, Consumer<String> progress, Duration retryInterval)
            throws Exception {
        boolean isStopped = node.state() == NodeState.FENCED;
        long deadlineNs = System.nanoTime() + HANDOVER_TIMEOUT.toNanos();
        for (int attempt = 1; ; attempt++) {
            try {
                request.send();
                return;
            } catch (ClientException e) {
                if (e.is(Errors.BROKER_ID_NOT_REGISTERED)) return; // the response to an earlier attempt was lost
                boolean isHandover = e.is(Errors.INVALID_REQUEST) || e.is(Errors.NOT_CONTROLLER);
                if (!isHandover || isStopped || System.nanoTime() - deadlineNs > 0) throw e;
                if (attempt == REPORTED_ATTEMPT) progress.accept("waiting: " + e.getMessage());
            }
            LockSupport.parkNanos(retryInterval.toNanos());
        }
    }
}
