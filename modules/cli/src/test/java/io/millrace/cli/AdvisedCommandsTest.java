package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.CommandContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Every command that the sources of the product and the console name exists, and has the options that follow it.
class AdvisedCommandsTest {

    /// Up to the end of the clause or of the string.
    private static final Pattern COMMAND = Pattern.compile("(?<![\\w.-])millrace ([a-z](?:(?!, )[^\"`';:(])*)");

    /// Their options are not declared in this module.
    private static final Set<String> OF_THE_LAUNCHER = Set.of("start", "sim", "storage backups --object-store");

    /// A label from which a key is derived.
    private static final String NO_COMMAND = "certificate authority";

    private final CommandLine root = Main.commandLine(CommandContext.of(
            InputStream.nullInputStream(), OutputStream.nullOutputStream(), OutputStream.nullOutputStream(), Map.of()));

    @Test
    void allExistWithTheirOptions() throws IOException {
        var commands = namedCommands();
        commands.removeIf(NO_COMMAND::equals);

        assertTrue(commands.size() > 150, commands::toString);
        assertEquals(
                List.of(), commands.stream().filter(command -> !exists(command)).toList());
        assertFalse(exists("node remove 3 --force"));
        assertFalse(exists("cluster repair"));
    }

    private static List<String> namedCommands() throws IOException {
        var commands = new ArrayList<String>();
        try (var modules = Files.list(Path.of("../../modules"))) {
            for (var main : modules.map(module -> module.resolve("src/main"))
                    .filter(Files::exists)
                    .toList()) {
                try (var files = Files.walk(main)) {
                    for (var file : files.filter(file -> file.toString().matches(".*\\.(java|js|json)"))
                            .toList())
                        Files.readAllLines(file).stream()
                                .filter(line -> !line.strip().startsWith("//"))
                                .flatMap(line -> COMMAND.matcher(line).results())
                                .forEach(
                                        command -> commands.add(command.group(1).strip()));
                }
            }
        }
        return commands;
    }

    private boolean exists(String line) {
        var words = new ArrayDeque<>(List.of(line.split("[ ,]+|\\.$", -1)));
        if (OF_THE_LAUNCHER.stream().anyMatch(name -> (String.join(" ", words) + " ").startsWith(name + " ")))
            return true;
        var command = root;
        while (!words.isEmpty()
                && words.getFirst().matches("[a-z][a-z-]*")
                && !command.getSubcommands().isEmpty()) {
            command = command.getSubcommands().get(words.removeFirst());
            if (command == null) return false;
        }
        var options = command.getCommandSpec().optionsMap().keySet();
        return words.stream().filter(word -> word.matches("--[a-z-]+")).allMatch(options::contains);
    }
}
