package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.ForwardingDisk;
import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Files that a log has deleted or renamed are back, as after a copy of its directory over an earlier copy.
class StaleFilesTest {

    @Test
    void aLogIsTheSameWithAndWithoutThem() throws IOException {
        for (int seed = 0; seed < 100; seed++) {
            var history = new History(seed);
            assertEquals(new History(seed).run(false), history.run(true), "seed " + seed + ": " + history.steps);
        }
    }

    /// The offset of the last batch seems to show that its segment has replaced the next segment.
    @Test
    void aCorruptOffsetRemovesNoSegment() throws IOException {
        var table = new CompactionFixture();
        for (var record : List.of("a=1", "b=1")) {
            table.put(record);
            table.roll();
        }
        table.rig.close();
        var file = table.rig.file(0, LogFileNames.LOG_SUFFIX);
        table.rig.disk.replaceContent(
                file, ByteBuffer.wrap(table.rig.disk.bytes(file)).putLong(1).array());
        table.rig.disk.delete(table.dir().resolve(LogFileNames.SEGMENT_CHECKPOINT));
        table.rig.disk.delete(table.rig.file(0, LogFileNames.OFFSET_INDEX_SUFFIX));
        var segment = table.rig.file(1, LogFileNames.LOG_SUFFIX);
        table.rig.open();
        assertTrue(table.rig.disk.exists(segment));
    }

    @Test
    void aTruncationIntoAGapOfACompactionQuarantinesNothing() throws IOException {
        var table = new CompactionFixture();
        for (var record : List.of("a=1", "b=1", "b=2")) table.put(record);
        table.roll();
        table.rig.work.runDelayed();
        table.clean();
        table.rig.log().truncateTo(2);
        table.rig.close();
        assertEquals(List.of(), table.rig.open().quarantinedRanges());
        assertEquals(1, table.rig.log().endOffset());
    }

    /// A table with one key has the same size after each compaction. So the earlier checkpoint and time index seem
    /// to describe the merged segment.
    @Test
    void aMergedSegmentIsNotTakenForItsEarlierVersion() throws IOException {
        var table = new CompactionFixture();
        var rig = table.rig;
        for (int i = 0; i < 4; i++) table.put("a=" + i);
        table.roll();
        rig.work.runDelayed();
        table.clean();
        for (int i = 4; i < 7; i++) table.put("a=" + i);
        table.roll();
        rig.work.runDelayed();
        var earlier = new TreeMap<Path, byte[]>();
        for (var file : List.of(
                table.dir().resolve(LogFileNames.SEGMENT_CHECKPOINT),
                rig.file(0, LogFileNames.TIME_INDEX_SUFFIX),
                rig.file(4, LogFileNames.LOG_SUFFIX))) earlier.put(file, rig.disk.bytes(file));
        table.clean();
        var records = table.records();
        rig.kill();
        earlier.forEach(rig.disk::replaceContent);

        rig.open();

        assertEquals(Set.of(0L, 7L), LogFileNames.offsetsOf(rig.disk.list(table.dir()), LogFileNames.LOG_SUFFIX));
        assertEquals(records, table.records());
    }

    /// The only batch has offset 13, and had offset 5 before the merges: one flipped bit would look the same.
    @Test
    void anEarlierTimeIndexDoesNotMakeAMergedSegmentLookCorrupt() throws IOException {
        var table = new CompactionFixture();
        var rig = table.rig;
        var earlier = new TreeMap<Path, byte[]>();
        var index = rig.file(0, LogFileNames.TIME_INDEX_SUFFIX);
        var second = rig.file(6, LogFileNames.LOG_SUFFIX);
        for (int offset = 0; offset < 14; offset++) {
            rig.clock.advance(10);
            table.put("a=" + offset);
            if (offset != 5 && offset != 7 && offset != 13) continue;
            table.roll();
            rig.work.runDelayed();
            if (offset == 7) for (var file : List.of(index, second)) earlier.put(file, rig.disk.bytes(file));
            table.clean();
        }
        var records = table.records();
        rig.kill();
        earlier.forEach(rig.disk::replaceContent);

        assertEquals(List.of(), rig.open().quarantinedRanges());
        assertEquals(records, table.records());
    }

    /// Retention has deleted the first segment, so nothing overwrites that of the earlier topic, which is longer.
    @Test
    void withoutACheckpointTheLogBeginsWithTheSegmentAtItsStartOffset() throws IOException {
        var table = new CompactionFixture();
        var rig = table.rig;
        for (int i = 0; i < 6; i++) table.put("old=" + i);
        var segment = rig.file(0, LogFileNames.LOG_SUFFIX);
        var topicId = table.dir().resolve(LogFileNames.TOPIC_ID_PREFIX + rig.topicId);
        var earlier = Map.of(segment, rig.disk.bytes(segment), topicId, new byte[0]);
        rig.logDirectory().delete(rig.topicId, LogFixture.TOPIC, 0);
        rig.topicId = new Uuid(3, 3);
        rig.openLog();
        table.put("a=1");
        table.roll();
        table.put("b=1");
        rig.log().advanceStartOffset(1);
        rig.log().applyRetention();
        rig.work.runEverything();
        var records = table.records();
        rig.close();
        rig.disk.delete(table.dir().resolve(LogFileNames.SEGMENT_CHECKPOINT));
        rig.disk.replaceContent(table.dir().resolve(LogFileNames.TOPIC_ID_PREFIX + rig.topicId), new byte[0]);
        earlier.forEach(rig.disk::replaceContent);

        rig.open();

        assertEquals(records, table.records());
        assertTrue(rig.disk.exists(rig.file(0, LogFileNames.TRUNCATED_SUFFIX)));
    }

    /// A power failure has undone the last rename of a compaction, so nothing overwrites the earlier segment.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSegmentThatIsBackDoesNotReplaceACurrentSwapFile(boolean isOfEarlierTopic) throws IOException {
        var table = new CompactionFixture();
        var rig = table.rig;
        for (int i = 0; i < 6; i++) table.put("old=" + i);
        var segment = rig.file(0, LogFileNames.LOG_SUFFIX);
        var topicId = table.dir().resolve(LogFileNames.TOPIC_ID_PREFIX + rig.topicId);
        var earlier = Map.of(segment, rig.disk.bytes(segment), topicId, new byte[0]);
        if (isOfEarlierTopic) {
            rig.logDirectory().delete(rig.topicId, LogFixture.TOPIC, 0);
            rig.topicId = new Uuid(3, 3);
            rig.openLog();
        } else {
            rig.log().truncateTo(0);
        }
        for (var record : List.of("a=1", "b=1", "b=2")) table.put(record);
        table.roll();
        rig.work.runDelayed();
        table.clean();
        table.put("c=1");
        var records = table.records();
        rig.work.runCommits();
        rig.kill();
        rig.disk.rename(segment, rig.file(0, LogFileNames.LOG_SUFFIX + LogFileNames.SWAP_SUFFIX));
        earlier.forEach(rig.disk::replaceContent);

        rig.open();

        assertEquals(records, table.records());
    }

    /// Random changes of a log. Its batches have the same size, so that old and new segments often look alike.
    private static final class History {

        private final Random random;
        private final CompactionFixture table;
        private final LogFixture rig;
        private final List<Map<Path, byte[]>> copies = new ArrayList<>();
        private final List<String> steps = new ArrayList<>();
        private int epoch = 1;
        private int value = 100;

        History(int seed) throws IOException {
            random = new Random(new SplittableRandom(seed).nextLong());
            table = new CompactionFixture("delete.retention.ms", "0");
            rig = table.rig;
            rig.close();
            rig.seenDisk = new ForwardingDisk(rig.disk) {
                @Override
                public void syncDirectory(Path directory) throws IOException {
                    super.syncDirectory(directory);
                    if (directory.equals(table.dir())) copy();
                }
            };
            rig.open();
        }

        /// Returns what the log has after a restart, and after another compaction.
        List<String> run(boolean areFilesBack) throws IOException {
            for (int step = random.nextInt(30); step >= 0; step--) {
                steps.add(change() + " " + rig.log().startOffset() + ".."
                        + rig.log().endOffset());
                rig.work.runEverything();
                rig.work.runDelayed();
                copy();
            }
            boolean isKilled = random.nextBoolean();
            if (isKilled) rig.kill();
            else rig.close();
            steps.add((isKilled ? "kill " : "stop ")
                    + LogFileNames.offsetsOf(rig.disk.list(table.dir()), LogFileNames.LOG_SUFFIX));
            var earlier = copies.get(random.nextInt(copies.size()));
            earlier.keySet().removeIf(rig.disk::exists);
            steps.add("back: " + earlier.keySet());
            if (areFilesBack) earlier.forEach(rig.disk::replaceContent);
            rig.open();
            var restarted = describe();
            append();
            table.roll();
            rig.work.runDelayed();
            return List.of(restarted, table.clean().outcome().toString(), describe());
        }

        private String change() throws IOException {
            var log = rig.log();
            long offset = random.nextLong(log.startOffset(), log.endOffset() + 1);
            rig.clock.advance(10);
            return switch (random.nextInt(24)) {
                case 0, 1, 2, 3, 4 -> {
                    table.roll();
                    yield "roll";
                }
                case 5, 6, 7 -> "compact " + table.clean().outcome();
                case 8 -> {
                    log.advanceStartOffset(offset);
                    log.applyRetention();
                    yield "delete";
                }
                case 9 -> {
                    log.truncateTo(offset);
                    epoch++;
                    yield "truncate";
                }
                case 10 -> {
                    log.truncateFullyAndStartAt(log.endOffset() + random.nextInt(2), null);
                    yield "skip";
                }
                case 11 -> {
                    rig.close();
                    rig.open();
                    yield "restart";
                }
                case 12 -> {
                    rig.logDirectory().delete(rig.topicId, LogFixture.TOPIC, 0);
                    rig.topicId = new Uuid(random.nextLong(), random.nextLong());
                    rig.openLog();
                    yield "create again";
                }
                default -> {
                    append();
                    yield "append";
                }
            };
        }

        private void append() throws IOException {
            value++;
            var record = random.nextInt(3) + "=" + (random.nextInt(5) == 0 ? "" : value);
            var form = random.nextInt(4) == 0 ? CompactionFixture.Form.of(value, 0) : CompactionFixture.Form.PLAIN;
            rig.log().append(CompactionFixture.batch(form, rig.clock.wallMs(), record), epoch);
            rig.log().write();
        }

        private void copy() throws IOException {
            var copy = new TreeMap<Path, byte[]>();
            for (var name : rig.disk.list(table.dir()))
                copy.put(table.dir().resolve(name), rig.disk.bytes(table.dir().resolve(name)));
            copies.add(copy);
        }

        private String describe() throws IOException {
            var log = rig.log();
            var offsets = new OffsetRange(log.startOffset(), log.endOffset());
            return List.of(
                            offsets,
                            table.records(),
                            log.quarantinedRanges(),
                            log.epochs().within(offsets),
                            log.producers().toSnapshot().stream()
                                    .map(entry -> entry.producerId())
                                    .sorted()
                                    .toList())
                    .toString();
        }
    }
}
