package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.logdir.LogFileNames;
import io.millrace.model.OffsetRange;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The first segment of a log has other records than at its first flush, with the same size and offsets.
class ForeignSegmentTest {

    private final CompactionFixture table = new CompactionFixture();
    private final LogFixture rig = table.rig;
    private final Path segment = rig.file(0, LogFileNames.LOG_SUFFIX);
    private final Path topicIdFile = table.dir().resolve(LogFileNames.TOPIC_ID_PREFIX + rig.topicId);

    ForeignSegmentTest() throws IOException {}

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSegmentOfADeletedTopicIsSetAside(boolean omitsDerivedFiles) throws IOException {
        append(1, "a=old");
        byte[] foreign = rig.disk.bytes(segment);
        rig.logDirectory().delete(rig.topicId, LogFixture.TOPIC, 0);
        rig.topicId = new Uuid(3, 3);
        rig.openLog();
        append(1, "a=new");
        rig.log().idle().flush(omitsDerivedFiles);
        rig.work.runCommitsAndSyncs();
        rig.close();
        rig.disk.replaceContent(segment, foreign);

        assertEquals(List.of(new OffsetRange(0, 1)), rig.open().quarantinedRanges());
        int crc = new RecordBatch(ByteBuffer.wrap(foreign), 0).crc();
        assertArrayEquals(foreign, rig.disk.bytes(rig.file(0, ".%08x.truncated".formatted(crc))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recordsAfterATruncationAreKept(boolean isKilled) throws IOException {
        append(1, "a=old");
        rig.close();
        rig.open().truncateTo(0);
        append(1, "a=new");
        var records = table.records();
        if (isKilled) rig.kill();
        else rig.close();

        assertOpensWith(records);
    }

    @Test
    void recordsAfterATruncationByAnEarlierReleaseAreKept() throws IOException {
        append(1, "a=old");
        rig.close();
        byte[] outOfDate = rig.disk.bytes(topicIdFile);
        rig.open().truncateTo(0);
        append(2, "a=new");
        var records = table.records();
        rig.close();
        rig.disk.replaceContent(topicIdFile, outOfDate);

        assertOpensWith(records);
    }

    /// As docs/reference/storage.md describes it.
    @Test
    void anOperatorCanPutTheSegmentBack() throws IOException {
        append(1, "a=old");
        rig.close();
        byte[] outOfDate = rig.disk.bytes(topicIdFile);
        rig.open().truncateTo(0);
        append(1, "a=new");
        var records = table.records();
        rig.close();
        byte[] kept = rig.disk.bytes(segment);
        rig.disk.replaceContent(topicIdFile, outOfDate);
        assertEquals(List.of(new OffsetRange(0, 1)), rig.open().quarantinedRanges());
        rig.close();

        rig.disk.replaceContent(segment, kept);
        rig.disk.delete(topicIdFile);
        for (var name : rig.disk.list(table.dir()))
            if (name.startsWith("quarantined-offset-checkpoint"))
                rig.disk.delete(table.dir().resolve(name));

        assertOpensWith(records);
    }

    /// Compaction removes the first record, or gives the tombstone a delete horizon.
    @ParameterizedTest
    @ValueSource(strings = {"a=2", "b="})
    void aCompactedFirstBatchIsKept(String second) throws IOException {
        append(1, "a=1", second);
        table.roll();
        rig.work.runDelayed();
        table.clean();
        var records = table.records();
        rig.close();

        assertOpensWith(records);
    }

    @Test
    void aDamagedChecksumRemovesNothingAndIsSavedAgain() throws IOException {
        append(1, "a=1");
        var records = table.records();
        rig.close();
        byte[] intact = rig.disk.bytes(topicIdFile);
        for (int at = 0; at < intact.length; at++) {
            byte[] damaged = intact.clone();
            damaged[at] ^= 1;
            rig.disk.replaceContent(topicIdFile, damaged);

            assertOpensWith(records);
            rig.close();
            assertArrayEquals(intact, rig.disk.bytes(topicIdFile));
        }
    }

    private void append(int epoch, String... records) throws IOException {
        rig.log().append(CompactionFixture.batch(CompactionFixture.Form.PLAIN, rig.clock.wallMs(), records), epoch);
        rig.log().write();
        rig.work.runCommits();
    }

    private void assertOpensWith(List<String> records) throws IOException {
        assertEquals(List.of(), rig.open().quarantinedRanges());
        assertEquals(records, table.records());
    }
}
