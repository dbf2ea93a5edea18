package io.millrace.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicaComparisonTest {

    @TempDir
    Path directory;

    @Test
    void replicasMayHaveDifferentSegmentsAndEnds() throws IOException {
        write("a/00.log", batch(0, 1, "x"), batch(1, 1, "y"), batch(2, 1, "z"));
        write("b/00.log", batch(0, 1, "x"), new byte[500]);
        write("b/01.log", batch(1, 1, "y"));
        assertEquals("", ReplicaComparison.firstDifference(partitionDirs()));
        assertEquals(List.of(3L, 2L), ReplicaComparison.endOffsets(partitionDirs()));
    }

    @Test
    void aBatchOfAnotherEpochIsDifferent() throws IOException {
        write("a/00.log", batch(0, 1, "x"), batch(1, 1, "y"));
        write("b/00.log", batch(0, 1, "x"), batch(1, 2, "y"));
        assertTrue(ReplicaComparison.firstDifference(partitionDirs()).startsWith("[offsets 1 to 2 of epoch 1"));
    }

    @Test
    void corruptionIsFoundEvenIfAllReplicasHaveIt() throws IOException {
        var corrupt = batch(0, 1, "x");
        corrupt[corrupt.length - 2] ^= 1;
        write("a/00.log", corrupt);
        write("b/00.log", corrupt);
        assertTrue(ReplicaComparison.firstDifference(partitionDirs()).contains("corrupt"));
    }

    @Test
    void anIncompleteBatchIsTheEnd() throws IOException {
        write("a/00.log", batch(0, 1, "x"), java.util.Arrays.copyOf(batch(1, 1, "y"), 64));
        write("b/00.log", batch(0, 1, "x"), batch(1, 1, "y"));
        assertEquals(List.of(1L, 2L), ReplicaComparison.endOffsets(partitionDirs()));
        assertEquals("", ReplicaComparison.firstDifference(partitionDirs()));
    }

    @Test
    void aNodeMayHaveNoReplica() throws IOException {
        write("a/00.log", batch(0, 1, "x"));
        assertEquals(List.of(1L, -1L), ReplicaComparison.endOffsets(partitionDirs()));
        assertEquals("", ReplicaComparison.firstDifference(partitionDirs()));
    }

    private List<Path> partitionDirs() {
        return List.of(directory.resolve("a"), directory.resolve("b"));
    }

    private void write(String file, byte[]... parts) throws IOException {
        var path = directory.resolve(file);
        Files.createDirectories(path.resolveSibling("."));
        try (var out = Files.newOutputStream(path)) {
            for (var part : parts) out.write(part);
        }
    }

    private static byte[] batch(long offset, int leaderEpoch, String value) {
        var record = new SimpleRecord(0, null, value.getBytes(StandardCharsets.UTF_8));
        ByteBuffer bytes = MemoryRecords.withRecords(offset, Compression.NONE, leaderEpoch, record)
                .buffer();
        var copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return copy;
    }
}
