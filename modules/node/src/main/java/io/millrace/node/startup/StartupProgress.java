package io.millrace.node.startup;

import io.millrace.http.Readiness;
import io.millrace.model.LogDirStatus;
import java.util.List;
import java.util.function.Supplier;

/// Tracks the stages of the startup and the status of the log directory, for the readiness check of the
/// [io.millrace.http.MonitoringServer].
public final class StartupProgress implements Supplier<Readiness> {

    /// In their order. The names are part of the response of `/health/ready`.
    private static final List<String> STAGES = List.of("folder", "metadata", "listeners", "partitions");

    private volatile List<String> waiting = STAGES;
    private volatile Supplier<LogDirStatus> logDir = () -> LogDirStatus.WRITABLE;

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

    @Override
    public Readiness get() {
        return new Readiness(waiting, logDir.get());
    }
}
