package io.millrace.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.HeapSize;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.request.SessionLimits;
import io.millrace.request.SessionMemory;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.junit.jupiter.api.Test;

/// A cache with a limit of three sessions and ten partitions.
class FetchSessionCacheTest {

    private final FetchSessionCache sessions =
            new FetchSessionCache(3, 10, new SessionMemory(MemoryAccount.UNLIMITED), new Random(1));

    /// A request for `count` partitions, starting with partition `first`.
    private static FetchRequestData wants(int first, int count) {
        var partitions = IntStream.range(first, first + count)
                .mapToObj(index -> new FetchPartition().setPartition(index))
                .toList();
        return new FetchRequestData()
                .setTopics(List.of(new FetchTopic().setTopicId(Uuid.ONE_UUID).setPartitions(partitions)));
    }

    private FetchSession open(int positions, long atSeconds) {
        return Objects.requireNonNull(tryToOpen(positions, atSeconds));
    }

    private @org.jspecify.annotations.Nullable FetchSession tryToOpen(int positions, long atSeconds) {
        return sessions.open(wants(0, positions), true, seconds(atSeconds));
    }

    private static long seconds(long seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }

    @Test
    void aSessionUnusedForTwoMinutesIsEvicted() {
        var first = open(2, 0);
        var second = open(2, 10);
        open(2, 20);
        assertNull(tryToOpen(1, 119));
        assertTrue(sessions.update(first, new FetchRequestData(), seconds(119)));
        assertNotNull(tryToOpen(1, 130));
        assertNull(sessions.get(second.id()));
        assertNotNull(sessions.get(first.id()));
        assertEquals(5, sessions.partitions());
    }

    @Test
    void sessionsCountInTheMemoryAccountAndOnlyThoseThatGrowEndAtItsLimit() {
        var heap = new MemoryAccount(10 * SessionLimits.SESSION_BYTES_PER_PARTITION);
        var cache = new FetchSessionCache(100, 1_000, new SessionMemory(heap), new Random(1));
        var session = Objects.requireNonNull(cache.open(wants(0, 6), true, 0));
        assertNull(cache.open(wants(0, 6), true, 0));
        assertTrue(cache.update(session, wants(0, 6), 0));
        assertFalse(cache.update(session, wants(6, 3), 0));
        assertNotNull(cache.open(wants(0, 7), true, 0));
    }

    @Test
    void anOldSessionIsEvictedForALargerOne() {
        var small = open(2, 0);
        var large = open(4, 0);
        open(1, 100);
        for (var used : List.of(small, large)) sessions.update(used, new FetchRequestData(), seconds(110));
        assertNull(tryToOpen(2, 130), "no larger than the smallest that is old enough");
        assertNotNull(tryToOpen(3, 130));
        assertNull(sessions.get(small.id()));
        assertNotNull(sessions.get(large.id()));
    }

    @Test
    void theNumberOfPartitionsIsLimitedToo() {
        var first = open(6, 0);
        assertNull(tryToOpen(5, 100));
        assertNotNull(tryToOpen(4, 100));
        assertNull(tryToOpen(11, 1000), "more than the limit");
        assertNotNull(tryToOpen(5, 130), "the first was unused for long enough");
        assertNull(sessions.get(first.id()));
        assertEquals(9, sessions.partitions());
    }

    @Test
    void aSessionThatGrowsBeyondTheLimitIsRemoved() {
        var session = open(4, 0);
        var other = open(4, 0);
        assertTrue(sessions.update(session, wants(4, 2), seconds(1)));
        assertFalse(sessions.update(session, wants(6, 1), seconds(2)));
        assertNull(sessions.get(session.id()));
        assertEquals(4, sessions.partitions());
        assertTrue(sessions.update(other, wants(4, 6), seconds(3)));
        assertEquals(10, sessions.partitions());
    }

    @Test
    void veryLongTopicNamesCountSeveralTimes() {
        var endless = new FetchTopic()
                .setTopic("x".repeat(2_500))
                .setPartitions(List.of(new FetchPartition().setPartition(0)));
        assertNull(sessions.open(new FetchRequestData().setTopics(List.of(endless)), false, 0));
        assertNotNull(sessions.open(
                new FetchRequestData().setTopics(List.of(endless.setTopic("x".repeat(249)))), false, 0));
    }

    @Test
    void removingASessionTwiceCountsOnce() {
        var first = open(6, 0);
        sessions.remove(first.id());
        sessions.remove(first.id());
        assertEquals(0, sessions.partitions());
    }

    @Test
    void sessionsTakeNoMoreThanTheirBudgetCounts() {
        var cache = new FetchSessionCache(100, 1_000, new SessionMemory(MemoryAccount.UNLIMITED), new Random(1));
        for (int i = 0; i < 100; i++) {
            var session = Objects.requireNonNull(cache.open(wants(0, 2), true, 0));
            assertTrue(cache.update(session, wants(0, 2), seconds(1)));
        }
        HeapSize.assertAtMost(
                cache.partitions() * SessionLimits.SESSION_BYTES_PER_PARTITION, HeapSize.of(cache), cache);
    }
}
