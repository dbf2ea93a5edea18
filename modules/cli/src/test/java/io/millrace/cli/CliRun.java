package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.command.CommandContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The result of a command that ran in this process without a terminal, as in a script.
public record CliRun(int exitCode, String out, String err) {

    /// The directory for the backups of committed offsets.
    private static final String STATE =
            Path.of("target", "state").toAbsolutePath().toString();

    static CliRun of(Map<String, String> environment, byte[] input, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var context = CommandContext.of(new ByteArrayInputStream(input), out, err, environment);
        int exit = Main.run(context, args);
        return new CliRun(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /// Runs a command with the cluster at `bootstrap`.
    public static CliRun at(String bootstrap, byte[] input, String... args) {
        return of(Map.of("MILLRACE_BOOTSTRAP", bootstrap, "XDG_STATE_HOME", STATE), input, args);
    }

    /// Runs a command as on a terminal, at which a person types `answers`.
    public static CliRun onTerminal(String bootstrap, InputStream answers, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var environment = Map.of("MILLRACE_BOOTSTRAP", bootstrap, "XDG_STATE_HOME", STATE);
        int exit = Main.run(CommandContext.of(answers, out, err, environment).onTerminal(), args);
        return new CliRun(exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    public static CliRun of(String... args) {
        return of(Map.of(), new byte[0], args);
    }

    public List<String> lines() {
        return out.lines().toList();
    }

    /// Asserts the exit code. The failure message contains the whole output.
    public CliRun exits(int expected) {
        assertEquals(expected, exitCode, () -> "stdout:\n" + out + "stderr:\n" + err);
        return this;
    }
}
