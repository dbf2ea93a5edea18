package io.millrace.cli;

import io.millrace.cli.command.CliCommand;
import io.millrace.cli.command.CommandContext;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.StandardOutput;
import io.millrace.cli.command.StandardOutputWriter;
import io.millrace.cli.command.UsageError;
import io.millrace.model.ArgumentEncoding;
import io.millrace.model.system.Errno;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/// Entry point of the `millrace` program: parses the command line, runs one command and exits with its exit code.
public final class Main {

    private Main() {}

    public static void main(String... args) {
        var context = CommandContext.ofProcess();
        configureLogging(isDebug(context, args));
        var encoding = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
        var unreadable = ArgumentEncoding.explain(List.of(args), encoding);
        if (unreadable.isPresent()) {
            context.note("millrace: " + unreadable.get());
            System.exit(ExitCode.USAGE);
        }
        System.exit(run(context, args));
    }

    /// Runs one command in this process and returns its exit code. What it prints is flushed when this returns.
    public static int run(CommandContext context, String... words) {
        var args = helpToFlag(words);
        var line = commandLine(context, args);
        var unreadable = ArgumentFiles.findUnreadable(List.of(args));
        if (unreadable.isPresent()) {
            context.note("millrace: " + unreadable.get());
            return ExitCode.USAGE;
        }
        var misplaced = UsageError.ofVerbFirst(line.getCommandSpec(), List.of(args));
        if (misplaced.isPresent()) {
            context.note(misplaced.get().message(context));
            return ExitCode.USAGE;
        }
        try {
            int exit = line.execute(args);
            context.out().flush();
            return exit;
        } catch (StandardOutput.Closed e) {
            return onOutputClosed(context, e);
        }
    }

    /// `help topic create` is `topic create --help`.
    private static String[] helpToFlag(String... words) {
        if (words.length == 0 || !words[0].equals("help")) return words;
        var args = Arrays.copyOfRange(words, 1, words.length + 1);
        args[args.length - 1] = "--help";
        return args;
    }

    /// Registers only the command that is called. Parsing the options of all commands would take longer than most
    /// commands run. For an unknown command or `--help` all are registered.
    static CommandLine commandLine(CommandContext context, String... args) {
        var factory = factory(context);
        var line = new CommandLine(new Root(), factory);
        var first = args.length == 0 ? "" : args[0];
        var called = CommandCatalog.find(first);
        for (var command : called.map(List::of).orElseGet(CommandCatalog::all))
            line.addSubcommand(command.name(), withContext(command.factory().get(), context));
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandCatalog::renderByTask);
        line.getHelpSectionMap().remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        return line.setColorScheme(CommandLine.Help.defaultColorScheme(context.supportsStyle() ? Ansi.ON : Ansi.OFF))
                .setUsageHelpAutoWidth(false)
                .setUsageHelpWidth(110)
                .setOut(new PrintWriter(new StandardOutputWriter(context.out()), true))
                .setErr(new PrintWriter(context.err(), true, StandardCharsets.UTF_8))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(parsed -> execute(context, parsed))
                .setParameterExceptionHandler((e, _) -> onInvalidArguments(context, e))
                .setExecutionExceptionHandler((e, failed, _) -> onFailure(context, e, failed, isDebug(context, args)));
    }

    private static int execute(CommandContext context, CommandLine.ParseResult parsed) {
        var refusal = LongArguments.find(parsed);
        refusal.ifPresent(context::note);
        return refusal.isPresent() ? ExitCode.USAGE : new CommandLine.RunLast().execute(parsed);
    }

    private static CommandLine.IFactory factory(CommandContext context) {
        return new CommandLine.IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                return withContext(CommandLine.defaultFactory().create(type), context);
            }
        };
    }

    private static <K> K withContext(K command, CommandContext context) {
        if (command instanceof CliCommand action) action.setContext(context);
        return command;
    }

    /// Handles an invalid command line: prints the error, or the help when there are no arguments.
    private static int onInvalidArguments(CommandContext context, ParameterException e) {
        boolean hasNoArguments =
                e.getCommandLine().getCommand() instanceof Root && !(e instanceof UnmatchedArgumentException);
        if (hasNoArguments) e.getCommandLine().usage(context.err());
        else context.note(UsageError.of(e).message(context));
        return ExitCode.USAGE;
    }

    private static int onFailure(CommandContext context, Exception thrown, CommandLine line, boolean debug) {
        if (thrown instanceof StandardOutput.Closed closed) return onOutputClosed(context, closed);
        Object command = line.getCommand();
        var failure = command instanceof CliCommand action ? action.explain(thrown) : ErrorExplanation.ofLocal(thrown);
        try {
            context.out().flush();
        } catch (StandardOutput.Closed e) {
            failure.addSuppressed(e);
        }
        context.note(line.getCommandSpec().qualifiedName() + ": " + failure.getMessage());
        if (failure.hint() != null) context.note("  " + context.replaceProgramName(failure.hint()));
        if (debug) failure.printStackTrace(context.err());
        return failure.exitCode();
    }

    private static boolean isDebug(CommandContext context, String... args) {
        return context.isDebug() || Arrays.asList(args).contains("--debug");
    }

    /// Standard output cannot be written. If the reader has closed the pipe (`| head`), that is a normal end; any
    /// other cause, such as a full disk, is a failure.
    private static int onOutputClosed(CommandContext context, StandardOutput.Closed e) {
        var cause = String.valueOf(e.getCause() == null ? null : e.getCause().getMessage());
        if (Errno.isNamedIn(e, Errno.EPIPE) || cause.contains("closed")) return ExitCode.OK;
        context.note("millrace: cannot write the output: " + cause);
        return ExitCode.FAILED;
    }

    private static void configureLogging(boolean debug) {
        if (debug) {
            System.setProperty("tinylog.configuration", "millrace-cli-log.properties");
        } else {
            System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
            System.setProperty("slf4j.internal.verbosity", "ERROR");
            // its warnings repeat arguments as they are
            CommandLine.tracer().setLevel(CommandLine.TraceLevel.OFF);
        }
    }

    @Command(
            name = "millrace",
            description = "A message broker that speaks Kafka's protocol: start a node, or manage a running cluster.",
            synopsisSubcommandLabel = "COMMAND",
            versionProvider = Version.ProgramVersion.class,
            exitCodeListHeading = "%nExit codes:%n",
            exitCodeList = {
                "0:done",
                "1:the cluster refused the request or failed, or a check found damage",
                "2:invalid command line or input",
                "3:cannot connect, or no response in time",
                "4:the topic, group, setting or file does not exist",
                "69:the launcher found no JDK, or could not build",
                "130:ended by Ctrl-C",
                "143:ended by SIGTERM"
            },
            footer = {
                "",
                "Environment: MILLRACE_BOOTSTRAP (default for --bootstrap), MILLRACE_DEBUG=1 (as --debug), NO_COLOR.",
                "Help for a command: millrace topic create --help"
            })
    static final class Root {

        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                scope = ScopeType.INHERIT,
                description = "Show the help of a command.")
        boolean help;

        @Option(
                names = {"-V", "--version"},
                versionHelp = true,
                description = "Show the version of this program.")
        boolean version;

        @Option(names = "--debug", scope = ScopeType.INHERIT, description = "Show stack traces and the client's log.")
        boolean debug;
    }
}
