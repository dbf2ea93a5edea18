package io.millrace.cli.command;

/// The exit codes of every command. They are documented in `--help` and never change their meaning.
public final class ExitCode {

    public static final int OK = 0;

    /// The cluster refused the request or failed, or a check found damage.
    public static final int FAILED = 1;

    /// The command line or the input is invalid.
    public static final int USAGE = 2;

    /// No connection, or no response in time.
    public static final int UNREACHABLE = 3;

    /// The topic, group, setting or file does not exist.
    public static final int NOT_FOUND = 4;

    /// Ended by Ctrl-C.
    public static final int INTERRUPTED = 130;

    private ExitCode() {}
}
