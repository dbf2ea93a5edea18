package io.millrace.cli.command;

import io.millrace.model.NameText;
import io.millrace.model.system.StandardStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Matcher;

/// The environment in which a command runs: standard streams, environment variables, and whether the streams are
/// terminals.
public record CommandContext(
        InputStream in,
        StandardOutput out,
        PrintStream err,
        Map<String, String> environment,
        String programName,
        boolean isInputTerminal,
        boolean isOutputTerminal) {

    private static final String PROGRAM = "millrace";

    public CommandContext {
        environment = Map.copyOf(environment);
    }

    /// The streams and variables of this process.
    public static CommandContext ofProcess() {
        var err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        return new CommandContext(
                new FileInputStream(FileDescriptor.in),
                StandardOutput.ofProcess(),
                err,
                System.getenv(),
                System.getProperty("millrace.command", PROGRAM),
                StandardStream.INPUT.isTerminal(),
                StandardStream.OUTPUT.isTerminal());
    }

    /// Uses the given streams, none of them a terminal, as in a script.
    ///
    /// @param environment the environment variables, such as `MILLRACE_BOOTSTRAP`
    public static CommandContext of(
            InputStream in, OutputStream out, OutputStream err, Map<String, String> environment) {
        var errors = new PrintStream(err, true, StandardCharsets.UTF_8);
        return new CommandContext(in, new StandardOutput(out), errors, environment, PROGRAM, false, false);
    }

    /// A copy in which the program is called `programName`, for example `bin/millrace`.
    public CommandContext withProgramName(String programName) {
        return new CommandContext(in, out, err, environment, programName, isInputTerminal, isOutputTerminal);
    }

    /// A copy whose streams count as a terminal.
    public CommandContext onTerminal() {
        return new CommandContext(in, out, err, environment, programName, true, true);
    }

    /// Prints one line to standard error, as [NameText#printable] writes it.
    public void note(String line) {
        err.println(NameText.printable(line));
    }

    /// Whether the user can be asked for confirmation: input and output are terminals.
    public boolean canPrompt() {
        return isInputTerminal && isOutputTerminal;
    }

    /// Whether output may be bold: on a terminal only, and never when `NO_COLOR` is set.
    public boolean supportsStyle() {
        return isOutputTerminal
                && environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !environment.getOrDefault("TERM", "dumb").equals("dumb");
    }

    public boolean isDebug() {
        return environment.getOrDefault("MILLRACE_DEBUG", "").equals("1");
    }

    /// Replaces the program name in the first command line in `text` by the one the user typed:
    /// `millrace topic list` becomes `bin/millrace topic list`.
    public String replaceProgramName(String text) {
        return text.replaceFirst("\\b" + PROGRAM + " ", Matcher.quoteReplacement(programName + " "));
    }
}
