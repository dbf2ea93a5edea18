package io.millrace.replica.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// Each fetch has 100 records of 10 bytes.
class FetchedBacklogTest {

    private final FetchedBacklog backlog = new FetchedBacklog();

    private int fetch(long leaderHighWatermark) {
        backlog.onFetched(leaderHighWatermark, 100, 1_000);
        return backlog.lastBytes();
    }

    @Test
    void everythingFromAnIdleLeaderIsBacklog() {
        assertEquals(1_000, fetch(5_000));
        assertEquals(1_000, fetch(5_000));
    }

    @Test
    void asManyRecordsAsTheLeaderHasGotMeanwhileAreNoBacklog() {
        fetch(5_000);
        assertEquals(0, fetch(5_250));
        assertEquals(0, fetch(5_250));
        assertEquals(500, fetch(5_250));
        assertEquals(1_000, fetch(5_250));
    }

    @Test
    void whatTheLeaderGetsDuringAFailureIsBacklog() {
        fetch(5_000);
        backlog.reset();
        assertEquals(1_000, fetch(9_000));
    }
}
