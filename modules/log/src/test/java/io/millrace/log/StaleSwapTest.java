package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.logdir.LogFileNames;
import java.io.IOException;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/// A `.swap` file is back from a copy that was made during a compaction, before the log got other records.
class StaleSwapTest {

    private static final String SWAP = LogFileNames.LOG_SUFFIX + LogFileNames.SWAP_SUFFIX;

    private final CompactionFixture table;
    private final LogFixture rig;
    private final byte[] original;
    private final byte[] compacted;

    StaleSwapTest() throws IOException {
        table = new CompactionFixture();
        rig = table.rig;
        writeSegment("a=1", "a=2", "a=3", "a=4");
        original = segment(0);
        table.clean();
        compacted = segment(0);
    }

    @Test
    void itIsNotTakenForACompactionOfOtherRecords() throws IOException {
        createAgain();
        writeSegment("w=1", "x=1", "y=1", "z=1");
        var records = table.records();
        rig.close();

        openWithSwap();

        assertEquals(records, table.records());
        assertArrayEquals(compacted, rig.disk.bytes(rig.file(0, ".1.truncated")));
    }

    @Test
    void itDoesNotReplaceTheEndOfAShorterLog() throws IOException {
        createAgain();
        writeSegment("x=1");
        table.put("y=1");
        rig.log().advanceStartOffset(1);
        rig.log().applyRetention();
        rig.work.runEverything();
        var records = table.records();
        rig.close();
        rig.disk.delete(rig.file(0, LogFileNames.LOG_SUFFIX));

        openWithSwap();

        assertEquals(records, table.records());
    }

    @Test
    void whatItReplacesInAnIncompleteLogIsKept() throws IOException {
        createAgain();
        writeSegment("x=1");
        writeSegment("y=1", "z=1");
        var current = segment(1);
        rig.close();
        rig.disk.delete(rig.file(0, LogFileNames.LOG_SUFFIX));

        openWithSwap();

        assertArrayEquals(current, rig.disk.bytes(rig.file(1, ".1.truncated")));
    }

    @Test
    void theSegmentThatItWasMadeFromIsDeleted() throws IOException {
        rig.close();
        rig.disk.replaceContent(rig.file(0, LogFileNames.LOG_SUFFIX), original);

        openWithSwap();

        assertArrayEquals(compacted, segment(0));
        assertFalse(rig.disk.exists(rig.file(0, ".1.truncated")));
    }

    private void writeSegment(String... records) throws IOException {
        for (var record : records) table.put(record);
        table.roll();
        rig.work.runDelayed();
    }

    private byte[] segment(long base) throws IOException {
        return rig.disk.bytes(rig.file(base, LogFileNames.LOG_SUFFIX));
    }

    private void createAgain() throws IOException {
        rig.logDirectory().delete(rig.topicId, LogFixture.TOPIC, 0);
        rig.topicId = new Uuid(3, 3);
        rig.openLog();
    }

    private void openWithSwap() throws IOException {
        rig.disk.replaceContent(rig.file(0, SWAP), compacted);
        rig.open();
    }
}
