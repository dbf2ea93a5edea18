package io.millrace.node;

import io.millrace.model.ArgumentEncoding;
import io.millrace.node.logging.StderrLogProvider;
import io.millrace.node.startup.StartupException;
import java.nio.charset.Charset;
import java.nio.file.InvalidPathException;
import java.util.List;
import org.slf4j.LoggerFactory;

/// The entry point of `millrace start`.
///
/// Exit codes: 1 the node could not start, 2 the command line or a setting is wrong, 130 and 143 stopped by a
/// signal.
public final class Main {

    private Main() {}

    /// @param args the command `start`, and its options
    public static void main(String[] args) throws InterruptedException {
        var command = List.of(args);
        int exitCode = run(command.isEmpty() ? command : command.subList(1, command.size()));
        StderrLogProvider.flush();
        System.exit(exitCode);
    }

    /// The command with which the user called this program, for example `bin/millrace`.
    static String commandName() {
        return System.getProperty("millrace.command", "millrace");
    }

    /// @param options the arguments after `start`
    private static int run(List<String> options) throws InterruptedException {
        try {
            StderrLogProvider.install();
            requireReadable(options);
            if (options.contains("--help") || options.contains("-h")) System.out.print(StartOptions.HELP);
            else if (options.equals(List.of("--train"))) AotTraining.run();
            else if (options.equals(List.of(StartOptions.CONTAINER))) StartCommand.runInContainer();
            else StartCommand.run(options);
            return 0;
        } catch (StartupException e) {
            LoggerFactory.getLogger(Main.class).debug("the node could not start", e);
            StderrLogProvider.flush();
            System.err.println("millrace: " + e.getMessage());
            return e.isUsage() ? 2 : 1;
        } catch (InvalidPathException e) {
            LoggerFactory.getLogger(Main.class).debug("a path cannot be used", e);
            System.err.println("millrace: "
                    + ArgumentEncoding.explain(List.of(e.getInput()), localeEncoding())
                            .orElseGet(() -> "'%s' is not a path: %s".formatted(e.getInput(), e.getReason())));
            return 2;
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(Main.class).error("the node failed unexpectedly", e);
            return 1;
        }
    }

    private static void requireReadable(List<String> options) throws StartupException {
        var problem = ArgumentEncoding.explain(options, localeEncoding());
        if (problem.isPresent()) throw StartupException.usage(problem.get());
    }

    private static Charset localeEncoding() {
        return Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    }
}
