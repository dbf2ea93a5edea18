package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.query.NodeQueries.RegisteredNode;
import io.millrace.cli.query.NodeQueries.State;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.NotControllerException;

/// Removes a node that has no replicas, or has stopped, from the cluster.
final class NodeUnregistration {

    /// While the node runs, another one has to vote on the metadata instead first, and perhaps to become the
    /// controller.
    private static final Duration HANDOVER_TIMEOUT = Duration.ofMinutes(1);

    private static final long RETRY_INTERVAL_NS = Duration.ofMillis(500).toNanos();

    private NodeUnregistration() {}

    static void remove(Admin admin, RegisteredNode node) throws Exception {
        remove(node, () -> AdminCommand.await(admin.unregisterBroker(node.id()).all()));
    }

    /// @param request sends one UnregisterBroker request, and throws the error of its response
    static void remove(RegisteredNode node, Callable<?> request) throws Exception {
        boolean isStopped = node.state() == State.FENCED;
        long deadlineNs = System.nanoTime() + HANDOVER_TIMEOUT.toNanos();
        while (true) {
            try {
                request.call();
                return;
            } catch (BrokerIdNotRegisteredException _) {
                return; // the response to an earlier attempt was lost
            } catch (InvalidRequestException | NotControllerException e) {
                if (isStopped || System.nanoTime() - deadlineNs > 0) throw e;
            }
            LockSupport.parkNanos(RETRY_INTERVAL_NS);
        }
    }
}
