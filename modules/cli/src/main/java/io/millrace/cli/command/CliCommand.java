package io.millrace.cli.command;

import io.millrace.json.Json;
import io.millrace.wire.library.NativeLibraries;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// Base class of all commands. picocli sets the options, which are fields; then [#run] does the work.
public abstract class CliCommand implements Callable<Integer> {

    private @Nullable CommandContext context;

    /// Called before the command line is parsed.
    public final void setContext(CommandContext context) {
        this.context = context;
    }

    public final CommandContext context() {
        return Objects.requireNonNull(context, "the context of the command is not set");
    }

    public final StandardOutput out() {
        return context().out();
    }

    /// Prints one JSON document.
    public final void print(Object tree) {
        out().println(Json.toJson(tree));
    }

    /// Prints a line to standard error, so that scripts do not find it in the output. On a terminal it is after
    /// the output before it.
    public final void note(String line) {
        out().flush();
        context().note(line);
    }

    /// Prints a text with several lines, such as a schema. A file or a pipe gets it unchanged, apart from its end.
    public final void printDocument(String text) {
        if (!context().isOutputTerminal()) out().print(text.stripTrailing() + "\n");
        else text.stripTrailing().replace("\t", "    ").lines().forEach(out()::println);
    }

    /// Like [#note], for text that contains a `millrace` command line. The program is named as the user called it.
    public final void noteWithCommand(String text) {
        note(context().replaceProgramName(text));
    }

    /// Makes sure that the compression codecs can load their native libraries. Called by commands that read or
    /// write records.
    public final void prepareCodecs() {
        var cache = context().environment().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        var fallback = Path.of(cache, "millrace", "libraries");
        if (NativeLibraries.unpackWhereTheyCanBeLoaded(fallback)) return;
        note("snappy and zstd are not available: neither %s nor %s allows programs to be executed (mounted noexec)"
                .formatted(NativeLibraries.temporaryDirectory(), fallback));
        note("  name another directory: MILLRACE_CLI_JVM_OPTS=-Djava.io.tmpdir=DIR");
    }

    @Override
    public final Integer call() throws Exception {
        return run();
    }

    /// Runs the command and returns one of [ExitCode]. [#explain] turns exceptions into error messages.
    public abstract int run() throws Exception;

    /// Turns an exception of [#run] into an error message with an exit code.
    public CommandException explain(Exception thrown) {
        return ErrorExplanation.ofLocal(thrown);
    }
}
