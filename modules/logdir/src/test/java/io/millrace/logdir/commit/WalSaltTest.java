package io.millrace.logdir.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import io.millrace.logdir.PartitionName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks that producers cannot forge frames of the write-ahead log.
final class WalSaltTest {

    private static final Path DIR = Path.of("/data");
    private static final Path FILE = DIR.resolve(WriteAheadLog.FILE_PREFIX + 0);
    private static final GroupCommitConfig LIMITS = new GroupCommitConfig(512 << 10, 1 << 20, 4 << 20, 2);
    private static final byte[] LOG = new WalPartition(new Uuid(1, 2), new PartitionName("orders", 0)).encode();
    private static final long LATE = 1L << 40;

    private final MemoryDisk disk = new MemoryDisk(new TestClock());
    private long ids;

    @BeforeEach
    void createDirectory() {
        disk.createDirectories(DIR);
    }

    private Uuid salt() throws IOException {
        return WalSalt.readOrCreate(disk, DIR, () -> new Uuid(5, ++ids));
    }

    /// Sends a record full of forged frames through the write-ahead log, overwrites the start of its own
    /// frame, and returns the number of the last frame that recovery finds.
    private long lastAfterForgery(Uuid forgedSalt) throws IOException {
        var forged = new WalFrame(forgedSalt, WalFrame.BLOCK_BYTES);
        forged.addDeleted(LOG);
        int length = WalFrame.HEADER_BYTES + 27 + LOG.length;
        var one = forged.complete(LATE, LATE, LATE).limit(length);
        // an odd length: one of them starts at a block boundary
        assertEquals(1, length % 2);
        var record = ByteBuffer.allocate(length * WalFrame.BLOCK_BYTES);
        while (record.hasRemaining()) record.put(one.rewind());
        var segment = DIR.resolve("segment");
        disk.replaceContent(segment, record.array());

        disk.delete(FILE);
        var salt = salt();
        var log = new WriteAheadLog(disk, new TestClock(), DIR, LIMITS, salt, List.of(), 1);
        try (var from = disk.openToRead(segment)) {
            log.addData(LOG, from, 0, 0, record.capacity(), 1);
        }
        log.sync();
        log.close();
        new WriteAheadLog(disk, new TestClock(), DIR, LIMITS, salt, List.of(FILE), 2).close();
        return WalReader.find(disk, DIR, salt).lastFrameNumber();
    }

    @Test
    void aForgedFrameInARecordIsIgnored() throws IOException {
        assertEquals(2, lastAfterForgery(new Uuid(6, 6)));
        assertEquals(LATE, lastAfterForgery(salt()), "only the salt distinguishes them");
    }

    @Test
    void aLostOrCorruptSaltIsNotReplaced() throws IOException {
        var salt = salt();
        assertEquals(salt, salt());
        var log = new WriteAheadLog(disk, new TestClock(), DIR, LIMITS, salt, List.of(), 1);
        log.reset();
        log.close();
        var file = DIR.resolve(WalSalt.FILE);
        var bytes = disk.bytes(file);
        bytes[10] ^= 1;
        disk.replaceContent(file, bytes);
        assertEquals(salt, salt(), "the frames have it too");
        disk.delete(file);
        assertEquals(salt, salt());
        disk.delete(file);
        disk.replaceContent(FILE, new byte[WalFrame.BLOCK_BYTES]);
        assertThrows(IOException.class, this::salt);

        disk.delete(FILE);
        assertNotEquals(salt, salt());
    }

    /// A full disk takes only a part of the first frame, so nothing has been acknowledged.
    @Test
    void aLostSaltIsReplacedIfNoFrameWasEverComplete() throws IOException {
        var segment = DIR.resolve("segment");
        disk.replaceContent(segment, new byte[10_000]);
        for (int written : List.of(1, 30, 100, WalFrame.BLOCK_BYTES, 9_000)) {
            disk.delete(FILE);
            var log = new WriteAheadLog(disk, new TestClock(), DIR, LIMITS, salt(), List.of(), 1);
            try (var from = disk.openToRead(segment)) {
                log.addData(LOG, from, 0, 0, 10_000, 1);
            }
            log.sync();
            log.close();
            disk.replaceContent(FILE, Arrays.copyOf(disk.bytes(FILE), written));
            disk.delete(DIR.resolve(WalSalt.FILE));

            var replaced = salt();

            assertEquals(replaced, salt());
        }
    }
}
