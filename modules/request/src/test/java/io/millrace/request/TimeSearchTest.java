package io.millrace.request;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.Promise;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.read.TimeResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Searches whose first lookup comes too late for the segments that it has chosen.
class TimeSearchTest {

    private final ArrayDeque<Runnable> lookups = new ArrayDeque<>();

    @AutoClose
    private final ShardFixture fixture;

    TimeSearchTest(@TempDir Path dir) throws IOException {
        fixture = new ShardFixture(dir, 1);
        fixture.createOrders(1, "segment.ms", "60000", "file.delete.delay.ms", "0");
    }

    @Test
    void aSearchGoesOnAfterTheSegmentsOfItsFirstLookup() throws IOException {
        var result = searchIn(10, 20, 30, 40, 50, 60, 70, 80).firstAtOrAfter(15);
        deleteBefore(6);
        assertEquals(6, offsetAfterTwoLookups(result));
    }

    @Test
    void theNextLargestTimestampIsFoundIfTheLargestWasDeleted() throws IOException {
        var result = searchIn(90, 20, 70, 70, 30).maxTimestamp();
        deleteBefore(1);
        assertEquals(2, offsetAfterTwoLookups(result));
    }

    /// Appends a segment for each timestamp.
    private TimeSearch searchIn(long... timestampsMs) {
        var partition = fixture.orders(0);
        for (long timestampMs : timestampsMs) {
            fixture.clock.advance(61_000);
            var batch = new BatchBuilder().add(LogRecord.of(timestampMs, null, null));
            var _ = partition.append(batch.build(), (short) 1, () -> {});
            fixture.runAll();
        }
        assertEquals(timestampsMs.length, partition.highWatermark());
        var coldReads = new ColdReads(new FileTaskRunner(lookups::add));
        var reader = fixture.shardContext.codecs().reader();
        return new TimeSearch(fixture.shard(0), partition, coldReads, reader, timestampsMs.length);
    }

    /// The start offset is written, then the segments are removed, and then their files.
    private void deleteBefore(long offset) throws IOException {
        assertEquals(offset, fixture.orders(0).deletions().deleteBefore(offset).orElseThrow());
        for (int step = 0; step < 3; step++) {
            fixture.shard(0).applyRetention(() -> {});
            fixture.files.endDelays();
            fixture.runAll();
        }
    }

    /// -1 if no record was found.
    private long offsetAfterTwoLookups(Promise<TimeResult> result) {
        for (int i = 1; i <= 2; i++) {
            assertEquals(1, lookups.size(), "lookup " + i);
            lookups.remove().run();
            fixture.runLoops();
        }
        return result.value() instanceof TimeResult.Found(var found) ? found.offset() : -1;
    }
}
