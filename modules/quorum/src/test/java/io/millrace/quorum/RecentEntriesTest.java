package io.millrace.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.quorum.RecentEntries.Entry;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentEntriesTest {

    private final RecentEntries tail = new RecentEntries();

    /// Nodes publish images at different indexes, so a follower may be between two entries.
    @Test
    void aFollowerAtAnyIndexGetsTheRest() {
        add(3, List.of(fact(30)));
        add(7, List.of(fact(70), fact(71)));
        tail.advance(9);
        assertEquals(List.of(fact(30), fact(70), fact(71)), recordsAfter(0));
        assertEquals(List.of(fact(70), fact(71)), recordsAfter(5));
        assertEquals(List.of(), recordsAfter(8));
        assertEquals(9, tail.after(8).orElseThrow().index());
    }

    @Test
    void oldEntriesAreNotAvailable() {
        for (int i = 1; i <= 30_000; i++) add(i, List.of(fact(i)));
        assertTrue(tail.after(5).isEmpty());
        assertEquals(List.of(fact(30_000)), recordsAfter(29_999));
        assertEquals(20_000, recordsAfter(10_000).size());
    }

    @Test
    void aWholeImageResetsTheEntries() {
        add(3, List.of(fact(3)));
        tail.reset(50);
        assertTrue(tail.after(3).isEmpty());
        assertTrue(tail.after(51).isEmpty(), "an index beyond the end");
        assertEquals(List.of(), recordsAfter(50));
    }

    private static MetadataRecord fact(long number) {
        return new ProducerIdsAllocated(1, number);
    }

    /// There is space for 20,000 of the entries that the tests add last.
    private void add(long index, List<MetadataRecord> records) {
        var entry = new Entry(index, ByteBuffer.wrap(MetadataRecordCodec.encode(records)));
        tail.add(entry, 20_000L * entry.sizeBytes());
    }

    private List<MetadataRecord> recordsAfter(long index) {
        return MetadataRecordCodec.decode(tail.after(index).orElseThrow().records());
    }
}
