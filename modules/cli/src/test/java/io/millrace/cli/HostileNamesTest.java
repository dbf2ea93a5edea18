package io.millrace.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.cli.command.CommandContext;
import io.millrace.model.NameText;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Checks [HostileNameSteps] itself, which `HostileNamesScenario` runs with a real node.
class HostileNamesTest {

    /// They run nodes or parts of them, which log with [NameText#printable].
    private static final Set<String> OF_NODES =
            Set.of("start", "dev", "sim", "prepare", "cluster recover", "cluster replace-token");

    @Test
    void everyCommandGetsHostileNames() {
        var lines = HostileNameSteps.lines();
        var root = Main.commandLine(CommandContext.of(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream(),
                Map.of()));
        var missing = commandsBelow(root)
                .filter(command -> !OF_NODES.contains(command))
                .filter(command -> lines.stream().noneMatch(line -> line.matches("(\\+ )?" + command + "( .*)?")))
                .toList();
        assertEquals(List.of(), missing, "add a line to HostileNameSteps.COMMANDS");
    }

    @Test
    void aNameIsFoundUnlessItIsQuotedForTheShell() {
        for (var name : HostileNameSteps.NAMES) {
            var hint = "see: millrace group describe ";
            assertFalse(
                    HostileNameSteps.problemsIn(hint + NameText.printable(name)).isEmpty());
            assertEquals(List.of(), HostileNameSteps.problemsIn(hint + NameText.shellWord(name)));
        }
    }

    private static Stream<String> commandsBelow(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName().replaceFirst("millrace ", ""))
                : command.getSubcommands().values().stream().flatMap(HostileNamesTest::commandsBelow);
    }
}
