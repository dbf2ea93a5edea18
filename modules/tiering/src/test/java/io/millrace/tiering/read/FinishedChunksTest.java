package io.millrace.tiering.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FinishedChunksTest {
    private final FinishedChunks<Integer> finished = new FinishedChunks<>(2, 10, 0);
    private final List<Integer> evicted = new ArrayList<>();
    private long nowNs;

    private void read(int... chunks) {
        for (int chunk : chunks) {
            finished.onNeeded(chunk, nowNs);
            var unneeded = finished.onFinished(chunk, nowNs);
            if (unneeded != null) evicted.add(unneeded);
        }
    }

    @Test
    void aSingleReaderLeavesOnlyItsLastChunks() {
        read(0, 1, 1, 2, 3, 4);
        assertEquals(List.of(0, 1, 2), evicted);
    }

    @Test
    void allChunksStayForAsLongAsASecondReaderFollows() {
        read(0, 1, 2, 3, 4);
        for (int chunk = 0; chunk < 50; chunk++) {
            nowNs += FinishedChunks.SHARING_NS / 2;
            read(chunk, chunk + 5);
        }
        assertEquals(List.of(0, 1, 2), evicted);

        nowNs += FinishedChunks.SHARING_NS;
        read(55);
        assertEquals(List.of(0, 1, 2, 49), evicted);
    }

    @Test
    void aReaderThatIsMoreThanTheCacheBehindDoesNotCount() {
        read(IntStream.range(0, 20).toArray());
        read(0);
        assertEquals(19, evicted.size());
    }
}
