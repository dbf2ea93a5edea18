package io.millrace.sim.workload;

import io.millrace.sim.InvariantViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.Errors;

/// An administrator that cordons, drains, replaces and removes nodes, as `millrace node` does. A removal that has
/// begun is completed, and nothing is cordoned or drained at the end.
public final class NodeChangesWorkload implements Workload {

    private static final int ALTER_CONFIGS = 1;
    private static final int UNREGISTER = 0;
    private static final int REQUEST_TIMEOUT_MS = 5_000;
    private static final int RETRY_MS = 300;

    /// As many nodes remain, so that each partition can have its copies.
    private static final int MIN_NODES = 3;

    private static final byte SET = 0;
    private static final byte DELETE = 1;

    private static final String CORDONED = "cordoned.log.dirs";
    private static final String MAY_LEAD = "leadership.allowed";
    private static final String MOVES_TO = "replicas.move.to";

    /// The change was not made, or its outcome is unknown; or it was sent to the wrong node.
    private static final Set<Errors> RETRIABLE = Set.of(
            Errors.REQUEST_TIMED_OUT, Errors.NOT_CONTROLLER, Errors.INVALID_REQUEST, Errors.BROKER_ID_NOT_REGISTERED);

    private final SimKafkaClient client;
    private final int maxPauseMs;

    /// The nodes that nobody has begun to remove.
    private final List<Integer> nodes = new ArrayList<>();

    private boolean isFinishing;
    private boolean isFinished;

    public NodeChangesWorkload(WorkloadContext context) {
        this.client = context.newClient();
        this.maxPauseMs = 500 + client.random().nextInt(10_000);
        for (int id = 1; id <= client.nodes().size(); id++) nodes.add(id);
    }

    @Override
    public void start() {
        schedule(1 + client.random().nextInt(maxPauseMs), this::changeNode);
    }

    private void schedule(int ms, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(ms), work);
    }

    private void changeNode() {
        if (isFinishing) {
            resetNodes(List.copyOf(nodes));
            return;
        }
        int node = nodes.get(client.random().nextInt(nodes.size()));
        switch (client.random().nextInt(6)) {
            case 0 -> set(node, CORDONED, "*", this::start);
            case 1 -> set(node, CORDONED, "", this::start);
            case 2 -> set(node, MAY_LEAD, "false", this::start);
            case 3 -> set(node, MAY_LEAD, "", this::start);
            default -> {
                if (nodes.size() > MIN_NODES) remove(node);
                else start();
            }
        }
    }

    /// All its replicas move to another node, or to several.
    private void remove(int node) {
        nodes.remove(Integer.valueOf(node));
        int successor = nodes.get(client.random().nextInt(nodes.size()));
        var movesTo = client.random().nextBoolean() ? "any" : Integer.toString(successor);
        client.simulation().trace(() -> "node %d is being removed, its replicas move to %s".formatted(node, movesTo));
        set(node, MOVES_TO, movesTo, () -> unregister(node, false));
    }

    /// Retries until the node is gone. Other nodes must not stay cordoned or drained, because then they take no
    /// replicas from it.
    ///
    /// @param mayBeGone whether an earlier request had no response
    private void unregister(int node, boolean mayBeGone) {
        if (client.random().nextInt(10) == 0) nodes.forEach(other -> reset(other, () -> {}));
        client.<UnregisterBrokerResponseData>send(
                        client.randomNode(),
                        new UnregisterBrokerRequestData().setBrokerId(node),
                        UNREGISTER,
                        REQUEST_TIMEOUT_MS)
                .thenAccept(response -> {
                    var code =
                            response.map(all -> Errors.forCode(all.errorCode())).orElse(Errors.REQUEST_TIMED_OUT);
                    boolean isUncertain = TopicAdmin.UNKNOWN_OUTCOME.contains(code);
                    if (code == Errors.NONE || (mayBeGone && code == Errors.BROKER_ID_NOT_REGISTERED)) {
                        client.simulation().trace(() -> "node %d is removed".formatted(node));
                        start();
                    } else {
                        requireExpected(code, "removing node " + node);
                        schedule(RETRY_MS, () -> unregister(node, mayBeGone || isUncertain));
                    }
                });
    }

    /// Requests without a response may still be carried out, so this comes last.
    private void resetNodes(List<Integer> remaining) {
        if (remaining.isEmpty()) {
            isFinished = true;
            return;
        }
        reset(remaining.getFirst(), () -> resetNodes(remaining.subList(1, remaining.size())));
    }

    /// Lets the node take replicas and lead again.
    private void reset(int node, Runnable next) {
        set(node, CORDONED, "", () -> set(node, MAY_LEAD, "", next));
    }

    /// Changes a setting, and retries until that succeeds.
    ///
    /// @param value empty to remove the setting
    private void set(int node, String name, String value, Runnable next) {
        // only another node can change the settings of one that is down
        var target = client.random().nextInt(3) == 0 ? client.randomNode() : client.node(node);
        Consumer<Errors> onResult = code -> {
            if (code == Errors.NONE) {
                client.simulation().trace(() -> "node %d: %s=%s".formatted(node, name, value));
                next.run();
            } else {
                requireExpected(code, "changing node " + node);
                schedule(RETRY_MS, () -> set(node, name, value, next));
            }
        };
        client.<IncrementalAlterConfigsResponseData>send(
                        target, request(node, name, value), ALTER_CONFIGS, REQUEST_TIMEOUT_MS)
                .thenAccept(response -> onResult.accept(response.map(
                                all -> Errors.forCode(all.responses().getFirst().errorCode()))
                        .orElse(Errors.REQUEST_TIMED_OUT)));
    }

    private static IncrementalAlterConfigsRequestData request(int node, String name, String value) {
        var configs = new AlterableConfigCollection();
        configs.add(new AlterableConfig()
                .setName(name)
                .setConfigOperation(value.isEmpty() ? DELETE : SET)
                .setValue(value));
        var resources = new AlterConfigsResourceCollection();
        resources.add(new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.BROKER.id())
                .setResourceName(Integer.toString(node))
                .setConfigs(configs));
        return new IncrementalAlterConfigsRequestData().setResources(resources);
    }

    private static void requireExpected(Errors code, String what) {
        if (!RETRIABLE.contains(code)) throw new InvariantViolation("M1", what + " failed with " + code);
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return "changing nodes, of which %s stay".formatted(nodes);
    }
}
