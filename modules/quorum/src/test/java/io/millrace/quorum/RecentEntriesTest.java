package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.quorum.RecentEntries.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentEntriesTest {

    private final RecentEntries tail = new RecentEntries();

    /// Nodes publish images at different indexes, so a follower may be between two entries.
    @Test
    void aFollowerAtAnyIndexGetsTheRest() {
        tail.add(new Entry(3, List.of(fact(30))));
        tail.add(new Entry(7, List.of(fact(70), fact(71))));
        tail.advance(9);
        assertEquals(
                List.of(fact(30), fact(70), fact(71)),
                tail.after(0).orElseThrow().records());
        assertEquals(List.of(fact(70), fact(71)), tail.after(5).orElseThrow().records());
        assertEquals(List.of(), tail.after(8).orElseThrow().records());
        assertEquals(9, tail.after(8).orElseThrow().index());
    }

    @Test
    void oldEntriesAreNotAvailable() {
        for (int i = 1; i <= 30_000; i++) tail.add(new Entry(i, List.of(fact(i))));
        assertTrue(tail.after(5).isEmpty());
        assertEquals(List.of(fact(30_000)), tail.after(29_999).orElseThrow().records());
        assertEquals(20_000, tail.after(10_000).orElseThrow().records().size());
    }

    @Test
    void aWholeImageResetsTheEntries() {
        tail.add(new Entry(3, List.of(fact(3))));
        tail.reset(50);
        assertTrue(tail.after(3).isEmpty());
        assertTrue(tail.after(51).isEmpty(), "an index beyond the end");
        assertEquals(List.of(), tail.after(50).orElseThrow().records());
    }

    private static MetadataRecord fact(long number) {
        return new ProducerIdsAllocated(1, number);
    }
}
