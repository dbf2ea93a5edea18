package io.millrace.tiering.lead;

import io.millrace.disk.PinnedFile;
import io.millrace.log.compaction.BatchEraser;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Task;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.replica.Partition;
import io.millrace.tiering.access.ScratchFiles;
import io.millrace.tiering.format.ChunkContent;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.ObjectBuilder;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the first object of a partition by an object without its deleted records. [Expiry] drops only whole
/// objects. The loop and the file threads use it in turns.
///
/// The new object has the same offsets, times and chunks. The history keeps the old object, so the deletion can be
/// undone for as long as any other.
final class ObjectErasure {

    private static final Logger LOG = LoggerFactory.getLogger(ObjectErasure.class);

    private final WriteContext context;
    private final Leadership leadership;
    private final ManifestChange change;
    private final RemoteLog before;
    private final ManifestSummary summary;
    private final BatchEraser eraser;
    private final ScratchFiles.Creation creation;
    private final ObjectBuilder builder;
    private @Nullable PinnedFile file;
    private boolean isChanged;

    /// The end of the chunks that have been read.
    private long readEnd;

    /// @param endOffset the records before it are erased
    ObjectErasure(
            WriteContext context, Leadership leadership, Partition partition, ManifestSummary summary, long endOffset) {
        var access = context.access();
        var codecs = access.context().codecs();
        this.context = context;
        this.leadership = leadership;
        this.change = new ManifestChange(context, leadership);
        this.before = leadership.remote();
        this.summary = summary;
        this.eraser = new BatchEraser(endOffset, codecs.reader(), codecs.filter());
        this.creation = access.scratchFiles().next(partition);
        this.builder = new ObjectBuilder(access.config().sizes());
    }

    /// Commits nothing if an earlier leader has erased the records already.
    Task<?> run() {
        return context.manifests()
                .load(leadership.id(), summary.manifest())
                .then(manifest ->
                        copy(manifest.firstObject()).then(_ -> isChanged ? replaceFirst(manifest) : Task.done()))
                .andFinally(() -> {
                    change.close();
                    if (file != null) file.unpin();
                });
    }

    private Task<?> copy(RemoteObject object) {
        return Task.forEach(
                object.locations(),
                () -> isChanged || readEnd < eraser.endOffset(),
                location -> context.downloads().download(leadership.id(), location, this::add));
    }

    /// On a file thread.
    private boolean add(ChunkContent content) throws IOException, MalformedRecords {
        long positionBytes = builder.recordBytes();
        var batches = new ArrayList<RecordBatch>();
        for (var batch : content.batches()) {
            var erased = eraser.erase(batch);
            isChanged |= erased.isPresent();
            batches.add(erased.orElse(batch));
        }
        batches.forEach(builder::add);
        builder.endChunk(content.aborted());
        readEnd = batches.getLast().endOffset();
        var bytes = ByteBuffer.allocate((int) (builder.recordBytes() - positionBytes));
        batches.forEach(batch -> bytes.put(batch.bytes()));
        if (file == null) file = new PinnedFile(creation.create());
        ScratchFiles.write(file.file(), bytes.flip(), positionBytes);
        return true;
    }

    private Task<?> replaceFirst(Manifest manifest) {
        var old = manifest.firstObject();
        var pages = manifest.pages();
        var following =
                ((Page.Inline) pages.getFirst()).objects().stream().skip(1).toList();
        change.addEpochs(manifest.epochs());
        change.replace(old);
        return change.writeObject(
                        old.offsets(),
                        old.times(),
                        builder.chunks(),
                        () -> builder.body(Objects.requireNonNull(file), 0))
                .then(change::append)
                .then(_ -> Task.forEach(following, change::append))
                .then(_ -> change.keep(pages.subList(1, pages.size())))
                .then(_ -> change.commit(
                        before,
                        new ManifestChange.Outcome(0, summary.lastEpoch(), summary.compaction()),
                        leadership::partition))
                .onSuccess(_ -> LOG.info("erased the deleted records in the first object of {}", leadership.name()));
    }
}
