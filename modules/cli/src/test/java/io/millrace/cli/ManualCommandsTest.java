package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.cli.command.CommandContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// The commands that the guides show must have the arguments and options that the command line expects.
@Tag("checks")
class ManualCommandsTest {

    /// In a code block, or between backticks.
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:^ *(?:\\$ )?|`)millrace ([a-z](?:'[^']*'|\"[^\"]*\"|[^`|#<>\\n])*)");

    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");

    @ParameterizedTest
    @ValueSource(strings = {"start", "develop", "operate", "migrate"})
    void everyCommandCanBeParsed(String folder) throws IOException {
        var nowhere = OutputStream.nullOutputStream();
        var parser = Main.commandLine(CommandContext.of(InputStream.nullInputStream(), nowhere, nowhere, Map.of()));
        var commands = commands(Path.of("../../docs", folder));

        assertFalse(commands.isEmpty());
        assertAll(commands.stream()
                .filter(words -> !isForNode(words) && !isOnlyName(words, parser))
                .map(words -> () ->
                        assertDoesNotThrow(() -> parser.parseArgs(words.toArray(String[]::new)), words::toString)));
    }

    private static List<List<String>> commands(Path folder) throws IOException {
        var text = new StringBuilder();
        try (var pages = Files.newDirectoryStream(folder, "*.md")) {
            for (var page : pages) text.append(Files.readString(page).replace("\\\n", ""));
        }
        return COMMAND.matcher(text)
                .results()
                .map(command -> WORD.matcher(command.group(1))
                        .results()
                        .map(word -> word.group().replaceAll("^['\"]|['\"]$", ""))
                        .toList())
                .toList();
    }

    /// The launcher passes these to the node, which has its own parser.
    private static boolean isForNode(List<String> words) {
        return words.getFirst().equals("start") || words.contains("--object-store");
    }

    /// Text may name a command without its arguments.
    private static boolean isOnlyName(List<String> words, CommandLine parent) {
        if (words.isEmpty()) return true;
        var child = parent.getSubcommands().get(words.getFirst());
        return child != null && isOnlyName(words.subList(1, words.size()), child);
    }
}
