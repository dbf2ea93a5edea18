package io.millrace.tiering.read;

import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskPace;
import io.millrace.disk.FileSlice;
import io.millrace.disk.PinnedFile;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.log.index.BatchPosition;
import io.millrace.log.read.LogSlice;
import io.millrace.log.segment.BatchCursor;
import io.millrace.logdir.CommitPriority;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.RemoteReader;
import io.millrace.tiering.access.ScratchFiles;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.ChunkContent;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The batches of a chunk in a file without a name, from which they are sent like those of a segment. The file has
/// just been written or read, so reading it does not wait for the disk.
final class CachedChunk {

    /// About so many bytes lie between two batches whose positions are kept.
    private static final int MARK_SPACING_BYTES = 4 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(CachedChunk.class);

    private final PinnedFile file;
    private final Chunk chunk;
    private final List<AbortedTransaction> aborted;
    private final long[] markOffsets;
    private final int[] markPositions;
    private final DiskPace pace;
    private boolean isWrittenBack;

    private CachedChunk(
            PinnedFile file,
            Chunk chunk,
            List<AbortedTransaction> aborted,
            long[] markOffsets,
            int[] markPositions,
            DiskPace pace) {
        this.pace = pace;
        this.file = file;
        this.chunk = chunk;
        this.aborted = aborted;
        this.markOffsets = markOffsets;
        this.markPositions = markPositions;
    }

    /// Writes the batches to `file`, which it owns from then on. Blocks.
    static CachedChunk write(Chunk chunk, ChunkContent content, DiskFile file, DiskPace pace) throws IOException {
        var records = content.records();
        var offsets = new long[chunk.recordBytes() / MARK_SPACING_BYTES + 1];
        var positions = new int[offsets.length];
        int count = 0;
        for (int position = 0; position < records.limit(); ) {
            var batch = new RecordBatch(records, position);
            if (count == 0 || position - positions[count - 1] >= MARK_SPACING_BYTES) {
                offsets[count] = batch.baseOffset();
                positions[count++] = position;
            }
            position += batch.sizeBytes();
        }
        var pinned = new PinnedFile(file);
        try {
            ScratchFiles.write(file, records, 0);
        } catch (IOException e) {
            pinned.unpin();
            throw e;
        }
        return new CachedChunk(
                pinned, chunk, content.aborted(), Arrays.copyOf(offsets, count), Arrays.copyOf(positions, count), pace);
    }

    /// The batches from the request's first offset on, which is before the end of the chunk. Null if the first
    /// batch does not fit, or may not be seen.
    @Nullable
    LogSlice slice(RemoteReader.Request request) throws IOException {
        var offsets = request.offsets();
        var first = find(offsets.first());
        boolean isCut = offsets.end() < chunk.endOffset();
        int available = (isCut ? find(offsets.end()).positionBytes() : chunk.recordBytes()) - first.positionBytes();
        if (available <= 0 || (first.sizeBytes() > request.maxBytes() && !request.atLeastOneBatch())) return null;
        int length = available <= request.maxBytes()
                ? available
                : Math.max(first.sizeBytes(), wholeBatchBytes(first, request.maxBytes()));
        var transactions = request.isReadCommitted()
                ? aborted.stream()
                        .filter(entry -> entry.lastOffset() >= first.baseOffset())
                        .toList()
                : List.<AbortedTransaction>of();
        boolean endsEarly = length == available && chunk.endOffset() < offsets.end();
        var bytes = new FileSlice(file, first.positionBytes(), length);
        return new LogSlice(first.baseOffset(), -1, transactions, bytes, endsEarly, null);
    }

    /// Up to the last mark within `maxBytes`, so that no bytes are sent in vain; `maxBytes` if that leaves little.
    private int wholeBatchBytes(BatchPosition first, int maxBytes) {
        int found = Arrays.binarySearch(markPositions, first.positionBytes() + maxBytes);
        int length = markPositions[found >= 0 ? found : -found - 2] - first.positionBytes();
        return length >= maxBytes / 2 ? length : maxBytes;
    }

    /// The first batch that ends after `offset`.
    private BatchPosition find(long offset) throws IOException {
        int found = Arrays.binarySearch(markOffsets, offset);
        int mark = found >= 0 ? found : Math.max(0, -found - 2);
        var cursor = BatchCursor.headers(file.file(), markPositions[mark], chunk.recordBytes(), markOffsets[mark]);
        while (cursor.next()) {
            var batch = cursor.header();
            if (batch.endOffset() > offset)
                return new BatchPosition(
                        batch.baseOffset(), batch.endOffset(), (int) cursor.positionBytes(), batch.sizeBytes());
        }
        throw new IOException(
                "a downloaded chunk has no batch after offset %d: %s".formatted(offset, cursor.problem()));
    }

    /// Has the file written to the disk in the background, unless it is closed before.
    void writeBack() {
        if (isWrittenBack) return;
        isWrittenBack = true;
        for (int at = 0; at < chunk.recordBytes(); at += CommitPriority.CHUNK_BYTES) {
            int positionBytes = at;
            pace.flush(() -> writeBack(positionBytes));
        }
    }

    private void writeBack(int positionBytes) {
        if (!file.tryPin()) return;
        try {
            file.file().writeBack(positionBytes, CommitPriority.CHUNK_BYTES, true);
        } catch (IOException e) {
            LOG.warn("a downloaded chunk could not be written to the disk", e);
        } finally {
            file.unpin();
        }
    }

    /// The file is closed when the slices that are being sent have been released too.
    void release() {
        file.unpin();
    }
}
