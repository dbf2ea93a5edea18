package io.millrace.replica.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.OffsetRange;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchSelections;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.Selection;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What is remembered of the last batches, and when it is forgotten.
class RecentSelectionsTest {

    private static final HeaderFilter EU = assertInstanceOf(
                    HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
            .filter();

    private final RecentSelections.Memory memory = new RecentSelections.Memory();

    /// A batch of one record that does not match.
    private static RecordBatch batch(long offset, int leaderEpoch) {
        var record = LogRecord.of(1, ByteBuffer.allocate(0), ByteBuffer.allocate(0));
        var batch = new RecordBatch(
                new BatchBuilder().add(record).startingAt(offset, leaderEpoch).build(), 0);
        batch.setSelections(new BatchSelections(List.of(EU), List.of(Selection.Whole.NONE)));
        return batch;
    }

    private static void append(RecentSelections selections, int batches) {
        for (int i = 0; i < batches; i++) selections.onAppend(batch(i, 1), new OffsetRange(i, i + 1), 0);
    }

    @Test
    void partitionsShareALimitedMemory() {
        var partitions = new ArrayList<RecentSelections>();
        for (int i = 0; i < 40; i++) {
            var selections = new RecentSelections(memory);
            partitions.add(selections);
            selections.onRead(EU, 0);
            append(selections, 1_000);
            assertSame(Selection.Whole.NONE, selections.find(EU, batch(999, 1)));
            assertTrue(memory.usedBytes() <= RecentSelections.Memory.MAX_BYTES);
        }
        assertNull(partitions.getFirst().find(EU, batch(999, 1)));
        assertEquals(List.of(), partitions.getFirst().filters());
        partitions.forEach(RecentSelections::clear);
        assertEquals(0, memory.usedBytes());
    }

    @Test
    void aPartitionThatIsReadKeepsWhatItKnows() {
        var read = new RecentSelections(memory);
        read.onRead(EU, 0);
        append(read, 100);
        for (int i = 0; i < 40; i++) {
            var idle = new RecentSelections(memory);
            idle.onRead(EU, 0);
            append(idle, 1_000);
            read.onRead(EU, 0);
        }
        assertEquals(100, read.endOfUnselected(EU, 0, 1));
    }

    /// After a change of the leader, another batch can have the same offset, and even the same checksum.
    @Test
    void theBatchOfAnotherLeaderIsUnknown() {
        var selections = new RecentSelections(memory);
        selections.onRead(EU, 0);
        append(selections, 1);
        assertSame(Selection.Whole.NONE, selections.find(EU, batch(0, 1)));
        assertNull(selections.find(EU, batch(0, 2)));
    }
}
