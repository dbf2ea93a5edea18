package io.millrace.tiering.read;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.model.HeapSize;
import io.millrace.model.Result;
import io.millrace.tiering.access.TieringConfig;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.ChunkContent;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The heap of the caches of readers, after use.
class CacheSizeTest {

    private static final TieringConfig.Sizes SIZES = TieringConfig.Sizes.DEFAULT;

    @ParameterizedTest
    @CsvSource({"24, 32", "80, 1"})
    void manifestsKeepTheirShareAfterAllPagesWereRead(int pages, int chunksPerObject) {
        int loops = 2;
        var partition = new StoredPartition(pages, chunksPerObject);
        var id = partition.stored().partition();
        var manifests = new Manifests(partition.store(), Runnable::run, SIZES, loops);
        long before = HeapSize.of(manifests);
        for (var page :
                StoredPartition.value(manifests.load(id, partition.manifest())).pages())
            StoredPartition.value(manifests.load(id, page));
        HeapSize.assertAtMost(10_000_000 / loops, HeapSize.of(manifests) - before, manifests);
    }

    @Test
    void theAbortedTransactionsOfAChunkTakeLittleHeapForItsPartOfTheCache() {
        int count = 10_000;
        var bytes = ByteBuffer.allocate(SIZES.chunkBytes() + count * 4 * Long.BYTES);
        bytes.position(SIZES.chunkBytes());
        for (long i = 0; i < count; i++)
            bytes.putLong(1).putLong(2 * i).putLong(2 * i + 1).putLong(2 * i + 2);
        var chunk = new Chunk(2L * count, SIZES.chunkBytes(), count, ChunkContent.crc(bytes.flip()), 0);
        var content = ((Result.Success<ChunkContent>) ChunkContent.verify(bytes, chunk)).value();
        assertEquals(count, content.aborted().size());
        HeapSize.assertAtMost(ChunkCache.weight(chunk, SIZES) / 40, HeapSize.of(content.aborted()), content.aborted());
    }
}
