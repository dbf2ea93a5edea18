package io.millrace.tiering.compaction;

import io.millrace.config.ConfigValues;
import io.millrace.config.ServerSettings;
import io.millrace.log.compaction.BatchCleaner;
import io.millrace.log.compaction.OffsetMap;
import io.millrace.log.config.CompactionConfig;
import io.millrace.log.config.LogConfig;
import io.millrace.logdir.LogSummary;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.tiering.access.StoreAccess;
import io.millrace.tiering.format.ChunkLocation;
import io.millrace.tiering.format.Manifest;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.format.RemoteObject;
import io.millrace.tiering.read.Downloads;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One compaction of a partition's objects: collects the keys of the dirty objects, rewrites all objects up to
/// there, merging small ones, and commits them in place of the old objects. Uploads go on meanwhile; nothing else
/// may change the manifest.
///
/// As on a disk, the active segment is not compacted. Local records before the compacted end are not read any
/// more, because they could be values whose tombstones are gone.
public final class StoreCompaction {

    private static final Logger LOG = LoggerFactory.getLogger(StoreCompaction.class);
    private static final int MAX_DOWNLOAD_ATTEMPTS = 6;

    /// A merged object covers at most this part of the retention.
    private static final int OBJECTS_PER_RETENTION = 10;

    private final WriteContext context;
    private final StoreAccess access;
    private final Leadership leadership;
    private final ManifestSummary summary;
    private final LogConfig config;
    private final ManifestChange change;
    private final Backlog backlog;
    private final long nowMs;

    private @Nullable CompactedObject output;
    private long cleanedEnd;
    /// The end of the objects that have been looked at in the current pass.
    private long passedEnd;
    private long dirtyBytes;
    private long dirtySinceMs = ManifestSummary.NEVER;

    public StoreCompaction(WriteContext context, Leadership leadership, Partition partition, ManifestSummary summary) {
        this.context = context;
        this.access = context.access();
        this.leadership = leadership;
        this.summary = summary;
        this.config = partition.tiers().logConfig();
        this.change = new ManifestChange(context, leadership);
        this.nowMs = access.time().nowMs();
        this.backlog = new Backlog(rules(partition), summary.compaction().end(), limitOffset(partition), nowMs);
    }

    /// Whether it is worth reading the manifest to find out.
    public static boolean mayBeDue(StoreAccess access, Partition partition, ManifestSummary summary) {
        if (!isCompacted(partition) || !partition.takesRecords()) return false;
        var config = rules(partition);
        var progress = summary.compaction();
        long nowMs = access.time().nowMs();
        boolean isOverdue =
                progress.dirtySinceMs() != ManifestSummary.NEVER && nowMs - progress.dirtySinceMs() > config.maxLagMs();
        boolean isDirty = limitOffset(partition) > progress.end()
                && (isOverdue || Backlog.isDirtyEnough(config, progress.dirtyBytes(), summary.bytes()));
        return (isDirty || progress.purgeMs() <= nowMs) && serverValues(access).get(ServerSettings.CLEANER);
    }

    /// Whether more can be compacted after the next backup.
    public static boolean awaitsBackup(Partition partition) {
        if (!isCompacted(partition)) return false;
        var active = partition.tiers().local().segmentAt(partition.logEndOffset());
        return partition.tiers().compactionLimit() < active.offsets().first();
    }

    /// The time until tombstones expire or records are overdue, if nothing is appended.
    public static long dueInMs(Replica replica, ManifestSummary summary, long nowMs) {
        if (!isCompacted(replica)) return LogSummary.NEVER;
        var progress = summary.compaction();
        long purgeInMs = progress.purgeMs() - nowMs;
        if (progress.dirtySinceMs() == ManifestSummary.NEVER) return purgeInMs;
        return Math.min(
                purgeInMs,
                replica.tiers().logConfig().compaction().maxLagMs() - Math.max(0, nowMs - progress.dirtySinceMs()));
    }

    private static CompactionConfig rules(Partition partition) {
        var config = partition.tiers().logConfig().compaction();
        return partition.tiers().local().isIdle() ? config.whenIdle() : config;
    }

    private static boolean isCompacted(Replica partition) {
        var tiers = partition.tiers();
        return tiers.logConfig().compaction().isEnabled() && tiers.isCopying();
    }

    private static long limitOffset(Partition partition) {
        var active = partition.tiers().local().segmentAt(partition.logEndOffset());
        return Math.min(active.offsets().first(), partition.tiers().compactionLimit());
    }

    private static ConfigValues serverValues(StoreAccess access) {
        return access.context().serverValues().apply(access.image());
    }

    /// Writes the compacted objects.
    ///
    /// @return false if no compaction is due
    public Task<Boolean> rewrite() {
        return context.manifests()
                .load(leadership.id(), summary.manifest())
                .then(manifest -> {
                    var measured = forEachObject(manifest.pages(), () -> !backlog.isComplete(), object -> {
                        backlog.add(object);
                        return Task.done();
                    });
                    return measured.then(
                            _ -> backlog.isDue() ? rewrite(manifest).map(_ -> true) : Task.of(false));
                })
                .andFinally(this::closeOutput);
    }

    private Task<?> rewrite(Manifest manifest) {
        var values = serverValues(access);
        var codecs = access.context().codecs();
        long firstDirty = summary.compaction().end();
        var memory = access.context().metrics().memory().newReservation(MemoryAccount.Purpose.OPTIONAL);
        // the other half of the memory for keys is left to the compactions of local logs
        var created = access.onFileThread(() -> Result.of(new BatchCleaner(
                config,
                firstDirty,
                OffsetMap.within(
                        memory,
                        values.get(ServerSettings.CLEANER_KEY_MAP_BYTES) / 2,
                        values.get(ServerSettings.CLEANER_LOAD_FACTOR),
                        Math.max(0, backlog.endOffset() - firstDirty)),
                codecs.reader(),
                codecs.filter())));
        return created.then(cleaner -> collectKeys(manifest, cleaner).then(_ -> clean(manifest, cleaner)))
                .andFinally(memory::close);
    }

    private Task<?> collectKeys(Manifest manifest, BatchCleaner cleaner) {
        long firstDirty = cleaner.cleanedEnd();
        BooleanSupplier isOpen = () -> !cleaner.isFull() && cleaner.cleanedEnd() < backlog.endOffset();
        return forEachObject(manifest.pagesFrom(firstDirty), isOpen, object -> {
            var dirty = object.locations().stream()
                    .filter(location -> location.chunk().endOffset() > firstDirty)
                    .toList();
            return Task.forEach(
                            dirty,
                            () -> !cleaner.isFull(),
                            location -> download(location, 1, content -> {
                                var isAborted = content.isAborted();
                                for (var batch : content.batches()) cleaner.collectKeys(batch, isAborted.test(batch));
                                return true;
                            }))
                    .onSuccess(_ -> cleaner.skipTo(object.offsets().end()));
        });
    }

    private Task<?> clean(Manifest manifest, BatchCleaner cleaner) {
        cleanedEnd = cleaner.cleanedEnd();
        passedEnd = summary.offsets().first();
        var cleaned = forEachObject(manifest.pages(), () -> passedEnd < cleanedEnd, object -> {
            passedEnd = object.offsets().end();
            if (passedEnd > cleanedEnd) addDirty(object);
            if (object.isLost()) return finishOutput().then(_ -> change.append(object));
            return (fitsOutput(object) ? Task.done() : finishOutput()).then(_ -> clean(object, cleaner));
        });
        return cleaned.then(_ -> finishOutput());
    }

    /// An object expires as a whole, with its newest record. So without limits, each merge would renew old records.
    private boolean fitsOutput(RemoteObject object) {
        if (output == null || output.recordBytes() == 0) return true;
        long bytes = output.recordBytes() + object.recordBytes();
        long spanMs = object.times().lastAppendMs() - output.firstAppendMs();
        boolean delaysExpiry = (config.retentionMs() >= 0 && spanMs > config.retentionMs() / OBJECTS_PER_RETENTION)
                || (config.retentionBytes() >= 0 && bytes > config.retentionBytes() / OBJECTS_PER_RETENTION);
        return bytes <= access.config().sizes().objectBytes() && !(config.deletesOldSegments() && delaysExpiry);
    }

    private Task<?> clean(RemoteObject object, BatchCleaner cleaner) {
        var open = compacting();
        if (open.isEmpty()) return ManifestChange.interrupted();
        if (output == null) output = new CompactedObject(access, open.get(), cleaner, nowMs);
        var target = output;
        target.addSource(object);
        var locations = object.locations();
        boolean isLastObject = passedEnd >= cleanedEnd;
        return Task.forEach(locations, location -> {
            boolean isLast = isLastObject && location.equals(locations.getLast());
            return download(location, 1, content -> target.add(content, isLast));
        });
    }

    private Task<?> finishOutput() {
        if (output == null) return Task.done();
        return output.finish(change).andFinally(this::closeOutput);
    }

    private void closeOutput() {
        if (output != null) output.close();
        output = null;
    }

    /// A compaction may take hours, so it does not end with the first request that fails.
    private Task<?> download(ChunkLocation location, int attempt, Downloads.Use<Boolean> use) {
        if (compacting().isEmpty()) return ManifestChange.interrupted();
        var isUsed = new AtomicBoolean();
        return context.downloads()
                .download(leadership.id(), location, content -> {
                    isUsed.set(true);
                    return use.apply(content);
                })
                .handle(result -> isUsed.get() || attempt == MAX_DOWNLOAD_ATTEMPTS
                        ? Task.completed(result)
                        : access.after(access.backoffNs(attempt)).then(_ -> download(location, attempt + 1, use)));
    }

    /// Commits the compacted objects, followed by the other objects of the current manifest.
    public Task<?> commit() {
        var before = leadership.remote();
        var current = before.objects();
        if (current == null) return ManifestChange.interrupted();
        var listed = context.manifests()
                .load(leadership.id(), current.manifest())
                .then(manifest -> {
                    change.addEpochs(manifest.epochs());
                    manifest.pages().forEach(change::drop);
                    return forEachObject(manifest.pagesFrom(passedEnd), () -> true, object -> {
                        if (object.offsets().first() < passedEnd) return Task.done();
                        addDirty(object);
                        return change.append(object);
                    });
                });
        var committed = listed.then(_ -> {
            var progress = new ManifestSummary.Compaction(cleanedEnd, dirtyBytes, dirtySinceMs, ManifestSummary.NEVER);
            return change.commit(
                    before, new ManifestChange.Outcome(0, current.lastEpoch(), progress), this::compacting);
        });
        return committed.onSuccess(_ -> compacting()
                .ifPresent(partition -> LOG.info(
                        "compacted {} in the object store up to offset {}: {} bytes of {} remain",
                        partition,
                        cleanedEnd,
                        leadership.remote().bytes(),
                        current.bytes())));
    }

    private void addDirty(RemoteObject object) {
        dirtyBytes += object.recordBytes();
        dirtySinceMs = Math.min(dirtySinceMs, object.times().firstAppendMs());
    }

    /// The compaction has ended, with or without a commit.
    public void close() {
        change.close();
    }

    private Optional<Partition> compacting() {
        return leadership.partition().filter(StoreCompaction::isCompacted);
    }

    private Task<?> forEachObject(List<Page> pages, BooleanSupplier condition, Function<RemoteObject, Task<?>> step) {
        return context.manifests().forEachObject(leadership.id(), pages, condition, step);
    }
}
