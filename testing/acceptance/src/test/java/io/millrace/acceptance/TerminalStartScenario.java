package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `start` and `dev` show on a terminal. All other scenarios read their whole log from a pipe.
@MillraceOnly("Kafka has other commands")
@Tag("full")
@Tag("commands")
class TerminalStartScenario {

    private static final String CTRL_C = "\u0003";

    private final int port = Ports.free(List.of(0, 1, 552));
    private final String address = "127.0.0.1:" + port;

    @TempDir
    private Path home;

    /// On a busy machine the start may be slow enough to show its progress, but the log always ends at the banner.
    @Test
    void aNodeShowsNoLogOnceItIsReadyExceptForWarnings() {
        var screen = createTopicOnTerminal("start --http off --listen " + address + " --set background.threads=7");
        var afterBanner = screen.stream()
                .dropWhile(line -> !line.contains(" is ready for"))
                .toList();

        assertEquals(List.of(), infoLines(afterBanner));
        assertTrue(screen.stream().anyMatch(line -> line.contains("background.threads")), screen::toString);
    }

    @Test
    void verboseShowsTheWholeLog() {
        var screen = createTopicOnTerminal("start --verbose --http off --listen " + address);
        assertTrue(infoLines(screen).stream().anyMatch(line -> line.contains("AuditLog")), screen::toString);
    }

    @Test
    void devShowsOnlyItsSummary() {
        var screen = createTopicOnTerminal("dev --nodes 1 --port " + port);

        assertEquals(List.of(), infoLines(screen));
        assertEquals(
                List.of("starting 1 node ...", "", "1 node ready for Kafka clients at " + address),
                screen.stream()
                        .filter(line -> !line.contains(" WARN "))
                        .limit(3)
                        .toList());
    }

    private static List<String> infoLines(List<String> screen) {
        return screen.stream().filter(line -> line.contains(" INFO ")).toList();
    }

    /// Runs the command until a topic is created, and returns the screen after Ctrl-C.
    private List<String> createTopicOnTerminal(String arguments) {
        var environment = new HashMap<>(new Millrace().environment());
        environment.put("SHELL", "/bin/sh");
        var line = "exec '%s' %s".formatted(Millrace.launcher(), arguments);
        var command = List.of(Programs.find("script", "bsdutils"), "-qefc", line, "/dev/null");
        try (var terminal = ChildProcess.start(line, home, command, environment)) {
            terminal.awaitLines("the banner", lines -> lines.stream().anyMatch(each -> each.startsWith("  try ")));
            Millrace.run(address, "topic", "create", "orders");
            terminal.writeLine(CTRL_C);
            terminal.awaitExit(Await.DEFAULT_TIMEOUT);
            return terminal.lines();
        }
    }
}
