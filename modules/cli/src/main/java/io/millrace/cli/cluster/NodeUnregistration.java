package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.client.cluster.NodeState;
import io.millrace.client.cluster.NodeStatus;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotControllerException;

/// Removes a node that has no replicas, or has stopped, from the cluster.
final class NodeUnregistration {

    /// While the node runs, another one has to vote on the metadata instead first, and perhaps to become the
    /// controller.
    private static final Duration HANDOVER_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /// After this many failed attempts, the reason is printed. A change of the voters usually needs fewer.
    private static final int REPORTED_ATTEMPT = 4;

    private NodeUnregistration() {}

    static void remove(AdminCommand command, Admin admin, NodeStatus node) throws Exception {
        remove(node, () -> AdminCommand.await(admin.unregisterBroker(node.id()).all()), command::note, RETRY_INTERVAL);
    }

    /// @param request  sends one UnregisterBroker request, and throws the error of its response
    /// @param progress receives a line for the user
    static void remove(NodeStatus node, Callable<?> request, Consumer<String> progress, Duration retryInterval)
            throws Exception {
        boolean isStopped = node.state() == NodeState.FENCED;
        long deadlineNs = System.nanoTime() + HANDOVER_TIMEOUT.toNanos();
        for (int attempt = 1; ; attempt++) {
            try {
                request.call();
                return;
            } catch (BrokerIdNotRegisteredException _) {
                return; // the response to an earlier attempt was lost
            } catch (InvalidRequestException | NotControllerException e) {
                if (isStopped || System.nanoTime() - deadlineNs > 0) throw e;
                if (attempt == REPORTED_ATTEMPT) progress.accept("waiting: " + e.getMessage());
            }
            LockSupport.parkNanos(retryInterval.toNanos());
        }
    }
}
