package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class EpochHistoryTest {

    private final EpochHistory history = new EpochHistory();

    @Test
    void anEmptyHistoryKnowsNoEpoch() {
        assertEquals(-1, history.latest());
        assertEquals(-1, history.epochOf(5));
        assertEquals(EpochEnd.UNKNOWN, history.endOffsetFor(0, 10));
    }

    @Test
    void anEpochEndsWhereTheNextBegins() {
        history.assign(2, 10);
        history.assign(4, 30);

        assertEquals(new EpochEnd(2, 30), history.endOffsetFor(2, 50));
        assertEquals(new EpochEnd(2, 30), history.endOffsetFor(3, 50));
        assertEquals(new EpochEnd(4, 50), history.endOffsetFor(4, 50));
        assertEquals(new EpochEnd(1, 10), history.endOffsetFor(1, 50));
        assertEquals(EpochEnd.UNKNOWN, history.endOffsetFor(5, 50));
        assertEquals(EpochEnd.UNKNOWN, history.endOffsetFor(-1, 50));
        assertEquals(2, history.epochOf(29));
        assertEquals(4, history.epochOf(30));
        assertEquals(-1, history.epochOf(9));
    }

    @Test
    void anEpochWithoutRecordsIsReplaced() {
        history.assign(2, 10);
        history.assign(3, 30);
        history.assign(4, 30);

        assertEquals("[Entry[epoch=2, startOffset=10], Entry[epoch=4, startOffset=30]]", history.toString());
    }

    @Test
    void aKnownEpochKeepsItsStartOffset() {
        history.assign(2, 10);
        history.assign(2, 20);
        history.assign(5, 40);
        history.assign(2, 40);

        assertEquals("[Entry[epoch=2, startOffset=10]]", history.toString());
    }

    @Test
    void itIsTruncatedWithTheLog() {
        history.assign(1, 0);
        history.assign(2, 10);
        history.assign(3, 20);

        history.truncateFromEnd(20);
        assertEquals(2, history.latest());

        history.truncateFromStart(15);
        assertEquals("[Entry[epoch=2, startOffset=15]]", history.toString());
    }
}
