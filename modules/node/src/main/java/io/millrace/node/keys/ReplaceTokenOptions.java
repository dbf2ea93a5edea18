package io.millrace.node.keys;

import io.millrace.model.DurationText;
import io.millrace.model.UserText;
import io.millrace.node.command.CommandFailure;
import io.millrace.rpc.ClusterKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The options of `millrace cluster replace-token`. The command line declares the same options, for its help.
///
/// @param values by the name of the option; empty for a switch
record ReplaceTokenOptions(Map<String, String> values) {

    private static final List<String> SWITCHES = List.of("--finish", "--dry-run", "--yes", "-y", "--json", "--debug");
    private static final List<String> WITH_VALUE = List.of("--data", "--token-file", "--timeout");

    /// Far more than a token and the blanks around it.
    private static final int MAX_FILE_BYTES = 1_024;

    /// @param arguments those after `cluster replace-token`
    static ReplaceTokenOptions parse(List<String> arguments) throws CommandFailure {
        var values = new HashMap<String, String>();
        for (var words = arguments.iterator(); words.hasNext(); ) {
            var parts = words.next().split("=", 2);
            var name = parts[0];
            if (WITH_VALUE.contains(name)) {
                var value = parts.length == 2 ? parts[1] : words.hasNext() ? words.next() : "";
                if (value.isEmpty()) throw usage(name + " needs a value");
                values.put(name, value);
            } else if (SWITCHES.contains(name) && parts.length == 1) {
                values.put(name, "");
            } else if (List.of("--bootstrap", "--command-config").contains(name)) {
                throw usage(name + " is of no use here: run this on the machine of a node, with --data DIR");
            } else {
                // the word may be a token
                throw usage(name.startsWith("--") ? "unknown option '%s'".formatted(name) : "it takes no arguments");
            }
        }
        var options = new ReplaceTokenOptions(values);
        if (options.isFinish() && values.containsKey("--token-file")) throw usage("--token-file is for the first step");
        options.timeout();
        if (values.containsKey("--debug")) System.setProperty("millrace.log.level", "debug");
        return options;
    }

    Path dataDir() {
        return Path.of(values.getOrDefault("--data", "data"));
    }

    boolean isFinish() {
        return values.containsKey("--finish");
    }

    boolean isDryRun() {
        return values.containsKey("--dry-run");
    }

    boolean isConfirmed() {
        return values.containsKey("--yes") || values.containsKey("-y");
    }

    boolean isJson() {
        return values.containsKey("--json");
    }

    Duration timeout() throws CommandFailure {
        return DurationText.parse(values.getOrDefault("--timeout", "5m"))
                .orElseThrow(() -> usage("--timeout needs a time, such as 30s or 5m"));
    }

    /// Reads the token that the operator has chosen, if any.
    Optional<ClusterKey> readToken() throws CommandFailure {
        var file = values.get("--token-file");
        if (file == null) return Optional.empty();
        try (InputStream in = file.equals("-") ? System.in : Files.newInputStream(Path.of(file))) {
            return Optional.of(ClusterKey.parse(UserText.decode(in.readNBytes(MAX_FILE_BYTES))));
        } catch (IOException e) {
            throw usage("--token-file needs a file that can be read (%s)"
                    .formatted(e.getClass().getSimpleName()));
        } catch (IllegalArgumentException e) {
            throw usage(
                    "the text in --token-file %s; make a token with: openssl rand -hex 32".formatted(e.getMessage()));
        }
    }

    private static CommandFailure usage(String problem) {
        return new CommandFailure(CommandFailure.USAGE, problem + "; see millrace cluster replace-token --help", "");
    }
}
