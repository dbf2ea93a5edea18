package io.millrace.replica.maintenance;

import io.millrace.log.LogCleaner;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.log.compaction.CompactionBacklog;
import io.millrace.log.directory.LogDirectory;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Compacts the partitions in one log directory of this node, one at a time. Of those that are due, the one with
/// the largest share of uncompacted bytes is next. When none is due, the scheduler waits for
/// `log.cleaner.backoff.ms`. Runs on the loop of the first shard, and passes tasks to the others.
public final class CompactionScheduler {

    /// A partition that has something to compact.
    ///
    /// @param shard the owner of the partition
    private record Candidate(Shard shard, PartitionId id, CompactionBacklog backlog) {}

    private final Shards shards;
    private final Shard firstShard;
    private final ShardContext context;
    private final LogDirectory directory;

    public CompactionScheduler(Shards shards, ShardContext context, LogDirectory directory) {
        this.shards = shards;
        this.firstShard = shards.all().getFirst();
        this.context = context;
        this.directory = directory;
    }

    /// Starts the scheduler, which runs as long as the event loops. Called once, from any thread.
    public void start() {
        Shards.execute(firstShard, this::scheduleNext);
    }

    private void scheduleNext() {
        firstShard.loop().schedule(TimeUnit.MILLISECONDS.toNanos(config().backoffMs()), () -> compactNext(Set.of()));
    }

    private CleanerConfig config() {
        return CleanerConfig.from(context.serverValues().apply(firstShard.image()));
    }

    /// Compacts the next partition, unless compaction is switched off.
    ///
    /// @param tried partitions that could not be compacted since the last wait
    private void compactNext(Set<PartitionId> tried) {
        if (!config().isOn()) {
            scheduleNext();
            return;
        }
        Promise.allOf(shards.all(), shard -> dirtiest(shard, tried)).thenAccept(found -> compactDirtiest(found, tried));
    }

    private Promise<Optional<Candidate>> dirtiest(Shard shard, Set<PartitionId> tried) {
        return shards.call(shard, firstShard, target -> Promise.completed(dirtiestOf(target, tried)), Optional::empty);
    }

    /// The partition of a shard with the largest share to compact, if any; on that shard's loop.
    private Optional<Candidate> dirtiestOf(Shard shard, Set<PartitionId> tried) {
        return shard.partitions().stream()
                .filter(partition -> !tried.contains(partition.id()))
                .filter(partition -> partition.maintenance().isIn(directory))
                .map(partition -> new Candidate(
                        shard, partition.id(), partition.maintenance().compactionBacklog(directory.cleaner())))
                .filter(candidate -> candidate.backlog().dirtyBytes() > 0
                        || candidate.backlog().isDue())
                .reduce(CompactionScheduler::dirtier);
    }

    /// Compacts the dirtiest partition of all shards, if it is due.
    ///
    /// @param found the dirtiest partition of each shard
    private void compactDirtiest(List<Optional<Candidate>> found, Set<PartitionId> tried) {
        var dirtiest = found.stream().flatMap(Optional::stream).reduce(CompactionScheduler::dirtier);
        if (tried.isEmpty()) {
            double dirtyRatio =
                    dirtiest.map(candidate -> candidate.backlog().ratio()).orElse(0.0);
            directory.cleaner().setMaxDirtyRatio(dirtyRatio);
        }
        if (dirtiest.isEmpty() || !dirtiest.get().backlog().isDue()) {
            scheduleNext();
            return;
        }
        var chosen = dirtiest.get();
        var limits = config().limits().dividedBy(context.logDirectories().all().size());
        var compacted = shards.call(
                chosen.shard(), firstShard, target -> compact(target, chosen.id(), limits), () -> Outcome.LOG_CHANGED);
        compacted.thenAccept(outcome -> onCompacted(chosen.id(), outcome, tried));
    }

    private Promise<Outcome> compact(Shard shard, PartitionId id, LogCleaner.Limits limits) {
        var partition = shard.partitionIfOpen(id.topicId(), id.index());
        if (partition == null || !partition.maintenance().isIn(directory))
            return Promise.completed(Outcome.LOG_CHANGED);
        return partition.maintenance().compact(directory.cleaner(), limits, context.codecs(), shard.loop());
    }

    private void onCompacted(PartitionId id, Outcome outcome, Set<PartitionId> tried) {
        if (outcome == Outcome.CLEANED) {
            compactNext(tried);
            return;
        }
        var nowTried = new HashSet<>(tried);
        nowTried.add(id);
        compactNext(nowTried);
    }

    /// Partitions that are due come first, then those with the larger share to compact.
    private static Candidate dirtier(Candidate first, Candidate second) {
        if (first.backlog().isDue() != second.backlog().isDue())
            return first.backlog().isDue() ? first : second;
        return first.backlog().ratio() >= second.backlog().ratio() ? first : second;
    }
}
