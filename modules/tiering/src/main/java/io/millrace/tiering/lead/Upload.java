package io.millrace.tiering.lead;

import io.millrace.log.EpochHistory;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.OffsetRange;
import io.millrace.model.Task;
import io.millrace.replica.Partition;
import io.millrace.tiering.access.Permits;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.util.ArrayList;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the next committed records of a partition to the store, with one commit. Replicas roll their segments at
/// different offsets, so an upload continues at the remote end, wherever that is in the local log.
final class Upload {

    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);

    /// So many segments are uploaded at the same time, since one connection to a store is slower than a disk.
    private static final int MAX_SEGMENTS = 3;

    /// An object of less than this part of a chunk is written again with the next records of its segment. So a
    /// quiet partition does not get an object for every few records.
    private static final int SMALL_PART = 32;

    private final WriteContext context;
    private final Leadership leadership;
    private final Permits transfers;
    private final ManifestChange change;
    private final RemoteLog before;

    /// The end of the objects in the new manifest.
    private long endOffset;
    private long dirtyBytes;
    private long dirtySinceMs = ManifestSummary.NEVER;
    private long targetOffset;
    private boolean isRepair;

    /// @param transfers limits the bytes that the uploads of this loop read and send at a time
    Upload(WriteContext context, Leadership leadership, Permits transfers) {
        this.context = context;
        this.leadership = leadership;
        this.transfers = transfers;
        this.change = new ManifestChange(context, leadership);
        this.before = leadership.remote();
    }

    /// @param mayRewriteLast whether the last object may be replaced
    /// @return whether the upload has reached the last stable offset of its start
    Task<Boolean> run(boolean mayRewriteLast) {
        var open = copying();
        if (open.isEmpty()) return ManifestChange.interrupted();
        targetOffset = open.get().lastStableOffset();
        long firstOffset = UploadSchedule.nextOffset(open.get());
        if (firstOffset >= targetOffset) return Task.done();
        var objects = before.objects();
        var written = objects == null ? begin(open.get(), firstOffset) : continueAfter(objects, mayRewriteLast);
        return written.then(_ -> commit(
                        objects == null ? firstOffset : objects.compaction().end()))
                .andFinally(change::close)
                .map(_ -> endOffset >= targetOffset);
    }

    /// Uploads again what the store has lost, and replaces the whole manifest. A sweep finds what that has named.
    Task<?> run(Repair repair) {
        var summary = before.objects();
        var open = leadership.partition();
        if (summary == null || open.isEmpty()) return ManifestChange.interrupted();
        isRepair = true;
        // the objects may be from before the last compaction
        var uncompacted =
                new ManifestSummary.Compaction(before.startOffset(), Long.MAX_VALUE, 0, ManifestSummary.NEVER);
        endOffset = repair.endOffset();
        targetOffset = before.endOffset();
        change.addEpochs(EpochHistory.of(repair.epochs()).within(new OffsetRange(0, endOffset)));
        change.addEpochs(open.get().offsetSearch().epochs().within(new OffsetRange(endOffset, targetOffset)));
        var written = Task.forEach(repair.objects(), change::append)
                .then(_ -> Task.whileTrue(() -> endOffset < targetOffset, this::uploadSegments));
        return written.then(_ -> change.commit(
                        before, new ManifestChange.Outcome(0, summary.lastEpoch(), uncompacted), leadership::partition))
                .andFinally(change::close);
    }

    private Optional<Partition> copying() {
        return leadership
                .partition()
                .filter(partition -> isRepair || partition.tiers().isCopying());
    }

    /// Each replica has compacted its own log so far. If the next leader continued the first upload, its log might
    /// lack the tombstone for a value that this leader has uploaded. So all of a compacted log is committed at
    /// once.
    private Task<?> begin(Partition partition, long firstOffset) {
        endOffset = firstOffset;
        return partition.tiers().logConfig().compaction().isEnabled()
                ? Task.whileTrue(() -> endOffset < targetOffset, this::uploadSegments)
                : uploadSegments();
    }

    private Task<?> continueAfter(ManifestSummary objects, boolean mayRewriteLast) {
        endOffset = objects.offsets().end();
        dirtyBytes = objects.compaction().dirtyBytes();
        dirtySinceMs = objects.compaction().dirtySinceMs();
        return context.manifests()
                .load(leadership.id(), objects.manifest())
                .then(manifest -> change.keep(manifest.pages()).then(_ -> {
                    change.addEpochs(manifest.epochs());
                    var last = manifest.lastObject();
                    if (mayRewriteLast
                            && copying()
                                    .filter(partition -> canRewrite(partition, last))
                                    .isPresent()) {
                        change.dropLast();
                        endOffset = last.offsets().first();
                        dirtyBytes = Math.max(0, dirtyBytes - last.recordBytes());
                    }
                    return uploadSegments();
                }));
    }

    private boolean canRewrite(Partition partition, RemoteObject last) {
        var tiers = partition.tiers();
        var segment = tiers.local().segmentAt(last.offsets().end());
        return last.recordBytes() < context.access().config().sizes().chunkBytes() / SMALL_PART
                && last.offsets().first() >= Math.max(segment.offsets().first(), tiers.localStartOffset())
                && !partition.hasCorruptRecords()
                && !last.isLost()
                && !leadership.mayBeInherited(last.id());
    }

    /// Uploads the segment at [#endOffset], and the closed segments after it that are due too.
    private Task<?> uploadSegments() {
        var open = copying();
        if (open.isEmpty()) return ManifestChange.interrupted();
        var partition = open.get();
        var local = partition.tiers().local();
        long offset = Math.max(endOffset, partition.tiers().localStartOffset());
        if (offset >= targetOffset) return ManifestChange.interrupted();
        if (offset > Math.max(endOffset, partition.logStartOffset()))
            LOG.error(
                    "partition {}: the offsets {} to {} are neither in the object store nor in this log",
                    partition,
                    endOffset,
                    offset - 1);
        if (local.endOfCorruptRecords(offset) > offset) return skipCorruptRecords(partition, offset);

        var uploads = new ArrayList<Task<RemoteObject>>();
        long coveredEnd = endOffset;
        do {
            var upload = new SegmentUpload(context.access(), partition, new OffsetRange(offset, targetOffset));
            long firstOffset = coveredEnd;
            uploads.add(transfers.run(
                    upload.sizeBytes(),
                    () -> upload.run(change, context.writer().pace(), firstOffset)));
            boolean fits = local.segmentAt(offset).sizeBytes()
                    <= context.access().config().sizes().objectBytes();
            offset = upload.plannedEnd();
            coveredEnd = offset;
            if (!fits) break;
        } while (uploads.size() < MAX_SEGMENTS && isDueToo(partition, offset));
        return Task.allOf(uploads).handle(_ -> Task.forEach(uploads, upload -> upload.then(this::append)));
    }

    private boolean isDueToo(Partition partition, long offset) {
        var local = partition.tiers().local();
        var segment = local.segmentAt(offset);
        return offset < targetOffset
                && segment.isClosed()
                && segment.offsets().end() <= targetOffset
                && local.endOfCorruptRecords(offset) == offset
                && UploadSchedule.hasLagged(partition, segment, context.access().nowNs());
    }

    /// While another replica may have the records, the upload waits for it.
    private Task<?> skipCorruptRecords(Partition partition, long offset) {
        if (partition.state().replicas().size() > 1)
            return Task.failed("the records at offset %d are corrupt, and no other replica has restored them yet"
                    .formatted(offset));
        var local = partition.tiers().local();
        var offsets = new OffsetRange(endOffset, Math.min(local.endOfCorruptRecords(offset), targetOffset));
        return append(change.lostRecords(offsets, SegmentUpload.times(context.access(), local.segmentAt(offset))));
    }

    /// An object does not join the manifest if the object before it has ended early.
    private Task<?> append(RemoteObject object) {
        if (object.offsets().first() != endOffset) {
            change.drop(object);
            return Task.done();
        }
        endOffset = object.offsets().end();
        dirtyBytes += object.recordBytes();
        dirtySinceMs = Math.min(dirtySinceMs, object.times().firstAppendMs());
        return change.append(object);
    }

    private Task<?> commit(long compactedEnd) {
        var open = copying();
        if (open.isEmpty() || endOffset <= before.endOffset()) return ManifestChange.interrupted();
        change.addEpochs(open.get().offsetSearch().epochs().within(new OffsetRange(before.endOffset(), endOffset)));
        var compaction = new ManifestSummary.Compaction(compactedEnd, dirtyBytes, dirtySinceMs, ManifestSummary.NEVER);
        var outcome = new ManifestChange.Outcome(0, open.get().tiers().epochOf(endOffset - 1), compaction);
        return change.commit(before, outcome, this::copying);
    }
}
