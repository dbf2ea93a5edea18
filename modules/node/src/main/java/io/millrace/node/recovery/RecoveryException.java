package io.millrace.node.recovery;

/// `millrace cluster recover` cannot go on. The message is for the user: what is wrong, and in a second line what
/// to do. The exit codes are those of the other commands.
final class RecoveryException extends Exception {

    static final int FAILED = 1;
    static final int USAGE = 2;
    static final int UNREACHABLE = 3;
    static final int NOT_FOUND = 4;

    private static final long serialVersionUID = 1;

    private final int exitCode;

    RecoveryException(int exitCode, String problem, String hint) {
        super(hint.isEmpty() ? problem : problem + "\n  " + hint);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }
}
