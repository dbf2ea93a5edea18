package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DevClusterTest {

    private static List<String> suggestedCommands(int nodes, int port) {
        var all = IntStream.rangeClosed(1, nodes)
                .mapToObj(number -> new DevNode(number, Path.of("data-dev"), port, List.of()))
                .toList();
        return DevCluster.suggestedCommands(all);
    }

    @Test
    void theSuggestedCommandsWorkAfterAnyNodeIsKilled() {
        assertEquals(
                List.of(
                        "  try     export MILLRACE_BOOTSTRAP=127.0.0.1:9092,127.0.0.1:9094,127.0.0.1:9096",
                        "          millrace produce greetings hello",
                        "          millrace topic describe greetings",
                        "          kill -9 PID   of one node, then describe it again: the others lead"),
                suggestedCommands(3, 9092));
    }

    @Test
    void oneNodeAtTheDefaultPortNeedsNoAddress() {
        assertEquals(
                "  try     millrace produce greetings hello",
                suggestedCommands(1, 9092).getFirst());
        assertEquals(
                "  try     export MILLRACE_BOOTSTRAP=127.0.0.1:8000",
                suggestedCommands(1, 8000).getFirst());
    }
}
