package io.millrace.node.startup;

import io.millrace.http.HealthChecks;
import io.millrace.http.Readiness;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.LogDirStatus;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Tracks the stages of the startup and the status of the log directory, for the health checks of the
/// [io.millrace.http.MonitoringServer].
public final class StartupProgress implements HealthChecks {

    /// In their order. The names are part of the response of `/health/ready`.
    private static final List<String> STAGES = List.of("folder", "metadata", "listeners", "partitions");

    private volatile List<String> waiting = STAGES;
    private volatile Supplier<LogDirStatus> logDir = () -> LogDirStatus.WRITABLE;

    private volatile BooleanSupplier lacksPeers = () -> false;

    /// Set by the main thread; the thread of a health check clears it once the replicas have caught up.
    private volatile LongSupplier laggingReplicas = () -> 0;

    /// Sets the current stage; the stages before it are complete.
    public void startStage(String stage) {
        waiting = STAGES.subList(STAGES.indexOf(stage), STAGES.size());
    }

    public void complete() {
        waiting = List.of();
    }

    /// The log directory is open.
    public void setLogDir(Supplier<LogDirStatus> status) {
        logDir = status;
    }

    /// This node can tell whether it lacks contact with the nodes that its clients need.
    public void setPeerCheck(BooleanSupplier check) {
        lacksPeers = check;
    }

    /// This node is registered.
    public void setMetadata(int nodeId, Supplier<ClusterImage> image) {
        laggingReplicas = () -> countLaggingReplicas(nodeId, image.get());
    }

    @Override
    public Readiness ready() {
        return new Readiness(lacksPeers.getAsBoolean() ? List.of("peers") : waiting, logDir.get());
    }

    /// Replicas that fall behind later do not count: under load, a load balancer could lose all nodes at once. A
    /// node with a full disk cannot catch up, but serves readers. Nor do lost peers count: a node cannot tell
    /// whether it is cut off, or the other machines have failed.
    @Override
    public Readiness caughtUp() {
        var ready = new Readiness(waiting, logDir.get());
        if (!ready.isReady() || !ready.logDir().isWritable()) return ready;
        long lagging = laggingReplicas.getAsLong();
        if (lagging > 0) return new Readiness(List.of("replicas out of sync: " + lagging), ready.logDir());
        laggingReplicas = () -> 0;
        return ready;
    }

    /// Without a leader there is nothing to catch up with. No write depends on a replica that a move adds.
    private static long countLaggingReplicas(int nodeId, ClusterImage image) {
        return image.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(state -> state.hasLeader() && state.original().contains(nodeId))
                .filter(state -> !state.inSync().contains(nodeId))
                .count();
    }
}
