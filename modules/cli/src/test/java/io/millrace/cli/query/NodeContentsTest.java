package io.millrace.cli.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeContentsTest {

    /// Node 1 leaves, and node 4 takes its place.
    @Test
    void whatTheSlowestNewReplicaLacksIsLeftToCopy() {
        var sizes = Map.of(1, 100L, 2, 100L, 4, 30L, 5, 10L);
        assertEquals(100, NodeContents.bytesLeft(sizes, List.of()), "the move has not started");
        assertEquals(70, NodeContents.bytesLeft(sizes, List.of(4)));
        assertEquals(90, NodeContents.bytesLeft(sizes, List.of(4, 5)));
        assertEquals(100, NodeContents.bytesLeft(sizes, List.of(6)), "node 6 has not begun");
        assertEquals(0, NodeContents.bytesLeft(Map.of(), List.of()));
    }
}
