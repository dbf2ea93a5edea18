package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.balance.BalancePlan;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlannedMovesTest {

    private static List<String> obstacles(Stream<String> all) {
        return new PlannedMoves(new BalancePlan(true, 0, List.of(), all.toList())).obstacles();
    }

    private static Stream<String> scarce(int partitions) {
        return IntStream.range(0, partitions)
                .mapToObj(i -> "orders-" + i + " has 3 copies, and only 2 other nodes take replicas");
    }

    @Test
    void theSameReasonIsNamedOnce() {
        var large = "clicks-0 has 6144 MiB, and no node that could take it has the space";
        assertEquals(
                List.of(
                        large,
                        "orders-0 has 3 copies, and only 2 other nodes take replicas; the same for 2 other partitions"),
                obstacles(Stream.concat(Stream.of(large), scarce(3))));
        assertEquals(
                List.of("orders-0 has 3 copies, and only 2 other nodes take replicas; "
                        + "the same for at least 19 other partitions"),
                obstacles(scarce(BalancePlan.MAX_OBSTACLES)));
        assertEquals(List.of("no other node takes replicas"), obstacles(Stream.of("no other node takes replicas")));
    }
}
