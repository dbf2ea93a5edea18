package io.millrace.cli.command;

import org.jspecify.annotations.Nullable;

/// Ends a command with an error message, an exit code and perhaps a hint. Its stack trace is shown only with
/// `--debug`.
public final class CommandException extends Exception {

    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private final @Nullable String hint;

    /// @param exitCode one of [ExitCode]
    /// @param hint     what to do next, as one line; null when there is nothing to add
    public CommandException(int exitCode, String message, @Nullable String hint, @Nullable Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
        this.hint = hint;
    }

    public CommandException(int exitCode, String message, @Nullable String hint) {
        this(exitCode, message, hint, null);
    }

    public static CommandException usage(String message) {
        return new CommandException(ExitCode.USAGE, message, null);
    }

    public static CommandException usage(String message, @Nullable String hint) {
        return new CommandException(ExitCode.USAGE, message, hint);
    }

    public static CommandException usage(String message, @Nullable String hint, @Nullable Throwable cause) {
        return new CommandException(ExitCode.USAGE, message, hint, cause);
    }

    public static CommandException failed(String message, @Nullable String hint) {
        return new CommandException(ExitCode.FAILED, message, hint);
    }

    public static CommandException failed(String message, @Nullable String hint, @Nullable Throwable cause) {
        return new CommandException(ExitCode.FAILED, message, hint, cause);
    }

    public static CommandException notFound(String message, @Nullable String hint) {
        return new CommandException(ExitCode.NOT_FOUND, message, hint);
    }

    public int exitCode() {
        return exitCode;
    }

    @Nullable
    public String hint() {
        return hint;
    }
}
