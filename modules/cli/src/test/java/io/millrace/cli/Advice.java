package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the commands that messages advise, so that tests run them as a user would.
public final class Advice {

    /// A command ends with its line, its clause or its quotes, or before a remark in parentheses.
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:^ +|[:,] |['`])(?:\\S*/)?millrace ([a-z].*?)(?=$|[;'`]| +\\()");

    private Advice() {}

    /// The arguments of each command in `text`.
    public static List<List<String>> allIn(String text) {
        return COMMAND.matcher(text)
                .results()
                .map(command -> List.of(command.group(1).split(" +", -1)))
                .toList();
    }

    /// The arguments of the last command in `text`, and `more`.
    public static String[] lastIn(String text, String... more) {
        var commands = allIn(text);
        assertFalse(commands.isEmpty(), () -> "no command is advised in: " + text);
        return Stream.concat(commands.getLast().stream(), Stream.of(more)).toArray(String[]::new);
    }
}
