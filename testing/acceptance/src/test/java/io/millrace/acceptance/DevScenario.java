package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `millrace dev`, and the commands that it and `cluster invite` print.
@MillraceOnly("Kafka has no millrace dev")
@Tag("full")
@Tag("cluster")
@Weight(3)
class DevScenario {

    private static final Pattern NODE = Pattern.compile(" +node \\d+ +(\\S+) +\\S+ +pid (\\d+)");
    private static final String RESTART_HINT = "node 1 | start it again with: ";

    /// The ports of four nodes, and the HTTP ports of the first three.
    private final int port = Ports.free(List.of(0, 1, 2, 3, 4, 5, 6, 7, 552, 553, 554));

    @TempDir
    private Path home;

    @Test
    void aNodeIsKilledAndRestartedAnotherJoinsAndTerminatingStopsTheRest() {
        try (var dev = Millrace.spawn(home, "dev", "--nodes", "3", "--data", "" + home, "--port", "" + port)) {
            dev.awaitLines("every node ready", lines -> nodesIn(lines).size() == 3);
            var nodes = nodesIn(dev.lines());
            var bootstrap =
                    String.join(",", nodes.stream().map(node -> node.group(1)).toList());
            var processes = nodes.stream()
                    .map(node -> ProcessHandle.of(Long.parseLong(node.group(2))).orElseThrow())
                    .toList();
            processes.forEach(ExitCleanup::register);

            processes.getFirst().destroyForcibly();
            var restart = Await.value(
                    "the command that restarts node 1",
                    Await.DEFAULT_TIMEOUT,
                    () -> dev.errorLines().stream()
                            .filter(line -> line.startsWith(RESTART_HINT))
                            .findFirst());
            Millrace.run(bootstrap, "topic", "create", "greetings", "--replicas", "2");
            Millrace.run(bootstrap, "produce", "greetings", "hello");

            try (var _ = start(restart.substring(RESTART_HINT.length()));
                    var invite = Millrace.spawn(home, "cluster", "invite", "--data", "" + home.resolve("node-1"));
                    var _ = start(invite.awaitSuccess().lines().getFirst())) {
                assertEquals(List.of("hello"), TestTopics.values(bootstrap, "greetings"));
                dev.terminate();
                dev.awaitExit(Await.DEFAULT_TIMEOUT);
                assertFalse(processes.stream().anyMatch(ProcessHandle::isAlive));
            }
        }
    }

    private static List<Matcher> nodesIn(List<String> lines) {
        return lines.stream().map(NODE::matcher).filter(Matcher::matches).toList();
    }

    /// Starts a node with a printed command.
    private ChildProcess start(String command) {
        var words = new ArrayList<>(List.of(command.split(" ", -1)));
        var token = command.startsWith("MILLRACE_TOKEN=") ? words.removeFirst().split("=", 2)[1] : null;
        if (token != null) words.addAll(List.of("--token", token));
        words.removeFirst(); // the printed path may be relative to another directory
        // other clusters on this machine are offered the same HTTP port
        if (words.contains("--join")) words.set(words.indexOf("--http") + 1, "127.0.0.1:" + Ports.free());
        return Millrace.awaitReady(Millrace.spawn(home, words.toArray(String[]::new)));
    }
}
