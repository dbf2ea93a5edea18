package io.millrace.quorum.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.disk.EditableFile;
import io.millrace.disk.local.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerAddressFileTest {

    private static final String ADDRESSES = "2 127.0.0.2:9093\n";

    @TempDir
    Path dir;

    private Path addressFile() throws IOException {
        var file = dir.resolve("cluster.nodes");
        EditableFile.replace(new LocalDisk(), file, ADDRESSES);
        return file;
    }

    @Test
    void aFlippedBitIsRestored() throws IOException {
        var file = addressFile();
        var written = Files.getLastModifiedTime(file);
        for (int at = 0; at < ADDRESSES.length(); at++) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[at] ^= (byte) (1 << (at % 8));
            Files.setLastModifiedTime(Files.write(file, bytes), written);
            PeerAddressFile.repair(file);
            assertEquals(ADDRESSES, Files.readString(file));
        }
    }

    @Test
    void anAddressThatWasCorrectedByHandStays() throws IOException {
        var file = Files.writeString(addressFile(), "2 127.0.0.3:9093\n");
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(1)));
        PeerAddressFile.repair(file);
        assertEquals("2 127.0.0.3:9093\n", Files.readString(file));
    }

    @Test
    void aCorruptBackupIsReplaced() throws IOException {
        var file = addressFile();
        var backup = dir.resolve("cluster.nodes.backup");
        byte[] bytes = Files.readAllBytes(backup);
        bytes[0] ^= 1;
        Files.write(backup, bytes);
        PeerAddressFile.repair(file);
        Files.delete(file);
        PeerAddressFile.repair(file);
        assertEquals(ADDRESSES, Files.readString(file));
    }
}
