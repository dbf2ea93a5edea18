package io.millrace.sim.cluster;

import io.millrace.disk.DiskFullException;
import io.millrace.logdir.BrokenInvariantException;
import io.millrace.sim.InjectedDiskException;
import io.millrace.sim.InvariantViolation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/// A logger of [SimulationLogProvider]. It throws an [InvariantViolation] (X5) when a node logs an exception that
/// the injected faults do not explain. Simulated disks can be full or lost, but have no I/O errors.
final class SimulationLogger extends LegacyAbstractLogger {

    private static final long serialVersionUID = 1;

    private final transient Logger consoleLogger;

    SimulationLogger(String name, Logger consoleLogger) {
        this.name = name;
        this.consoleLogger = consoleLogger;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String message,
            Object @Nullable [] arguments,
            @Nullable Throwable thrown) {
        if (consoleLogger.isEnabledForLevel(level))
            consoleLogger.atLevel(level).setCause(thrown).log(MessageFormatter.basicArrayFormat(message, arguments));
        if (thrown == null || !SimulationLogProvider.SIMULATION.isBound() || !isViolation(level, thrown)) return;
        var text = MessageFormatter.basicArrayFormat(message, arguments);
        throw new InvariantViolation(
                "X5",
                "%s logs: %s: %s"
                        .formatted(SimulationLogProvider.SIMULATION.get().timeAndHost(), text, thrown),
                thrown);
    }

    /// Warnings may report network and disk faults, so only those with a `RuntimeException` are bugs.
    private static boolean isViolation(Level level, Throwable thrown) {
        return switch (level) {
            case ERROR -> !isDiskFault(thrown);
            case WARN -> thrown instanceof RuntimeException || thrown instanceof BrokenInvariantException;
            case INFO, DEBUG, TRACE -> false;
        };
    }

    /// Whether the disk of the node is full or has failed.
    private static boolean isDiskFault(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause())
            if (cause instanceof DiskFullException || cause instanceof InjectedDiskException) return true;
        return false;
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isTraceEnabled() {
        return consoleLogger.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return consoleLogger.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return consoleLogger.isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return true;
    }

    @Override
    public boolean isErrorEnabled() {
        return true;
    }
}
