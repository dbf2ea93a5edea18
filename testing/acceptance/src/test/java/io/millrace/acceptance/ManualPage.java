package io.millrace.acceptance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// A page of the manual, whose examples a scenario runs as they are written.
record ManualPage(String text) {

    private static final Pattern COMMAND = Pattern.compile("(?:echo '(.*)' \\| )?millrace (.*)");

    /// @param name below `docs`; write it out, since `.ci/sources` finds the pages of a scenario by their names
    static ManualPage read(String name) throws IOException {
        return new ManualPage(Files.readString(Path.of("../../docs", name)));
    }

    /// The contents of the code blocks in a language.
    List<String> blocks(String language) {
        return Pattern.compile("^```" + language + "\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL)
                .matcher(text)
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /// Runs the commands of all `console` blocks, and compares their standard output with the page. There, `...`
    /// stands for any lines.
    void runCommands(BrokerProcess broker) {
        var examples = String.join("", blocks("console"));
        assertFalse(examples.isEmpty(), "the page has no commands");
        for (var example : examples.substring("$ ".length()).split("(?m)^\\$ ", -1))
            run(broker, example.lines().toList());
    }

    private static void run(BrokerProcess broker, List<String> example) {
        var command = COMMAND.matcher(example.getFirst());
        assertTrue(command.matches(), example.getFirst());
        var input = command.group(1) == null ? new byte[0] : command.group(1).getBytes(UTF_8);
        var arguments = List.of(command.group(2).split(" ", -1));
        var shown = example.subList(1, example.size());
        var words = arguments.toArray(String[]::new);
        // a read without a group changes nothing, so it can wait for work in the background
        if (arguments.getFirst().equals("consume") && !arguments.contains("--group")) {
            Await.until(example.toString(), () -> broker.run(words).equals(shown));
            return;
        }
        assertLinesMatch(
                shown.stream().map(line -> line.equals("...") ? ">> any >>" : line),
                CliRun.at(broker.bootstrap(), input, words).exits(0).lines().stream(),
                example.getFirst());
    }
}
