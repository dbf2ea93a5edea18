package io.millrace.client.deadletter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RedriveProgressTest {

    @Test
    void whatWasNotSentBackIsCounted() {
        var progress = RedriveProgress.of(10, null);
        progress.add(12, 15);
        assertEquals(0, progress.countDone(20, 30));
        assertEquals(5 + 2, progress.countDone(5, 14));
        assertEquals(
                new DeadLetterCount(9 + 4, 2L + 4),
                DeadLetterCount.of(Map.of(0, 5L, 1, 0L, 2, 7L), Map.of(0, 14L, 1, 4L), Map.of(0, progress)));
    }

    @Test
    void withoutGapsOnlyTheOffsetIsNeeded() {
        var progress = RedriveProgress.of(100, null);
        progress.add(100, 150);
        assertEquals(150, progress.offset());
        assertEquals("", progress.metadata());
    }

    @Test
    void foreignMetadataIsIgnored() {
        for (var metadata : new String[] {"", "Hello", "1", "1.2.3", "zzzzzzzzzzzzzzzz.1", "~", "~AAAA", "~?"}) {
            var progress = RedriveProgress.of(5, metadata);
            assertEquals(5, progress.offset());
            assertEquals("", progress.metadata(), metadata);
        }
    }

    @Test
    void anyRangesSurviveACommit() {
        long seed = new Random().nextLong();
        var random = new Random(seed);
        for (int round = 0; round < 1_000; round++) {
            var progress = RedriveProgress.none();
            var expected = new BitSet();
            for (int i = random.nextInt(30); i > 0; i--) {
                int first = random.nextInt(200);
                int end = first + random.nextInt(10);
                progress.add(first, end);
                expected.set(first, end);
                if (random.nextInt(3) == 0) progress = RedriveProgress.of(progress.offset(), progress.metadata());
            }
            for (int offset = 0; offset < 220; offset++)
                assertEquals(expected.get(offset), progress.isDone(offset), "seed " + seed + ", offset " + offset);
            assertEquals(expected.nextClearBit(0), progress.offset(), "seed " + seed);
        }
    }

    /// Here every hundredth has another reason, so the user has not selected it.
    @Test
    void aHundredThousandDeadLettersAreSentWithoutSomeOfThem() {
        long seed = new Random().nextLong();
        var random = new Random(seed);
        var progress = RedriveProgress.none();
        var sent = new BitSet();
        for (int offset = 0; offset < 100_000; offset++) if (random.nextInt(100) > 0) sent.set(offset);
        for (int first = sent.nextSetBit(0); first >= 0; first = sent.nextSetBit(sent.nextClearBit(first)))
            progress.add(first, sent.nextClearBit(first));
        var metadata = progress.metadata();
        assertTrue(metadata.length() <= RedriveProgress.MAX_METADATA_LENGTH, () -> "seed " + seed + ": " + metadata);
        var stored = RedriveProgress.of(progress.offset(), metadata);
        for (int offset = 0; offset < 100_100; offset++)
            assertEquals(sent.get(offset), stored.isDone(offset), "seed " + seed + ", offset " + offset);
    }

    @Test
    void hundredsOfSeparateDeadLettersCanBeStored() {
        var progress = RedriveProgress.of(1_000_000, null);
        for (int i = 0; i < 900; i++) progress.add(1_000_005 + i * 10L, 1_000_006 + i * 10L);
        assertTrue(progress.metadata().length() <= RedriveProgress.MAX_METADATA_LENGTH, progress.metadata());
    }
}
