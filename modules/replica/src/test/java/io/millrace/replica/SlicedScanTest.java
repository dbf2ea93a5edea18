package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlicedScanTest {

    @ParameterizedTest
    @CsvSource({"0, 1", "64, 1", "65, 2", "1000, 16", "100001, 32"})
    void everyItemIsVisitedOnceInALimitedNumberOfIterations(int count, int expectedIterations) {
        var loop = new ManualLoop(0);
        var items = IntStream.range(0, count).boxed().toList();
        var visited = new ArrayList<Integer>();

        var scan = SlicedScan.run(loop, items, visited::add);
        for (int iteration = 1; iteration < expectedIterations; iteration++) {
            assertFalse(scan.isDone());
            loop.expireDelays();
            loop.endIteration();
        }

        assertTrue(scan.isDone());
        assertEquals(items, visited);
    }
}
