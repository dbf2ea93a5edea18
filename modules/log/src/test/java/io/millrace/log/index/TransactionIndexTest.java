package io.millrace.log.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.AtomicTextFile;
import io.millrace.log.CompactionFixture;
import io.millrace.log.Log;
import io.millrace.log.ReadCommittedResult;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TransactionIndexTest {

    private static final long DAY_MS = 86_400_000;

    private static List<Long> producers(Log log) throws IOException {
        return ReadCommittedResult.abortedIn(log).stream()
                .map(AbortedTransaction::producerId)
                .toList();
    }

    private static void put(CompactionFixture rig, long producer, int sequence, String record) throws IOException {
        rig.put(CompactionFixture.Form.transactional(producer, sequence), record);
    }

    @Test
    void aLogWithoutAbortedTransactionsHasNoIndexFile() throws IOException {
        var rig = new CompactionFixture();
        put(rig, 7, 0, "a=1");
        rig.append(CompactionFixture.marker(7, true));
        rig.roll();
        assertFalse(rig.rig.disk.exists(rig.rig.file(0, LogFileNames.TRANSACTION_INDEX_SUFFIX)));
    }

    /// Otherwise a consumer that never reaches a marker would skip later records of the producer.
    @Test
    void anEntryIsRemovedWithItsMarkerAndNotBefore() throws IOException {
        var rig = new CompactionFixture("segment.bytes", "100000");
        put(rig, 7, 0, "a=1");
        rig.append(CompactionFixture.marker(7, false));
        put(rig, 7, 1, "b=1");
        rig.append(CompactionFixture.marker(7, true));
        rig.put("c=1");
        rig.roll();

        rig.clean();
        assertEquals(List.of("1:ABORT", "2:b=1", "3:COMMIT", "4:c=1"), rig.records());
        assertEquals(List.of(7L), producers(rig.rig.log()));

        rig.put("c=2");
        rig.roll();
        rig.clean(); // from now on the marker has a horizon
        rig.rig.clock.advance(DAY_MS);
        rig.put("c=3");
        rig.roll();
        rig.clean();
        assertFalse(rig.records().contains("1:ABORT"), () -> String.join(" ", records(rig)));
        assertEquals(List.of(), producers(rig.rig.log()));

        rig.rig.close();
        assertEquals(List.of(), producers(rig.rig.open()));
    }

    private static List<String> records(CompactionFixture rig) {
        try {
            return rig.records();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aCorruptFileIsRebuiltFromTheBatches() throws IOException {
        var rig = new CompactionFixture("cleanup.policy", "delete");
        for (int round = 0; round < 20; round++) {
            for (long producer = 1; producer <= 3; producer++) put(rig, producer, round, "a=" + round);
            for (long producer = 1; producer <= 3; producer++) {
                rig.append(CompactionFixture.marker(producer, producer == 2));
            }
        }
        var log = rig.rig.log();
        var before = ReadCommittedResult.abortedIn(log);
        assertEquals(40, before.size());
        rig.rig.close();

        int broken = 0;
        for (var name : rig.rig.disk.list(rig.dir())) {
            if (!name.endsWith(LogFileNames.TRANSACTION_INDEX_SUFFIX)) continue;
            AtomicTextFile.overwrite(
                    rig.rig.disk, rig.dir().resolve(name), ByteBuffer.allocate(TransactionIndexFile.ENTRY_BYTES));
            broken++;
        }
        assertTrue(broken > 3, "several segments");
        log = rig.rig.open();
        assertEquals(before, ReadCommittedResult.abortedIn(log));
    }

    /// Writes transactions, three at a time, over several segments, and aborts every second one. Returns the
    /// ranges of the aborted ones, from the first record to the marker.
    private static List<OffsetRange> many(CompactionFixture rig, int rounds) throws IOException {
        var log = rig.rig.log();
        var aborted = new ArrayList<OffsetRange>();
        for (int round = 0; round < rounds; round++) {
            long first = log.endOffset();
            for (int producer = 0; producer < 3; producer++) put(rig, producer, round, "a=" + round);
            for (int producer = 0; producer < 3; producer++) {
                boolean isCommit = (round + producer) % 2 == 0;
                rig.append(CompactionFixture.marker(producer, isCommit));
                if (!isCommit) aborted.add(new OffsetRange(first + producer, log.endOffset()));
            }
        }
        return aborted;
    }

    /// A `read_committed` consumer gets the aborted transactions wherever it reads, even if the range was
    /// prefetched for a `read_uncommitted` consumer.
    @Test
    void readsIncludeTransactionsThatAreNotInMemory() throws IOException {
        var rig = new CompactionFixture("cleanup.policy", "delete", "segment.bytes", "60000");
        var aborted = many(rig, 700);
        assertEquals(1050, aborted.size());
        var log = rig.rig.log();
        long end = log.endOffset();
        long seed = Long.getLong("millrace.seed", Seeds.any());
        System.out.println("seed " + seed);
        var random = new Random(seed);
        for (int i = 0; i < 300; i++) {
            long offset = random.nextLong(end);
            int bytes = 100 + random.nextInt(20_000);
            if (random.nextBoolean()) {
                log.reader()
                        .readBlocking(offset, end, bytes, true)
                        .ifPresent(slice -> slice.fileSlice().release());
            }
            var read = ReadCommittedResult.of(log, offset, end, bytes);
            assertEquals(
                    read.overlapping(aborted, offset),
                    read.abortedRanges(offset),
                    "from %d to %d".formatted(offset, read.end()));
        }
    }

    @Test
    void onlyTheNewestEntriesAreInMemory() throws IOException {
        var rig = new CompactionFixture();
        var disk = rig.rig.disk;
        var index = new TransactionIndex(disk, () -> rig.dir().resolve("some" + LogFileNames.TRANSACTION_INDEX_SUFFIX));
        for (long i = 0; i < 1_000; i++) index.add(new AbortedTransaction(7, 2 * i, 2 * i + 1, 2 * i));
        long first = 2 * (1_000 - TransactionIndex.MIN_CACHED);
        assertFalse(index.isCachedFrom(first - 1));
        assertTrue(index.isCachedFrom(first));
        assertEquals(
                TransactionIndex.MIN_CACHED,
                index.cachedEntries(first, Long.MAX_VALUE).size());

        index.truncateTo(1_001);
        assertEquals(500 * TransactionIndexFile.ENTRY_BYTES, disk.sizeBytes(index.path()));
        assertEquals(
                TransactionIndex.MIN_CACHED,
                index.cachedEntries(0, Long.MAX_VALUE).size());
        assertEquals(999, Objects.requireNonNull(index.last()).lastOffset());
        index.close();
        assertFalse(index.isCachedFrom(999));
    }
}
