package io.millrace.node.startup;

import io.millrace.config.startup.StartupConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The node cannot start. The message is for the user: it says why, and what to do.
public final class StartupException extends Exception {

    private static final long serialVersionUID = 1;

    private final boolean isUsage;

    public StartupException(String message, Throwable cause) {
        this(message, cause, false);
    }

    private StartupException(String message, @Nullable Throwable cause, boolean isUsage) {
        super(message, cause);
        this.isUsage = isUsage;
    }

    public static StartupException of(String message) {
        return new StartupException(message, null, false);
    }

    /// The command line or a setting is wrong (exit code 2).
    public static StartupException usage(String message) {
        return new StartupException(message, null, true);
    }

    public static StartupException usage(String message, Throwable cause) {
        return new StartupException(message, cause, true);
    }

    /// Settings are wrong (exit code 2); the message has a line for each problem.
    public static StartupException ofSettings(List<StartupConfig.Problem> problems) {
        var messages = problems.stream().map(StartupConfig.Problem::toString).toList();
        return usage(String.join(System.lineSeparator() + "millrace: ", messages));
    }

    public boolean isUsage() {
        return isUsage;
    }
}
