package io.millrace.queue.retention;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.Queues;
import io.millrace.model.retention.GroupPosition;
import io.millrace.queue.delivery.PartitionDeliveries;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tells the partitions of one event loop how far their queues are, so that retention and compaction can go on up
/// to the first unfinished job. Belongs to that loop.
///
/// A queue that stands before the records that retention wants to delete is asked to move on. It passes the
/// offsets that have no job for it, and makes dead letters of the jobs that exceed a retention which the topic
/// sets itself. So a job is deleted only after the stored state of each queue says that it is finished.
public final class JobRetention {

    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    /// A partition, with the queues that it had when the round began.
    private record Asked(Partition partition, List<Queues.Reader> queues) {

        SharePartition key(Queues.Reader queue) {
            return new SharePartition(
                    queue.group(), queue.topicId(), partition.id().index());
        }
    }

    private final Shard shard;
    private final ShareStateStore states;
    private final PartitionDeliveries deliveries;
    private boolean isActive;

    /// @param deliveries those of `shard`
    public JobRetention(Shard shard, ShareStateStore states, PartitionDeliveries deliveries) {
        this.shard = shard;
        this.states = states;
        this.deliveries = deliveries;
    }

    /// Called after the shard has applied a new metadata image. The rounds end while no queue reads a topic.
    public void onMetadataUpdate() {
        if (isActive) return;
        isActive = true;
        scheduleRound();
    }

    private void scheduleRound() {
        shard.loop().schedule(INTERVAL_NS, this::startRound);
    }

    private void startRound() {
        isActive = shard.image().queues().hasReaders();
        if (!isActive) return;
        var all = new ArrayList<Asked>();
        var keys = new LinkedHashSet<SharePartition>();
        for (var partition : shard.partitions()) {
            var jobs = partition.deletions().jobs();
            // during a restore, the progress of a queue may not be back yet
            if (!jobs.needsPositions() || shard.image().remoteLogs().isRestoring()) {
                jobs.forgetPositions();
                continue;
            }
            var asked = new Asked(partition, jobs.queues());
            all.add(asked);
            for (var queue : asked.queues()) keys.addAll(List.of(asked.key(queue), firstPartition(queue)));
        }
        if (all.isEmpty()) {
            scheduleRound();
            return;
        }
        states.summaries(shard, keys).thenAccept(results -> {
            scheduleRound();
            for (var asked : all) report(asked, results);
        });
    }

    private static SharePartition firstPartition(Queues.Reader queue) {
        return new SharePartition(queue.group(), queue.topicId(), 0);
    }

    private void report(Asked asked, Map<SharePartition, SummaryResult> results) {
        var partition = asked.partition();
        if (partition.isOffline()) return;
        var jobs = partition.deletions().jobs();
        asked.queues().stream()
                .map(queue -> new GroupPosition(queue.group(), startOffset(results.get(asked.key(queue)))))
                .reduce(GroupPosition::slowerOf)
                .ifPresent(slowest -> jobs.onPositions(asked.queues(), slowest));
        // the progress in a copy comes from the other cluster
        if (!partition.isLeader()
                || !jobs.queues().equals(asked.queues())
                || shard.image().isCopy(partition.topicId())
                || shard.image().remoteLogs().undo().isLocked(partition.topicId())) return;
        long expiredEnd = jobs.expiredEnd();
        long overdueEnd = Math.max(expiredEnd, jobs.removableEnd());
        for (var queue : asked.queues()) {
            var key = asked.key(queue);
            // a queue lacks a state in a new partition until a worker comes; a deleted group must not get one
            if (results.get(key) instanceof SummaryResult.Found stored
                    && Math.max(stored.startOffset(), partition.logStartOffset()) < overdueEnd
                    && Math.max(stored.startOffset(), startOffset(results.get(firstPartition(queue)))) >= 0)
                deliveries.passOverdue(key, partition, stored, overdueEnd, expiredEnd);
        }
    }

    /// A queue whose state is missing or cannot be read has finished nothing.
    private static long startOffset(@Nullable SummaryResult result) {
        return result instanceof SummaryResult.Found found ? found.startOffset() : GroupPosition.NOTHING_CONSUMED;
    }
}
