package io.millrace.sim.cluster;

import io.millrace.metadata.command.AccessCommand.CreateDelegationToken;
import io.millrace.metadata.command.AccessCommand.TokenLifetime;
import io.millrace.metadata.image.DelegationToken;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.SimulationContext;
import io.millrace.sim.workload.Workload;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/// Creates delegation tokens that expire within seconds. None is deleted before its time, and all are in the end.
/// The wall clocks of the nodes must agree. Simulated clients do not log in, so the nodes send the commands.
final class TokenExpiry implements Workload {

    private static final int STEP_MS = 250;
    private static final int CREATE_ONE_IN = 12;
    private static final int MAX_LIFETIME_MS = 8_000;

    private static final String OWNER = "User:ann";

    private final SimulationContext simulation;
    private final List<ClusterNode> nodes;
    private final InvariantChecker invariantChecker;
    private final SplittableRandom random;

    /// The tokens in the latest image.
    private final Map<Uuid, DelegationToken> tokens = new LinkedHashMap<>();

    private boolean isFinishing;

    TokenExpiry(
            SimulationContext simulation,
            List<ClusterNode> nodes,
            InvariantChecker invariantChecker,
            SplittableRandom random) {
        this.simulation = simulation;
        this.nodes = nodes;
        this.invariantChecker = invariantChecker;
        this.random = random;
    }

    @Override
    public void start() {
        simulation.eventQueue().schedule(TimeUnit.MILLISECONDS.toNanos(STEP_MS), () -> {
            checkDeletions();
            if (!isFinishing && random.nextInt(CREATE_ONE_IN) == 0) create();
            start();
        });
    }

    private void create() {
        var node = nodes.get(random.nextInt(nodes.size())).runningProcess();
        if (node == null || !node.isReady()) return;
        var lifetime = new TokenLifetime(MAX_LIFETIME_MS, 1 + random.nextInt(MAX_LIFETIME_MS));
        var id = new Uuid(random.nextLong(), random.nextLong());
        var command = new CreateDelegationToken(id, OWNER, false, OWNER, List.of(), lifetime);
        var loop = node.process().loops().getFirst();
        loop.execute(() -> node.quorum()
                .submit(command, loop)
                .thenAccept(response -> simulation.trace(() -> "creating a token: " + response)));
    }

    private void checkDeletions() {
        var current = invariantChecker.latestImage().accessControl().delegationTokens();
        long nowMs = nodes.stream()
                .mapToLong(node -> node.host().clock().wallMs())
                .max()
                .orElseThrow();
        for (var token : tokens.values()) {
            if (!current.containsKey(token.id()) && !token.isExpired(nowMs))
                throw new InvariantViolation("M1", "%s is deleted at %d".formatted(token, nowMs));
        }
        tokens.clear();
        tokens.putAll(current);
    }

    @Override
    public void finish() {
        isFinishing = true;
    }

    @Override
    public boolean isFinished() {
        return tokens.isEmpty();
    }

    @Override
    public String toString() {
        return "the expiry of " + tokens.values();
    }
}
