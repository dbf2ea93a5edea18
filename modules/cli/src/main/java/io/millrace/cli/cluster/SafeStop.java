package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;

/// Keeps the node of a terminating pod running until it passes the [StopCheck]. Pods that terminate together take
/// turns, in the order of their deletion. The grace period of the pod limits the wait.
final class SafeStop {

    /// Deletion times have whole seconds, so the order of the pods is only final after this pause.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// A cluster that cannot be checked for so long has an outage, which a restart may have to fix.
    private static final Duration UNKNOWN_TIMEOUT = Duration.ofSeconds(30);

    private final AdminCommand command;
    private final KubernetesApi api;
    private final NodeDataDir node;
    private List<String> podsAhead = List.of();
    private String reported = "";
    private boolean hasWarned;

    SafeStop(AdminCommand command, KubernetesApi api, NodeDataDir node) {
        this.command = command;
        this.api = api;
        this.node = node;
    }

    /// Returns when the node can stop, or the whole StatefulSet stops.
    ///
    /// @throws CommandException if the cluster cannot be checked for some time
    void await(String statefulSet, String pod) throws Exception {
        long unknownNs = 0;
        while (true) {
            Thread.sleep(POLL_INTERVAL);
            try {
                if (api.ordinals(statefulSet)
                        .map(KubernetesApi.Ordinals::isEmpty)
                        .orElse(true)) return;
                findPodsAhead(pod);
            } catch (CommandException e) {
                // a refusal ends the wait, because uninstalling deletes the permissions
                if (!KubernetesApi.isOutage(e)) throw e;
                report(String.valueOf(e.getMessage()));
            }
            long startNs = System.nanoTime();
            try {
                var obstacle = new StopCheck(node.nodeId(), nodesAhead()).findObstacle(command.kafka());
                if (obstacle.isEmpty()) return;
                report("waiting: without this node, " + obstacle.get());
                unknownNs = 0;
            } catch (IOException | ApiException e) {
                var message = "unknown whether it is safe to stop: " + e.getMessage();
                unknownNs += System.nanoTime() - startNs + POLL_INTERVAL.toNanos();
                if (unknownNs > UNKNOWN_TIMEOUT.toNanos()) throw CommandException.failed(message, null, e);
                report(message);
            }
        }
    }

    /// The last order holds during an outage of the API. If the API refuses, only the state of the cluster decides.
    private void findPodsAhead(String pod) throws Exception {
        try {
            podsAhead = api.terminatingBefore(pod);
        } catch (CommandException e) {
            if (!KubernetesApi.isOutage(e)) podsAhead = List.of();
            if (!hasWarned) command.note("unknown which other pods are stopping: " + e.getMessage());
            hasWarned = true;
        }
    }

    /// The host name of a node begins with the name of its pod.
    private Set<Integer> nodesAhead() {
        return node.addresses().entrySet().stream()
                .filter(address -> podsAhead.contains(address.getValue().split("[.:]", 2)[0]))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private void report(String line) {
        if (!line.equals(reported)) command.note(line);
        reported = line;
    }
}
