package io.millrace.tiering.lead;

import io.millrace.log.config.LogConfig;
import io.millrace.logdir.LogSummary;
import io.millrace.metadata.image.ManifestSummary;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.model.Task;
import io.millrace.replica.Partition;
import io.millrace.replica.UnfinishedJobs;
import io.millrace.replica.UnfinishedJobs.ChosenRetention;
import io.millrace.tiering.format.Page;
import io.millrace.tiering.write.Leadership;
import io.millrace.tiering.write.ManifestChange;
import io.millrace.tiering.write.WriteContext;
import java.util.List;

/// Applies `retention.ms` and `retention.bytes` to the objects of a partition, and drops the objects before its
/// start offset. The start offset advances in the same commit, so it never names a deleted object. An object
/// with an unfinished job stays.
final class Expiry {

    /// The rest is left to the next run, so that the list of garbage stays short.
    private static final int MAX_DROPPED_PAGES = 16;

    private final WriteContext context;
    private final Leadership leadership;
    private final ManifestChange change;
    private final RemoteLog before;
    private final ManifestSummary summary;
    private final LogConfig config;
    private final long nowMs;
    private final long firstKeptOffset;
    private final UnfinishedJobs jobs;
    private final long firstJobOffset;
    private final ChosenRetention chosen;

    /// The size of the partition in both tiers from the next object on, where no record counts twice.
    private long remainingBytes;
    private long droppedEnd;
    private int pageCount;
    private boolean hasKeptObject;

    Expiry(WriteContext context, Leadership leadership, Partition partition, ManifestSummary summary) {
        this.context = context;
        this.leadership = leadership;
        this.change = new ManifestChange(context, leadership);
        this.before = leadership.remote();
        this.summary = summary;
        this.firstKeptOffset = partition.deletions().input().firstKeptOffset();
        this.jobs = partition.deletions().jobs();
        this.firstJobOffset = jobs.limit();
        this.chosen = jobs.chosenRetention();
        this.config = partition.tiers().logConfig();
        this.nowMs = context.access().time().nowMs();
        this.remainingBytes = totalBytes(partition, summary);
    }

    /// Whether the first object is to be dropped. Needs no manifest.
    static boolean isDue(Partition partition, ManifestSummary summary, long nowMs) {
        return summary.oldest().endOffset() <= partition.deletions().input().firstKeptOffset()
                || (summary.oldest().endOffset() <= partition.deletions().jobs().limit()
                        && hasExpired(
                                summary.oldest(),
                                partition.tiers().logConfig(),
                                totalBytes(partition, summary),
                                nowMs));
    }

    /// Lets the unfinished jobs in the first object become dead letters, if their time has come. The run that then
    /// drops this object does the same for the next objects.
    static void reportExpiredJobs(Partition partition, ManifestSummary summary, long nowMs) {
        var jobs = partition.deletions().jobs();
        if (jobs.queues().isEmpty()) return;
        boolean isOverdue =
                hasExpired(summary.oldest(), partition.tiers().logConfig(), totalBytes(partition, summary), nowMs);
        jobs.onFirstObjectOverdue(isOverdue ? summary.oldest().endOffset() : 0);
        var chosen = jobs.chosenRetention();
        if (exceeds(summary.oldest(), chosen.ms(), chosen.bytes(), totalBytes(partition, summary), nowMs))
            jobs.onObjectsExpired(chosen, summary.oldest().endOffset());
    }

    /// The time until the first object expires, if nothing is appended.
    static long dueInMs(LogConfig config, ManifestSummary summary, long nowMs) {
        if (hasExpired(summary.oldest(), config, summary.bytes(), nowMs)) return 0;
        return config.deletesOldSegments() && config.retentionMs() >= 0
                ? config.retentionMs() - Math.max(0, nowMs - summary.oldest().appendedMs())
                : LogSummary.NEVER;
    }

    /// A segment that is uploaded in part counts with that part only. The size of its rest is not known, and an
    /// estimate could delete too much.
    private static long totalBytes(Partition partition, ManifestSummary summary) {
        var local = partition.tiers().local();
        long end = summary.offsets().end();
        var segment = local.segmentAt(end).offsets();
        return summary.bytes() + local.bytesFrom(segment.first() >= end ? end : segment.end());
    }

    private static boolean hasExpired(ManifestSummary.Oldest object, LogConfig config, long totalBytes, long nowMs) {
        return config.deletesOldSegments()
                && exceeds(object, config.retentionMs(), config.retentionBytes(), totalBytes, nowMs);
    }

    private static boolean exceeds(
            ManifestSummary.Oldest object, long retentionMs, long retentionBytes, long totalBytes, long nowMs) {
        return (retentionMs >= 0 && nowMs - object.appendedMs() > retentionMs)
                || (retentionBytes >= 0 && totalBytes - object.bytes() >= retentionBytes);
    }

    /// Commits nothing if the settings have changed meanwhile, or if a queue needs the dropped records now.
    Task<?> run() {
        var listed = context.manifests()
                .load(leadership.id(), summary.manifest())
                .then(manifest -> {
                    change.addEpochs(manifest.epochs());
                    var pages = manifest.pages();
                    return Task.forEach(pages, () -> !hasKeptObject, this::trim)
                            .then(_ -> change.keep(pages.subList(pageCount, pages.size())));
                });
        return listed.then(_ -> change.commit(
                        before,
                        new ManifestChange.Outcome(droppedEnd, summary.lastEpoch(), summary.compaction()),
                        () -> leadership
                                .partition()
                                .filter(partition ->
                                        partition.tiers().logConfig().equals(config)
                                                && droppedEnd
                                                        <= Math.max(
                                                                firstKeptOffset,
                                                                partition
                                                                        .deletions()
                                                                        .jobs()
                                                                        .limit()))))
                .andFinally(change::close);
    }

    private Task<?> trim(Page page) {
        pageCount++;
        change.drop(page);
        return context.manifests().forEachObject(leadership.id(), List.of(page), () -> true, object -> {
            var oldest = new ManifestSummary.Oldest(
                    object.offsets().end(), object.recordBytes(), object.times().lastAppendMs());
            boolean mayGo = oldest.endOffset() <= firstKeptOffset
                    || (oldest.endOffset() <= firstJobOffset && hasExpired(oldest, config, remainingBytes, nowMs));
            if (exceeds(oldest, chosen.ms(), chosen.bytes(), remainingBytes, nowMs))
                jobs.onObjectsExpired(chosen, oldest.endOffset());
            remainingBytes -= oldest.bytes();
            hasKeptObject |= !mayGo || pageCount > MAX_DROPPED_PAGES;
            if (hasKeptObject) return change.append(object);
            change.drop(object);
            droppedEnd = oldest.endOffset();
            return Task.done();
        });
    }
}
