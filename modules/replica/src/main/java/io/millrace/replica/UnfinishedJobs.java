package io.millrace.replica;

import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.Queues;
import io.millrace.model.retention.GroupPosition;
import io.millrace.model.retention.HeldRecords;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Keeps retention and compaction away from the jobs that the queues of a partition have not finished. Belongs to
/// the partition's loop.
///
/// Invariant: the [#limit] is never after an unfinished job of a queue in the image of this loop. So it is 0 until
/// the positions of exactly these queues are reported.
public final class UnfinishedJobs {

    /// The limits of retention that are set on the topic itself, each -1 if it is not.
    public record ChosenRetention(long ms, long bytes) {}

    private record Report(List<Queues.Reader> queues, GroupPosition slowest) {}

    /// The objects before `end` exceed `retention`.
    private record ExpiredObjects(ChosenRetention retention, long end) {}

    private final Partition partition;
    private final ShardReplication replication;
    private @Nullable Report report;
    private @Nullable ExpiredObjects expiredObjects;

    /// The end of the first object in the store if that exceeds the retention in effect; else 0.
    private long overdueObjectEnd;

    UnfinishedJobs(Partition partition, ShardReplication replication) {
        this.partition = partition;
        this.replication = replication;
    }

    /// No record from this offset on may be deleted by retention or compaction.
    public long limit() {
        var queues = queues();
        if (queues.isEmpty()) return Long.MAX_VALUE;
        return report != null && report.queues().equals(queues)
                ? Math.max(0, report.slowest().offset())
                : 0;
    }

    /// The same for `retention.consumers`, which already waits for the queues that it names.
    long limitOfConsumers() {
        return hasUnnamedQueue() ? limit() : Long.MAX_VALUE;
    }

    private boolean hasUnnamedQueue() {
        var policy = replication.image().ownPolicy(partition.topic());
        return !policy.consumers().isEmpty() && queues().stream().anyMatch(queue -> !policy.waitsFor(queue.group()));
    }

    /// The queues that read the topic or its views.
    public List<Queues.Reader> queues() {
        return replication.image().queues().readersOf(partition.topicId());
    }

    /// Whether the [#limit] keeps this replica from anything. Each replica compacts its own log, but only a leader
    /// applies retention.
    public boolean needsPositions() {
        if (partition.isOffline() || queues().isEmpty()) return false;
        var log = partition.config().log();
        boolean hasRetention = log.deletesOldSegments() && (log.retentionMs() >= 0 || log.retentionBytes() >= 0);
        return partition.config().isCompacted() || (partition.isLeader() && (hasRetention || hasUnnamedQueue()));
    }

    /// @param slowest the first unfinished offset of the slowest of these queues
    public void onPositions(List<Queues.Reader> queues, GroupPosition slowest) {
        report = new Report(queues, slowest);
    }

    /// Forgets the positions, because they are not kept up to date any more: a queue may be reset.
    public void forgetPositions() {
        report = null;
    }

    /// What the topic's owner has chosen. It makes dead letters of unfinished jobs, whereas a default waits for
    /// them.
    public ChosenRetention chosenRetention() {
        var own = replication.image().config(ConfigResource.topic(partition.topic()));
        var log = partition.config().log();
        boolean deletes = log.deletesOldSegments();
        return new ChosenRetention(
                deletes && own.containsKey(TopicSettings.RETENTION.name()) ? log.retentionMs() : -1,
                deletes && own.containsKey(TopicSettings.RETENTION_BYTES.name()) ? log.retentionBytes() : -1);
    }

    /// The records before this offset exceed the [#chosenRetention].
    public long expiredEnd() {
        var chosen = chosenRetention();
        long inStore = expiredObjects != null && expiredObjects.retention().equals(chosen) ? expiredObjects.end() : 0;
        return Math.max(inStore, localEnd(chosen.ms(), chosen.bytes()));
    }

    /// The objects in the store before `end` exceed this retention.
    public void onObjectsExpired(ChosenRetention retention, long end) {
        if (expiredObjects == null || !expiredObjects.retention().equals(retention) || expiredObjects.end() < end)
            expiredObjects = new ExpiredObjects(retention, end);
    }

    /// The first object in the store ends at `end` and exceeds the retention in effect; 0 if it does not.
    public void onFirstObjectOverdue(long end) {
        overdueObjectEnd = end;
    }

    /// Without queues, retention would delete the records before this offset, and perhaps further objects.
    public long overdueEnd() {
        var log = partition.config().log();
        if (!log.deletesOldSegments()) return 0;
        return Math.max(overdueObjectEnd, localEnd(log.retentionMs(), log.retentionBytes()));
    }

    /// Without queues, retention or compaction might remove records before this offset. The ages of objects are
    /// not known here, so all records count that are only in the store.
    public long removableEnd() {
        long inStore = partition.config().log().deletesOldSegments()
                ? partition.tiers().localStartOffset()
                : 0;
        return Math.max(inStore, wantedEnd());
    }

    private long wantedEnd() {
        if (!partition.config().isCompacted()) return overdueEnd();
        var active = partition.tiers().local().segmentAt(partition.highWatermark());
        return Math.max(overdueEnd(), active.offsets().first());
    }

    /// The end of the local segments that exceed these limits; 0 if there are none.
    private long localEnd(long retentionMs, long retentionBytes) {
        long end =
                partition.tiers().local().firstRetainedOffset(retentionMs, retentionBytes, partition.highWatermark());
        return end > partition.log().startOffset() ? end : 0;
    }

    /// The records that the slowest queue keeps, if retention or compaction waits for some of them.
    Optional<HeldRecords> held() {
        if (report == null) return Optional.empty();
        long first = Math.max(limit(), partition.logStartOffset());
        return first < wantedEnd()
                ? Optional.of(new HeldRecords(report.slowest().group(), partition.highWatermark() - first))
                : Optional.empty();
    }
}
