package io.millrace.tiering.format;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.disk.PinnedFile;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.Result;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.store.ObjectBody;
import io.millrace.tiering.access.TieringConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObjectBuilderTest {

    private static final int SKIPPED_BYTES = 11;
    private static final AbortedTransaction ABORTED = new AbortedTransaction(7, 1, 2, 3);

    private final ObjectBuilder builder = new ObjectBuilder(new TieringConfig.Sizes(1 << 20, 100, 4));

    private static RecordBatch batch(long offset, long producerId) {
        var builder = new BatchBuilder()
                .startingAt(offset, 0)
                .producer(producerId, (short) 0, 0)
                .transactional();
        return new RecordBatch(
                builder.add(LogRecord.of(100 - offset, null, ByteBuffer.allocate(5)))
                        .build(),
                0);
    }

    /// Two chunks of two batches; the first has an aborted transaction.
    private ObjectBody build(Path folder) throws IOException {
        var file = new LocalDisk().openToAppend(folder.resolve("segment"));
        for (int offset = 0; offset < 4; offset++) {
            var batch = batch(offset, 7);
            file.write(batch.bytes(), SKIPPED_BYTES + builder.recordBytes());
            builder.add(batch);
            if (builder.isChunkFull()) builder.endChunk(offset == 1 ? List.of(ABORTED) : List.of());
        }
        return builder.body(new PinnedFile(file), SKIPPED_BYTES);
    }

    private static byte[] read(ObjectBody body, int position, int length) throws IOException {
        var bytes = ByteBuffer.allocate(length);
        body.read(bytes, position);
        assertFalse(bytes.hasRemaining());
        return bytes.array();
    }

    @Test
    void everyRangeOfTheBodyIsAPartOfTheWhole(@TempDir Path folder) throws IOException {
        var body = build(folder);
        var whole = read(body, 0, (int) body.sizeBytes());
        assertEquals(ObjectBody.of(whole).crc32c(), body.crc32c());
        for (int from = 0; from < whole.length; from++)
            for (int to = from + 1; to <= whole.length; to += 17)
                assertArrayEquals(Arrays.copyOfRange(whole, from, to), read(body, from, to - from), from + " to " + to);
        body.release();
    }

    @Test
    void aChunkHasItsBatchesAndItsAbortedTransactions(@TempDir Path folder) throws IOException {
        var body = build(folder);
        var chunk = builder.chunks().getFirst();
        var content = assertInstanceOf(
                ChunkContent.class,
                assertInstanceOf(
                                Result.Success.class,
                                ChunkContent.verify(ByteBuffer.wrap(read(body, 0, chunk.sizeBytes())), chunk))
                        .value());
        body.release();
        assertEquals(List.of(2L, 100L), List.of(chunk.endOffset(), chunk.maxTimestampMs()));
        assertEquals(
                List.of(0L, 1L),
                content.batches().stream().map(RecordBatch::baseOffset).toList());
        assertEquals(List.of(ABORTED), content.aborted());
        assertEquals(
                List.of(false, true, false, false),
                Stream.of(batch(0, 7), batch(1, 7), batch(3, 7), batch(1, 8))
                        .map(content.isAborted()::test)
                        .toList());
    }

    /// The checksum of a batch does not cover its base offset and leader epoch.
    @Test
    void everyChangedByteOfAChunkIsNoticed(@TempDir Path folder) throws IOException {
        var body = build(folder);
        var chunk = builder.chunks().getFirst();
        for (int at = 0; at < chunk.sizeBytes(); at++) {
            var changed = read(body, 0, chunk.sizeBytes());
            changed[at] ^= 1;
            assertInstanceOf(Result.Failed.class, ChunkContent.verify(ByteBuffer.wrap(changed), chunk), "byte " + at);
        }
        body.release();
    }

    @Test
    void aBodyOutlivesItsSegmentWhileItIsRetained(@TempDir Path folder) throws IOException {
        var body = build(folder);
        var before = read(body, 0, 50);
        body.retain();
        body.release();
        Files.delete(folder.resolve("segment"));
        assertArrayEquals(before, read(body, 0, 50));
        body.release();
        assertThrows(IOException.class, () -> read(body, 0, 50));
    }
}
