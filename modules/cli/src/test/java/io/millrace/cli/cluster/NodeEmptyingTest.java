package io.millrace.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.cli.query.NodeContents;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class NodeEmptyingTest {

    private static final long MIB = 1 << 20;

    private static String progress(NodeContents first, NodeContents left, int seconds) {
        return NodeEmptying.progress(first, left, Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void thereIsNoEstimateBeforeAnythingHasMoved() {
        var first = new NodeContents(22, 8 * MIB);
        assertEquals("22 partitions, 8.0 MiB to copy", progress(first, first, 5));
        assertEquals("22 partitions, 9.0 MiB to copy", progress(first, new NodeContents(22, 9 * MIB), 5));
    }

    /// Producers may add more to the partitions than is copied meanwhile.
    @Test
    void manySmallPartitionsTakeTimeByTheirNumber() {
        var first = new NodeContents(6_000, 9 * MIB);
        assertEquals(
                "3000 of 6000 partitions, 10.0 MiB to copy, about 30s",
                progress(first, new NodeContents(3_000, 10 * MIB), 30));
        assertEquals(
                "4 of 6000 partitions, 6.0 MiB to copy, about 1s", progress(first, new NodeContents(4, 6 * MIB), 60));
    }

    @Test
    void fewLargePartitionsTakeTimeByTheirBytes() {
        var first = new NodeContents(2, 3_000 * MIB);
        assertEquals("2 partitions, 2.0 GiB to copy, about 43s", progress(first, new NodeContents(2, 2_048 * MIB), 20));
        assertEquals(
                "1 of 2 partitions, 1.0 GiB to copy, about 20s", progress(first, new NodeContents(1, 1_024 * MIB), 40));
    }
}
