package io.millrace.node;

import org.jspecify.annotations.Nullable;

/// The node cannot start. The message is for the user: it says why, and what to do.
final class StartupException extends Exception {

    private static final long serialVersionUID = 1;

    private final boolean isUsage;

    StartupException(String message, Throwable cause) {
        this(message, cause, false);
    }

    private StartupException(String message, @Nullable Throwable cause, boolean isUsage) {
        super(message, cause);
        this.isUsage = isUsage;
    }

    static StartupException of(String message) {
        return new StartupException(message, null, false);
    }

    /// The command line or a setting is wrong (exit code 2).
    static StartupException usage(String message) {
        return new StartupException(message, null, true);
    }

    static StartupException usage(String message, Throwable cause) {
        return new StartupException(message, cause, true);
    }

    boolean isUsage() {
        return isUsage;
    }
}
