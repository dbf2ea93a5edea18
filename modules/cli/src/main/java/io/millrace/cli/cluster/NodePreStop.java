package io.millrace.cli.cluster;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.cluster.NodeStatus;
import io.millrace.json.Json;
import io.millrace.model.balance.PlanRequest.EmptyNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace node pre-stop`: the hook that Kubernetes runs before it stops the pod of a node.
@Command(
        name = "pre-stop",
        description =
                "For Kubernetes, before it stops the pod of a node: removes the node if its StatefulSet was scaled"
                        + " down.",
        footer = {
            "",
            "Asks the Kubernetes API how many pods the StatefulSet has. If this one is left over, other nodes get its",
            "replicas first, as with node remove. Where all of them have a copy already, there is one copy less.",
            "Otherwise nothing is to be done: a node hands its partitions over when it stops.",
            "The service account of the pod needs permission to get the StatefulSet; with --wait, to list pods.",
            "JSON: {\"pod\",\"removed\"}"
        })
final class NodePreStop extends AdminCommand {

    /// Another node that can take replicas may be restarting.
    private static final Duration OBSTACLE_TIMEOUT = Duration.ofMinutes(5);

    private static final Duration PLAN_INTERVAL = Duration.ofSeconds(5);

    /// In the data directory of a removed node, which nobody needs any more.
    private static final String REMOVED_FILE = "removed";

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory of this node. Default: ./data.")
    private Path data = Path.of("data");

    @Option(names = "--pod", paramLabel = "NAME", description = "The name of the pod. Default: HOSTNAME.")
    private @Nullable String podOption;

    @Option(names = "--wait", description = "If the node stays, wait until it can stop without interrupting writes.")
    private boolean waits;

    /// A pod of a StatefulSet, as in `millrace-2`.
    private record Pod(String statefulSet, long ordinal) {

        static Pod parse(String name) throws CommandException {
            int dash = name.lastIndexOf('-');
            if (dash < 1 || !name.substring(dash + 1).matches("[0-9]{1,9}"))
                throw CommandException.usage(
                        "the pod '%s' has no ordinal, as the pods of a StatefulSet have".formatted(name));
            return new Pod(name.substring(0, dash), Long.parseLong(name.substring(dash + 1)));
        }
    }

    @Override
    public void validate() throws CommandException {
        Pod.parse(podName());
    }

    private String podName() {
        return podOption == null ? context().environment().getOrDefault("HOSTNAME", "") : podOption;
    }

    @Override
    public int execute() throws Exception {
        String reason;
        boolean isRemoved = false;
        try {
            reason = reasonToStay();
            if (reason.isEmpty()) {
                removeNode();
                isRemoved = true;
                return ExitCode.OK;
            }
        } finally {
            // Kubernetes also stops the pod if this hook fails
            if (waits && !isRemoved) awaitSafeStop();
        }
        if (json) print(Json.object("pod", podName(), "removed", null));
        else out().println("the node stays in the cluster: " + reason);
        return ExitCode.OK;
    }

    private void awaitSafeStop() throws Exception {
        try (var api = KubernetesApi.ofPod(context().environment())) {
            new SafeStop(this, api, NodeDataDir.read(data))
                    .await(Pod.parse(podName()).statefulSet(), podName());
        }
    }

    /// Why the node may come back; empty if its pod will not.
    private String reasonToStay() throws CommandException, InterruptedException {
        var pod = Pod.parse(podName());
        try (var api = KubernetesApi.ofPod(context().environment())) {
            var ordinals = api.ordinals(pod.statefulSet());
            if (ordinals.isEmpty()) return "the StatefulSet %s was deleted".formatted(pod.statefulSet());
            if (ordinals.get().isEmpty())
                return "the StatefulSet %s has no pods any more, so the whole cluster stops"
                        .formatted(pod.statefulSet());
            return ordinals.get().contains(pod.ordinal()) ? "the pod %s only restarts".formatted(podName()) : "";
        }
    }

    private void removeNode() throws Exception {
        int id = NodeDataDir.read(data).nodeId();
        note("the StatefulSet was scaled down: removing node " + id);
        var node = NodeStatus.find(NodeStatus.all(kafka()), id);
        var emptying = new NodeEmptying(this, node, EmptyNode.ANY_NODE_OR_NONE);
        awaitPossible(emptying);
        emptying.run();
        NodeUnregistration.remove(this, node);
        markRemoved();
        if (json) print(Json.object("pod", podName(), "removed", id));
        else out().println("removed node " + id);
    }

    private void awaitPossible(NodeEmptying emptying) throws Exception {
        long startNs = System.nanoTime();
        var reported = "";
        while (true) {
            var plan = emptying.plan();
            boolean isLast = System.nanoTime() - startNs >= OBSTACLE_TIMEOUT.toNanos();
            if (plan.obstacles().isEmpty() || isLast) {
                emptying.requirePossible(plan);
                return;
            }
            var obstacle = plan.obstacles().getFirst();
            if (!obstacle.equals(reported)) note("waiting: " + obstacle);
            reported = obstacle;
            Thread.sleep(PLAN_INTERVAL);
        }
    }

    /// The next pod with this volume can delete the data then, and join as a new node. The process of the node
    /// ends about now, and this one with it, so this comes first.
    private void markRemoved() throws IOException {
        Files.writeString(data.resolve(REMOVED_FILE), "this node was removed from its cluster\n");
    }
}
