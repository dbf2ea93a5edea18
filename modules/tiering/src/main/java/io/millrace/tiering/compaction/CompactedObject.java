package io.millrace.tiering.compaction;

import io.millrace.disk.PinnedFile;
import io.millrace.log.compaction.BatchCleaner;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.Partition;
import io.millrace.tiering.access.ScratchFiles;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ObjectBuilder;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.write.ManifestChange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What compaction keeps of consecutive objects, in a scratch file: a new object that takes their place. The loop
/// and the file threads use it in turns.
final class CompactedObject {

    private final ScratchFiles.Creation creation;
    private final ObjectBuilder builder;
    private final BatchCleaner cleaner;
    private final long nowMs;
    private final List<RemoteObject> sources = new ArrayList<>();

    /// The aborted transactions that readers still need, by the offset of their marker.
    private final TreeMap<Long, AbortedTransaction> aborted = new TreeMap<>();

    private @Nullable PinnedFile file;
    private boolean isChanged;
    private long purgeMs = ManifestSummary.NEVER;

    CompactedObject(StoreAccess access, Partition partition, BatchCleaner cleaner, long nowMs) {
        this.creation = access.scratchFiles().next(partition);
        this.builder = new ObjectBuilder(access.config().sizes());
        this.cleaner = cleaner;
        this.nowMs = nowMs;
    }

    /// The chunks of this object are added next.
    void addSource(RemoteObject source) {
        sources.add(source);
    }

    /// Adds what is kept of a chunk. On a file thread.
    ///
    /// @param isLast whether the compaction ends with this chunk
    boolean add(ChunkContent content, boolean isLast) throws IOException, MalformedRecords {
        // A transaction whose marker is compacted has no records left. Its entry must go, since the marker may:
        // without the marker, readers would skip what the producer has sent later.
        for (var entry : content.aborted()) {
            if (entry.lastOffset() >= cleaner.cleanedEnd()) aborted.put(entry.lastOffset(), entry);
            else isChanged = true;
        }
        long positionBytes = builder.recordBytes();
        var kept = new ArrayList<RecordBatch>();
        var isAborted = content.isAborted();
        var batches = content.batches();
        for (int i = 0; i < batches.size(); i++) {
            var batch = batches.get(i);
            var cleaned = cleaner.clean(batch, isAborted.test(batch), isLast && i == batches.size() - 1, nowMs);
            isChanged |= cleaned == null || cleaned.crc() != batch.crc() || cleaned.sizeBytes() != batch.sizeBytes();
            if (cleaned != null) kept.add(keep(cleaned));
        }
        var bytes = ByteBuffer.allocate((int) (builder.recordBytes() - positionBytes));
        kept.forEach(batch -> bytes.put(batch.bytes()));
        if (file == null) file = new PinnedFile(creation.create());
        ScratchFiles.write(file.file(), bytes.flip(), positionBytes);
        return true;
    }

    private RecordBatch keep(RecordBatch batch) {
        boolean hasHorizon =
                batch.hasDeleteHorizon() && batch.recordCount() > 0 && batch.endOffset() <= cleaner.cleanedEnd();
        if (hasHorizon && cleaner.mayExpireLater(batch, nowMs)) purgeMs = Math.min(purgeMs, batch.deleteHorizonMs());
        builder.add(batch);
        if (builder.isChunkFull()) endChunk();
        return batch;
    }

    private void endChunk() {
        builder.openOffsets().ifPresent(offsets -> {
            builder.endChunk(aborted.tailMap(offsets.first()).values().stream()
                    .filter(entry -> entry.firstOffset() < offsets.end())
                    .toList());
            aborted.headMap(offsets.end()).clear();
        });
    }

    /// See [RemoteObject.Times].
    long firstAppendMs() {
        return sources.getFirst().times().firstAppendMs();
    }

    long recordBytes() {
        return builder.recordBytes();
    }

    /// Stores the object, and adds it to the new manifest in place of its sources. A single source that has not
    /// changed stays as it is.
    Task<?> finish(ManifestChange change) {
        endChunk();
        var first = sources.getFirst();
        long lastAppendMs = sources.stream()
                .mapToLong(source -> source.times().lastAppendMs())
                .max()
                .orElseThrow();
        var times = new RemoteObject.Times(first.times().firstAppendMs(), lastAppendMs, purgeMs);
        if (sources.size() == 1 && !isChanged) return change.append(first.withTimes(times));
        sources.forEach(change::replace);
        var offsets = new OffsetRange(
                first.offsets().first(), sources.getLast().offsets().end());
        return change.writeObject(offsets, times, builder.chunks(), () -> builder.body(Objects.requireNonNull(file), 0))
                .then(change::append);
    }

    /// Frees the scratch file.
    void close() {
        if (file != null) file.unpin();
        file = null;
    }
}
