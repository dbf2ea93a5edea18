package io.millrace.quorum.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RatisGroupFilesTest {

    @TempDir
    Path dir;

    @Test
    void segmentsFromBeforeARollOrATruncationAreDeleted() throws IOException {
        var current = List.of(write("log_0-2", 1, 0, 2), write("log_inprogress_3", 3, 3, 4));
        write("log_inprogress_0", 1, 0, 1);
        write("log_0-5", 1, 0, 5);
        write("log_inprogress_6", 2, 6, 9);
        assertEquals(RatisGroupFiles.COMPLETE, new RatisGroupFiles(dir).repair());
        var left = RatisSegment.listIn(dir.resolve(RatisGroupFiles.SEGMENTS));
        assertEquals(current, left.stream().map(RatisSegment::path).toList());
    }

    private Path write(String name, long term, long first, long last) throws IOException {
        var bytes = ByteBuffer.allocate(512).putLong(0);
        for (long index = first; index <= last; index++) {
            byte[] entry = LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .build()
                    .toByteArray();
            int start = bytes.position();
            var crc = new CRC32C();
            crc.update(bytes.put((byte) entry.length).put(entry).array(), start, 1 + entry.length);
            bytes.putInt((int) crc.getValue());
        }
        return Files.write(
                Files.createDirectories(dir.resolve(RatisGroupFiles.SEGMENTS)).resolve(name), bytes.array());
    }
}
