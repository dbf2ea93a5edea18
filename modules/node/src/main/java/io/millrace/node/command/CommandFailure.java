package io.millrace.node.command;

import io.millrace.node.logging.StderrLogProvider;
import io.millrace.node.startup.StartupException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import org.jspecify.annotations.Nullable;

/// A command that speaks the protocol of nodes cannot go on. The message is for the user: what is wrong, and in a
/// second line what to do. The exit codes are those of the other commands.
public final class CommandFailure extends Exception {

    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 3;
    public static final int NOT_FOUND = 4;

    private static final long serialVersionUID = 1;

    private final int exitCode;

    public CommandFailure(int exitCode, String problem, String hint) {
        super(hint.isEmpty() ? problem : problem + "\n  " + hint);
        this.exitCode = exitCode;
    }

    /// The work of a command.
    public interface Command {
        /// Returns when the command has succeeded.
        void run() throws CommandFailure, StartupException, IOException, InterruptedException;
    }

    /// Runs a command, prints its failure, and ends the process with its exit code.
    public static void exitAfter(String name, Command command) throws InterruptedException {
        var failure = failureOf(command);
        if (failure != null) System.err.println("millrace %s: %s".formatted(name, failure.getMessage()));
        StderrLogProvider.flush();
        System.exit(failure == null ? 0 : failure.exitCode);
    }

    private static @Nullable CommandFailure failureOf(Command command) throws InterruptedException {
        try {
            command.run();
            return null;
        } catch (CommandFailure e) {
            return e;
        } catch (StartupException e) {
            return new CommandFailure(USAGE, String.valueOf(e.getMessage()), "");
        } catch (AccessDeniedException e) {
            return new CommandFailure(
                    FAILED, "no permission to read " + e.getFile(), "run this as the user of the node");
        } catch (IOException e) {
            return new CommandFailure(FAILED, String.valueOf(e.getMessage()), "");
        }
    }
}
