package io.millrace.tiering.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.tiering.delay.DelayLogCopier;
import io.millrace.tiering.delay.DelayLogCopy;
import io.millrace.tiering.delay.DelayLogStore;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What has left `__delayed_records` leaves its copy in the store too.
class DelayLogCopyTest {

    private final MemoryStore store = new MemoryStore();

    @Test
    void aRecordThatWaitsKeepsNoDeletedRecordInItsPart() {
        var copy = backUp(DelayLogCopy.EMPTY, 0, 1_000);
        assertEquals(List.of(new OffsetRange(0, 3)), offsetsOf(copy));

        copy = backUp(copy, 2, 2_000);
        assertEquals(List.of(new OffsetRange(0, 2), new OffsetRange(2, 3)), offsetsOf(copy));
        assertTrue(copy.isWhole());

        copy = backUp(backUp(copy, 2, 3_000), 2, 4_000);
        assertEquals(List.of(new OffsetRange(2, 3)), offsetsOf(copy));
        assertEquals(
                batch(2),
                ByteBuffer.wrap(
                        store.objects.getOrDefault(copy.parts().getFirst().key(), new byte[0])));
    }

    /// The log ends at offset 3.
    private DelayLogCopy backUp(DelayLogCopy previous, long start, long wallMs) {
        var source =
                new DelayLogCopier.Source("c", 0, new OffsetRange(start, 3), wallMs, offset -> Task.of(batch(offset)));
        var copier = new DelayLogCopier(new DelayLogStore(store, Runnable::run), source, previous, wallMs);
        assertTrue(copier.run().result().isDone());
        return copier.copy();
    }

    private static ByteBuffer batch(long offset) {
        return new BatchBuilder().add(LogRecord.of(offset, null, null)).build().putLong(0, offset);
    }

    private static List<OffsetRange> offsetsOf(DelayLogCopy copy) {
        return copy.parts().stream().map(DelayLogCopy.Part::offsets).toList();
    }
}
