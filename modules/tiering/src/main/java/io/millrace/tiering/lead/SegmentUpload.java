package io.millrace.tiering.lead;

import io.millrace.log.SegmentSpan;
import io.millrace.log.read.BatchExport;
import io.millrace.log.segment.ResumableBatchCursor.CorruptBatchException;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.model.OffsetRange;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.replica.Partition;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.access.TransferPace;
import io.millrace.tiering.format.ObjectBuilder;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.write.ManifestChange;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Uploads consecutive batches of one segment as one object. File threads verify them, a chunk at a time; then the
/// store reads them from the file.
final class SegmentUpload {

    private final StoreAccess access;
    private final Partition partition;
    private final BatchExport export;
    private final ObjectBuilder builder;
    private final RemoteObject.Times times;
    private final long sizeBytes;

    /// Set by a file thread, read by the loop after that task.
    private @Nullable CorruptBatchException corruption;

    /// @param offsets as far as they are in the segment of the first, and fit into an object
    SegmentUpload(StoreAccess access, Partition partition, OffsetRange offsets) {
        var segment = partition.tiers().local().segmentAt(offsets.first());
        this.access = access;
        this.partition = partition;
        this.export = partition.tiers().local().export(offsets.first(), offsets.end());
        this.builder = new ObjectBuilder(access.config().sizes());
        this.times = times(access, segment);
        this.sizeBytes = Math.min(segment.sizeBytes(), access.config().sizes().objectBytes());
    }

    static RemoteObject.Times times(StoreAccess access, SegmentSpan segment) {
        return new RemoteObject.Times(
                access.time().stampMs(segment.firstAppendNs()),
                access.time().stampMs(segment.lastAppendNs()),
                ManifestSummary.NEVER);
    }

    /// At most how large the object gets, roughly.
    long sizeBytes() {
        return sizeBytes;
    }

    /// Where the object ends if all batches fit.
    long plannedEnd() {
        return export.offsets().end();
    }

    /// @param firstOffset the first offset that the object is to cover
    Task<RemoteObject> run(ManifestChange change, TransferPace pace, long firstOffset) {
        var verified = Task.whileTrue(() -> !export.isDone() && !builder.isFull(), () -> readNextChunk(pace))
                .handle(this::checkLog);
        return verified.then(_ -> change.writeObject(
                        new OffsetRange(firstOffset, export.nextOffset()),
                        times,
                        builder.chunks(),
                        () -> builder.body(export.file(), export.firstPositionBytes())))
                .andFinally(export::close);
    }

    /// The first chunk does not wait: it is all that the upload of a quiet partition has, and mostly small.
    private Task<?> readNextChunk(TransferPace pace) {
        long delayNs = builder.chunks().isEmpty()
                ? 0
                : pace.delayNs(access.config().sizes().chunkBytes());
        return access.after(delayNs).then(_ -> access.onFileThread(this::readChunk));
    }

    private Result<Boolean> readChunk() throws IOException {
        try {
            export.read(access.config().sizes().chunkBytes(), builder::add);
        } catch (CorruptBatchException e) {
            corruption = e;
            throw e;
        }
        var offsets = builder.openOffsets();
        if (offsets.isPresent()) builder.endChunk(export.abortedTransactions(offsets.get()));
        return Result.of(true);
    }

    private Task<?> checkLog(Result<Boolean> read) {
        if (partition.isOffline() || !partition.tiers().local().isUnchanged(export))
            return ManifestChange.interrupted();
        if (corruption != null) partition.tiers().onCorruptBatch(export.nextOffset(), corruption);
        return Task.completed(read);
    }
}
