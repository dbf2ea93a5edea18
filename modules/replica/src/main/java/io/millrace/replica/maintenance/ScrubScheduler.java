package io.millrace.replica.maintenance;

import io.millrace.log.directory.LogDirectory;
import io.millrace.log.scrub.LogScrubber;
import io.millrace.log.scrub.LogScrubber.Outcome;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Verifies the logs in one log directory of this node with its [LogScrubber], one partition at a time, pass after
/// pass. Checks every few seconds what is due: the rest of a pass, partitions that were opened in the meantime, or
/// all of them when the next pass begins. Runs on the loop of the first shard, and passes tasks to the others.
public final class ScrubScheduler {

    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    /// A partition that has something to verify.
    ///
    /// @param shard the owner of the partition
    private record Due(Shard shard, PartitionId id) {}

    private final Shards shards;
    private final Shard firstShard;
    private final ShardContext context;
    private final LogDirectory directory;
    private final LogScrubber scrubber;

    /// Whether partitions are being verified.
    private boolean isRunning;

    /// Whether dormant logs may have something to verify in this pass.
    private boolean areDormantLogsDue = true;

    /// At the first check, the shards may not know their partitions yet.
    private boolean hasChecked;

    public ScrubScheduler(Shards shards, ShardContext context, LogDirectory directory) {
        this.shards = shards;
        this.firstShard = shards.all().getFirst();
        this.context = context;
        this.directory = directory;
        this.scrubber = directory.scrubber();
    }

    /// Starts the scheduler, which runs as long as the event loops. Called once, from any thread.
    public void start() {
        Shards.execute(firstShard, this::check);
    }

    /// Also runs while a partition is being verified: the rate limit may have changed, or verification may have
    /// been switched off.
    private void check() {
        firstShard.loop().schedule(CHECK_INTERVAL_NS, this::check);
        var config = config();
        scrubber.setMaxBytesPerSecond(config.bytesPerSecond());
        if (isRunning || !config.isOn()) return;
        isRunning = true;
        boolean areAllLoaded = hasChecked && shards.all().stream().allMatch(shard -> shard.unopenedCount() == 0);
        hasChecked = true;
        Promise.allOf(shards.all(), shard -> due(shard, areDormantLogsDue))
                .thenAccept(found -> verifyAll(found, areAllLoaded));
    }

    private ScrubberConfig config() {
        return ScrubberConfig.from(context.serverValues().apply(firstShard.image()));
    }

    private Promise<List<Due>> due(Shard shard, boolean includesDormant) {
        return shards.call(
                shard,
                firstShard,
                target -> {
                    var due = new ArrayList<Due>();
                    return target.scanReplicas(includesDormant, replica -> {
                                if (isDue(replica)) due.add(new Due(target, replica.id()));
                            })
                            .map(_ -> due);
                },
                List::of);
    }

    private boolean isDue(Replica replica) {
        return switch (replica) {
            case Partition partition ->
                partition.maintenance().isIn(directory)
                        && partition.maintenance().needsVerification(scrubber);
            case DormantReplica dormant -> dormant.needsVerificationIn(directory);
        };
    }

    /// @param found the due partitions of each shard; if there are none, the next pass begins
    private void verifyAll(List<List<Due>> found, boolean areAllLoaded) {
        var due = new ArrayDeque<Due>();
        found.forEach(due::addAll);
        areDormantLogsDue = !due.isEmpty() || scrubber.beginPass(config().intervalMs()) || !areAllLoaded;
        verifyNext(due);
    }

    private void verifyNext(ArrayDeque<Due> remaining) {
        var next = remaining.poll();
        if (next == null || !config().isOn()) {
            scrubber.logPassSummary();
            isRunning = false;
            return;
        }
        shards.call(next.shard(), firstShard, target -> verify(target, next.id()), () -> Outcome.RETRY_LATER)
                .thenAccept(_ -> Shards.execute(firstShard, () -> verifyNext(remaining)));
    }

    private Promise<Outcome> verify(Shard shard, PartitionId id) {
        return shard.replica(id.topicId(), id.index()) instanceof DormantReplica
                ? shard.find(id.topicId(), id.index()).flatMap(_ -> verifyIfOpen(shard, id))
                : verifyIfOpen(shard, id);
    }

    private Promise<Outcome> verifyIfOpen(Shard shard, PartitionId id) {
        var partition = shard.partitionIfOpen(id.topicId(), id.index());
        return partition == null || !partition.maintenance().isIn(directory)
                ? Promise.completed(Outcome.RETRY_LATER)
                : partition.maintenance().verify(scrubber, shard.loop());
    }
}
