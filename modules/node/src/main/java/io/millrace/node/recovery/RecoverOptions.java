package io.millrace.node.recovery;

import io.millrace.node.command.CommandFailure;
import java.nio.file.Path;
import java.util.List;

/// The options of `millrace cluster recover`. The command line declares the same ones, for its help.
record RecoverOptions(Path dataDir, boolean isDryRun, boolean isConfirmed, boolean isJson) {

    private static final String DATA = "--data";

    /// @param arguments those after `cluster recover`
    static RecoverOptions parse(List<String> arguments) throws CommandFailure {
        var dataDir = "data";
        boolean isDryRun = false;
        boolean isConfirmed = false;
        boolean isJson = false;
        for (var words = arguments.iterator(); words.hasNext(); ) {
            var word = words.next();
            switch (word) {
                case DATA -> dataDir = words.hasNext() ? words.next() : "";
                case "--dry-run" -> isDryRun = true;
                case "--yes", "-y" -> isConfirmed = true;
                case "--json" -> isJson = true;
                case "--debug" -> System.setProperty("millrace.log.level", "debug");
                case "--bootstrap", "--command-config" ->
                    throw usage(
                            word
                                    + " is of no use without a quorum: run this on the machine of a node that has survived, with --data DIR");
                default -> {
                    if (!word.startsWith(DATA + "=")) throw usage("unknown option '%s'".formatted(word));
                    dataDir = word.substring(DATA.length() + 1);
                }
            }
        }
        if (dataDir.isEmpty()) throw usage("--data needs a directory");
        return new RecoverOptions(Path.of(dataDir), isDryRun, isConfirmed, isJson);
    }

    private static CommandFailure usage(String problem) {
        return new CommandFailure(CommandFailure.USAGE, problem + "; see millrace cluster recover --help", "");
    }
}
