package io.millrace.tiering.restore;

import io.millrace.log.EpochHistory;
import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.tiering.access.ConfirmedRead;
import io.millrace.tiering.access.ObjectKeys;
import io.millrace.tiering.format.Chunk;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.read.StoredObjects;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Ends a restored log where a [TailScan] says, with a marker for each transaction that lacks one. A chunk lists the
/// aborted transactions that overlap it, so each chunk from the first aborted record on becomes a new object.
final class TailRewrite {

    private final RestoredLog log;
    private final long end;
    private final List<TailScan.Unmarked> unmarked;
    private final List<AbortedTransaction> aborted = new ArrayList<>();
    private final List<RemoteObject> objects = new ArrayList<>();

    /// Chunks that end here or earlier stay as they are.
    private final long unchangedEnd;

    TailRewrite(RestoredLog log, TailScan scan) {
        this.log = log;
        this.end = scan.end();
        this.unmarked = scan.unmarked();
        for (int i = 0; i < unmarked.size(); i++) {
            var transaction = unmarked.get(i);
            long stableEnd = i + 1 < unmarked.size() ? unmarked.get(i + 1).firstOffset() : end + i + 1;
            if (!transaction.isCommit())
                aborted.add(new AbortedTransaction(
                        transaction.producerId(), transaction.firstOffset(), end + i, stableEnd));
        }
        this.unchangedEnd = aborted.isEmpty() ? end : aborted.getFirst().firstOffset();
    }

    /// @param wallMs the timestamp of the markers
    Task<?> run(StoredObjects.Contents contents, long wallMs) {
        if (unmarked.isEmpty() && end == log.remote().endOffset()) return Task.done();
        var kept = contents.objects().stream()
                .filter(object ->
                        Math.max(object.offsets().first(), log.remote().startOffset()) < end)
                .toList();
        return Task.forEach(kept, this::add).onSuccess(_ -> {
            var epochs = new ArrayList<>(contents.manifest().epochs());
            epochs.removeIf(epoch -> epoch.startOffset() >= end);
            if (!unmarked.isEmpty() && !objects.isEmpty()) {
                addMarkers(wallMs);
                // mirrors of the lost cluster have other batches at these offsets
                epochs.add(new EpochHistory.Entry(log.restoreEpoch(), end));
            }
            log.replace(objects, epochs, contents);
        });
    }

    /// The first chunks of an object are an object too, under the same key.
    private Task<?> add(RemoteObject object) {
        long objectEnd = Math.min(end, object.offsets().end());
        var unchanged = object.chunks().stream()
                .takeWhile(chunk -> chunk.endOffset() <= unchangedEnd)
                .toList();
        var changed = object.locations().stream()
                .skip(unchanged.size())
                .filter(location -> location.firstOffset() < end)
                .toList();
        long prefixEnd = changed.isEmpty() ? objectEnd : changed.getFirst().firstOffset();
        if (prefixEnd < object.offsets().end()) log.onShortened(object.id());
        if (prefixEnd > object.offsets().first())
            objects.add(new RemoteObject(
                    object.id(),
                    new OffsetRange(object.offsets().first(), prefixEnd),
                    object.times(),
                    object.isLost(),
                    unchanged));
        return Task.forEach(changed, location -> {
            long chunkEnd = location.equals(changed.getLast())
                    ? objectEnd
                    : location.chunk().endOffset();
            return addChanged(object, location, new OffsetRange(location.firstOffset(), chunkEnd));
        });
    }

    private Task<?> addChanged(RemoteObject original, ChunkLocation location, OffsetRange offsets) {
        Supplier<Task<ChunkContent>> read =
                () -> log.stored().chunk(location).map(content -> rewrite(content, offsets.end()));
        return ConfirmedRead.find(read)
                .map(found -> objects.add(found.filter(
                                content -> content.records().hasRemaining())
                        .map(content -> newObject(content, offsets, original.times(), () -> ConfirmedRead.run(read)))
                        .orElseGet(() -> new RemoteObject(
                                original.id(), offsets, original.times(), found.isEmpty(), List.of()))));
    }

    private ChunkContent rewrite(ChunkContent content, long chunkEnd) {
        int bytes = content.batches().stream()
                .filter(batch -> batch.baseOffset() < end)
                .mapToInt(RecordBatch::sizeBytes)
                .sum();
        var overlapping = Stream.concat(
                content.aborted().stream().filter(entry -> entry.lastOffset() < end),
                aborted.stream().filter(entry -> entry.firstOffset() < chunkEnd));
        return new ChunkContent(content.records().slice(0, bytes), overlapping.toList());
    }

    private void addMarkers(long wallMs) {
        var markers = unmarked.stream()
                .map(transaction -> new TransactionMarker(transaction.isCommit(), 0)
                        .toBatch(transaction.producerId(), transaction.epoch(), wallMs))
                .toList();
        var records = ByteBuffer.allocate(
                markers.stream().mapToInt(RecordBatch::sizeBytes).sum());
        for (int i = 0; i < markers.size(); i++) {
            markers.get(i).setBaseOffsetAndEpoch(end + i, log.restoreEpoch());
            records.put(markers.get(i).bytes());
        }
        var content = new ChunkContent(records.flip(), aborted);
        var offsets = new OffsetRange(end, end + markers.size());
        objects.add(newObject(content, offsets, objects.getLast().times(), () -> Task.of(content)));
    }

    private RemoteObject newObject(
            ChunkContent content, OffsetRange offsets, RemoteObject.Times times, Supplier<Task<ChunkContent>> source) {
        var ref = log.add(
                ObjectKeys.Kind.LOG, content.toBytes(), () -> source.get().map(ChunkContent::toBytes));
        var batches = content.batches();
        long maxTimestampMs =
                batches.stream().mapToLong(RecordBatch::maxTimestampMs).max().orElseThrow();
        int recordBytes = content.records().remaining();
        var chunk = new Chunk(
                batches.getLast().endOffset(), recordBytes, content.aborted().size(), ref.crc(), maxTimestampMs);
        return new RemoteObject(ref.id(), offsets, times, false, List.of(chunk));
    }
}
