package io.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Types command lines with Tabs into real shells. There `millrace` is a function that prints its arguments.
@Timeout(120)
class CompletionTest {

    private static final String KEYS = """
            millrace() { echo "called: $*"; }
            millrace top\tcreate --repl\t
            millrace start --obj\t
            millrace stat\t
            exit
            """;

    @Test
    void theOptionsOfStartAreThoseOfItsHelp() throws IOException {
        var source = Files.readString(Path.of("../../modules/node/src/main/java/io/millrace/node/StartOptions.java"));
        var inHelp = new TreeSet<String>();
        var help = source.split("\"\"\"", 3)[1];
        Pattern.compile("--[a-z-]+").matcher(help).results().forEach(each -> inHelp.add(each.group()));
        var completed = new TreeSet<>(Start.OPTIONS);
        completed.addAll(Start.SWITCHES);
        completed.add("--help");
        assertEquals(inHelp, completed);
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({
        "bash, bash --norc -i, source ./_millrace",
        "zsh, zsh -f -i, autoload -U compinit; compinit -u -D; source ./_millrace",
        "zsh, zsh -f -i, fpath=($PWD $fpath); autoload -U compinit; compinit -u -D"
    })
    void aShellCompletesCommandsAndOptions(String shell, String command, String setUp, @TempDir Path directory)
            throws IOException, InterruptedException {
        Files.writeString(
                directory.resolve("_millrace"),
                CliRun.of("completion", shell).exits(ExitCode.OK).out());
        var builder = new ProcessBuilder("script", "-qec", command, "/dev/null").directory(directory.toFile());
        builder.environment().put("HOME", directory.toString());
        builder.environment().put("TERM", "vt100");
        var terminal = builder.redirectErrorStream(true).start();
        try (var keyboard = terminal.getOutputStream()) {
            keyboard.write((setUp + "\n" + KEYS).getBytes(UTF_8));
            keyboard.flush();
            var screen = new String(terminal.getInputStream().readAllBytes(), UTF_8);
            terminal.waitFor();
            for (var expected : List.of("topic create --replicas", "start --object-store", "status"))
                assertTrue(screen.contains("called: " + expected + "\r"), screen);
        } finally {
            terminal.destroyForcibly();
        }
    }
}
