package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.disk.TransientDiskException;
import io.millrace.log.index.DamagedIndexException;
import io.millrace.log.read.TimeLookup;
import io.millrace.model.OffsetRange;
import io.millrace.model.Seeds;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Damages each file of a log directory in turn, after a shutdown and after a kill. The log has several segments and
/// leader epochs, aborted transactions, deleted records, and timestamps out of order.
@Tag("seeds")
class LostFilesTest {

    private static final int MAX_TIME_MS = 100;

    private final LogFixture rig = newRig();
    private final Random random = new Random(1);

    private static LogFixture newRig() {
        return new LogFixture("segment.bytes", "1500", "index.interval.bytes", "150");
    }

    private void append(Log log, int firstEpoch, int endEpoch) throws IOException {
        for (int epoch = firstEpoch; epoch < endEpoch; epoch++) {
            log.append(CompactionFixture.batch(CompactionFixture.Form.transactional(epoch, 0), 5, "k=v"), epoch);
            for (int i = 0; i < 3; i++) log.append(LogFixture.batch(2, 20, 1 + random.nextInt(MAX_TIME_MS)), epoch);
            log.append(CompactionFixture.marker(epoch, epoch % 3 == 0), epoch);
        }
        log.write();
        rig.work.runCommitsAndSyncs();
        log.advanceStartOffset(log.startOffset() + 1);
        log.checkpointHighWatermark(log.endOffset());
        rig.work.runCommitsAndSyncs();
        rig.work.runDelayed();
    }

    @Test
    void theHighWatermarkOfTruncatedRecordsDoesNotCoverTheirSuccessors() throws Exception {
        var log = rig.open();
        append(log, 1, 2);
        log.truncateTo(3);
        for (int i = 0; i < 5; i++) log.append(LogFixture.batch(2, 20, 1), 2);
        log.write();
        rig.close();

        assertEquals(3, rig.open().checkpointedHighWatermark());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readersSeeNoDifferenceUnlessRecordsAreReportedLost(boolean isKilled) throws Exception {
        append(rig.open(), 1, 5);
        rig.logDirectory().onRegistered();
        rig.close();
        var earlier = files();
        append(rig.open(), 5, 12);
        var expected = observe(rig.log());
        var records = LogFixture.readAll(rig.log(), 0, Long.MAX_VALUE, 1 << 20);
        if (isKilled) rig.kill();
        else rig.close();

        var files = files();
        var wrong = new ArrayList<String>();
        for (var file : files.entrySet()) {
            for (var damaged : damages(file.getKey(), file.getValue(), earlier).entrySet()) {
                var copy = newRig();
                copy.disk.createDirectories(rig.dir.resolve("orders-0"));
                files.forEach(copy.disk::replaceContent);
                copy.disk.delete(file.getKey());
                damaged.getValue().ifPresent(bytes -> copy.disk.replaceContent(file.getKey(), bytes));
                var log = copy.open();
                if (isSegment(file.getKey()) && log.hasQuarantinedRecords()) fetchAgain(log, records);
                if (!expected.equals(observe(log))) wrong.add(file.getKey() + " " + damaged.getKey());
            }
        }
        assertEquals(List.of(), wrong);
    }

    @Test
    void aTransactionIndexThatIsDeletedInUseHasTheLogOpenedAgain() throws Exception {
        var log = rig.open();
        append(log, 1, 5);
        var aborted = ReadCommittedResult.abortedIn(log);
        log.reader().invalidate();
        rig.disk.delete(rig.file(0, ".txnindex"));

        assertThrows(DamagedIndexException.class, () -> ReadCommittedResult.abortedIn(log));
        assertInstanceOf(TransientDiskException.class, log.unusableCause());
        log.close();
        rig.openLog();
        assertEquals(aborted, ReadCommittedResult.abortedIn(rig.log()));
    }

    /// The epoch file is trimmed before the start offset is on the disk. After a crash, the first segment is read
    /// because retention has taken it from the checkpoint, or because it has no time index.
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void epochsBeforeALostStartOffsetAreRebuilt(boolean hasCheckpoint) throws IOException {
        append(rig.open(), 1, 12);
        var all = new OffsetRange(0, rig.log().endOffset());
        var epochs = rig.log().epochs().within(all);
        rig.close();
        var files = files();
        rig.open().advanceStartOffset(all.end() - 1);
        while (rig.log().applyRetention() == 0) {
            rig.work.runCommitsAndSyncs();
            rig.work.runDelayed();
        }
        rig.close();
        var checkpoint = rig.dir.resolve("orders-0/segment-checkpoint");
        files.keySet().removeIf(file -> file.equals(checkpoint) || file.endsWith("leader-epoch-checkpoint"));
        files.forEach(rig.disk::replaceContent);
        if (!hasCheckpoint) {
            rig.disk.delete(checkpoint);
            rig.disk.delete(rig.file(0, ".timeindex"));
        }

        assertEquals(epochs, rig.open().epochs().within(all));
    }

    @Test
    void aLogWithoutItsOnlySegmentCanBeFetchedAgain() throws IOException {
        rig.open().append(LogFixture.batch(1, 20, 1), 1);
        rig.close();
        rig.disk.delete(rig.file(0, ".log"));
        var log = rig.open();
        assertEquals(List.of(new OffsetRange(0, 1)), log.quarantinedRanges());
        rig.work.runCommitsAndSyncs();
        rig.work.runDelayed();
        log.applyRetention();
        log.truncateTo(0);
        assertEquals(0, log.endOffset());
        assertFalse(log.hasQuarantinedRecords());
    }

    /// The contents to try, by their description. [CorruptFilesTest] flips the bits of segments.
    private static Map<String, Optional<byte[]>> damages(Path file, byte[] intact, Map<Path, byte[]> earlier) {
        var damages = new TreeMap<String, Optional<byte[]>>();
        damages.put("deleted", Optional.empty());
        damages.put("emptied", Optional.of(new byte[0]));
        damages.put("halved", Optional.of(Arrays.copyOf(intact, intact.length / 2)));
        if (earlier.containsKey(file)) damages.put("earlier", Optional.of(earlier.get(file)));
        for (int at = 0; at < intact.length && !isSegment(file); at += Seeds.step() + intact.length / 50) {
            var flipped = intact.clone();
            flipped[at] ^= (byte) (1 << (at % 7));
            damages.put("flipped at " + at, Optional.of(flipped));
        }
        return damages;
    }

    private static boolean isSegment(Path file) {
        return file.toString().endsWith(".log");
    }

    /// What a replica does about records in quarantine.
    private static void fetchAgain(Log log, byte[] records) throws IOException {
        long start = log.startOffset();
        log.truncateTo(log.quarantinedRanges().getFirst().first());
        for (int at = 0; at < records.length; ) {
            var batch = new RecordBatch(ByteBuffer.wrap(records), at);
            if (batch.baseOffset() >= log.endOffset()) log.appendAsFollower(batch, null);
            at += batch.sizeBytes();
        }
        log.write();
        log.configure(LogFixture.config("durability", "page-cache"));
        log.advanceStartOffset(start);
        log.checkpointHighWatermark(log.endOffset());
    }

    private static List<Object> observe(Log log) throws Exception {
        var seen = new ArrayList<Object>();
        var offsets = new OffsetRange(log.startOffset(), log.endOffset());
        seen.add(offsets);
        seen.add(log.checkpointedHighWatermark());
        seen.add(log.quarantinedRanges());
        seen.add(log.epochs().within(offsets));
        seen.add(ByteBuffer.wrap(LogFixture.readAll(log, log.startOffset(), Long.MAX_VALUE, 1 << 20)));
        seen.add(ReadCommittedResult.abortedIn(log));
        var reader = new UncompressedRecordReader();
        seen.add(log.reader()
                .byTime(TimeLookup.MAX_TIMESTAMP, 0, Long.MAX_VALUE, reader)
                .find());
        for (int timeMs = 0; timeMs <= MAX_TIME_MS; timeMs += 3)
            seen.add(log.reader().byTime(timeMs, 0, Long.MAX_VALUE, reader).find());
        return seen;
    }

    private Map<Path, byte[]> files() throws IOException {
        var files = new TreeMap<Path, byte[]>();
        for (var dir : List.of(rig.dir, rig.dir.resolve("orders-0"))) {
            for (var name : rig.disk.list(dir)) {
                if (!rig.disk.isDirectory(dir.resolve(name)))
                    files.put(dir.resolve(name), rig.disk.bytes(dir.resolve(name)));
            }
        }
        return files;
    }
}
