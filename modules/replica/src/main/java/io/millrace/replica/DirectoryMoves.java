package io.millrace.replica;

import io.millrace.config.ServerSettings;
import io.millrace.disk.TransientDiskException;
import io.millrace.log.Log;
import io.millrace.log.config.LogConfig;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.LogRequest;
import io.millrace.log.read.ColdLookup;
import io.millrace.logdir.PartitionName;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.ByteRateLimiter;
import io.millrace.model.PartitionId;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Moves partitions to other log directories of this node while they are in use (KIP-113). Belongs to the shard's
/// loop.
///
/// A copy of the log catches up in the new directory. Then the partition is closed for a moment, in which the
/// copy gets the last records and becomes the log. The log directories record each step, so a move continues
/// after a crash, and there is never a doubt about which of the two logs is valid.
public final class DirectoryMoves {

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /// While the partition is closed, for example truncated.
    private static final long SHORT_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryMoves.class);

    /// What moves need from their shard.
    interface Partitions {

        /// The partition, or null if it is not open now.
        @Nullable
        Partition find(PartitionId id);

        /// Closes an open partition to its clients, but not its log.
        ///
        /// @return opens the partition again, or deletes it if its topic was deleted in the meantime; to be
        /// called when its log is closed
        Runnable close(Partition partition);
    }

    /// A partition that is being moved.
    private static final class Move {
        final PartitionId id;
        final String topic;
        final LogDirectory target;

        /// Null until it is open.
        @Nullable
        Log copy;

        PurgeCheck purgeCheck = new PurgeCheck();

        /// Whether the copy was synced after it had caught up, so that the rest takes little time.
        boolean isFlushed;

        /// Whether a file thread is opening or changing the copy. It is not deleted before that ends.
        boolean isOnFileThread;

        boolean isCancelled;

        Move(PartitionId id, String topic, LogDirectory target) {
            this.id = id;
            this.topic = topic;
            this.target = target;
        }
    }

    private final Loop loop;
    private final ShardContext context;
    private final Partitions partitions;
    private final Supplier<ClusterImage> image;
    private final ByteRateLimiter rateLimiter = new ByteRateLimiter();
    private final Map<PartitionId, Move> moves = new LinkedHashMap<>();

    /// @param image supplies the current metadata image
    DirectoryMoves(Loop loop, ShardContext context, Partitions partitions, Supplier<ClusterImage> image) {
        this.loop = loop;
        this.context = context;
        this.partitions = partitions;
        this.image = image;
    }

    /// The copy of a partition that is being moved.
    ///
    /// @param offsetLag how many offsets it lacks
    public record FutureReplica(Partition partition, Path logDir, long sizeBytes, long offsetLag) {}

    /// The copies of all partitions that are being moved.
    List<FutureReplica> futureReplicas() {
        var copies = new ArrayList<FutureReplica>();
        for (var move : moves.values()) {
            var partition = partitions.find(move.id);
            if (partition == null || move.copy == null) continue;
            long lag = new LogCopy(partition.log(), move.copy).lag();
            copies.add(new FutureReplica(partition, move.target.dir(), move.copy.sizeBytes(), lag));
        }
        return copies;
    }

    /// Moves a partition to `target`, and cancels a move to another directory. If it is there already, that is
    /// all.
    void start(Partition partition, LogDirectory target) {
        var current = moves.get(partition.id());
        if (current != null && current.target == target) return;
        if (current != null) cancel(partition.id());
        if (partition.logDir().equals(target.dir())) return;
        LOG.info("moving partition {} from {} to {}", partition, partition.logDir(), target.dir());
        begin(partition, target);
    }

    boolean isMoving(PartitionId id) {
        return moves.containsKey(id);
    }

    /// A partition was opened: continues its move if a previous process had begun one.
    void onOpened(Partition partition) {
        if (moves.containsKey(partition.id())) return;
        var target = context.logDirectories().copies().moveTarget(partition.id());
        if (target != null) begin(partition, target);
    }

    private void begin(Partition partition, LogDirectory target) {
        var move = new Move(partition.id(), partition.topic(), target);
        moves.put(move.id, move);
        openCopy(move, partition.config().log());
    }

    private void openCopy(Move move, LogConfig config) {
        var name = new PartitionName(move.topic, move.id.index());
        var request = new LogRequest(name, move.id.topicId(), config, LogRequest.EarlierRecords.UNNEEDED, loop);
        move.isOnFileThread = true;
        context.logDirectories().copies().open(request, move.target, opened -> {
            move.isOnFileThread = false;
            switch (opened) {
                case LogOpenResult.Ready(var copy) -> {
                    move.copy = copy;
                    if (move.isCancelled) deleteCopy(move);
                    else copyNext(move);
                }
                case LogOpenResult.Failed(var cause) -> giveUp(move, cause);
            }
        });
    }

    /// Cancels the move of a partition, if there is one, and deletes the copy.
    void cancel(PartitionId id) {
        var move = moves.remove(id);
        if (move == null) return;
        move.isCancelled = true;
        if (move.isOnFileThread) context.logDirectories().copies().cancelMove(id); // the copy is deleted after that
        else deleteCopy(move);
    }

    private void deleteCopy(Move move) {
        var partition = partitions.find(move.id);
        if (partition != null) partition.maintenance().onMoveEnded();
        context.logDirectories().copies().delete(move.id, move.topic, move.target);
    }

    /// The new directory has failed: the partition stays where it is.
    private void giveUp(Move move, IOException cause) {
        if (move.isCancelled) return;
        LOG.warn(
                "partition {}-{} is not moved to {}: {}",
                move.topic,
                move.id.index(),
                move.target.dir(),
                cause.getMessage());
        moves.remove(move.id, move);
        move.isCancelled = true;
        deleteCopy(move);
    }

    private void retry(Move move, long delayNs) {
        loop.schedule(delayNs, () -> copyNext(move));
    }

    /// Copies the next records. Ends with a task that continues the move, unless that is cancelled.
    private void copyNext(Move move) {
        var copy = move.copy;
        if (move.isCancelled || copy == null) return;
        var partition = partitions.find(move.id);
        if (partition == null || partition.isOffline()) {
            retry(move, SHORT_RETRY_NS);
            return;
        }
        if (partition.hasCorruptRecords()) {
            retry(move, RETRY_NS); // until they are restored
            return;
        }
        var logs = new LogCopy(partition.log(), copy);
        try {
            if (!copy.isUsable()) throw copy.unusableCause();
            if (!copy.takesRecords()) {
                retry(move, RETRY_NS); // the rest of the disk is reserved
                return;
            }
            if (!align(move, logs, partition) || !checkPurges(move, copy, partition)) return;
            logs.advanceStart();
            if (!logs.hasAllWritten()) read(move, partition, logs);
            else if (!move.isFlushed) flush(move, copy);
            else if (logs.hasSameStart()) finish(move, partition, logs);
            else retry(move, SHORT_RETRY_NS);
        } catch (IOException e) {
            onFailure(move, partition, e);
        }
    }

    private void onFailure(Move move, Partition partition, IOException cause) {
        boolean hasSourceFailed = !partition.log().isUsable();
        if (hasSourceFailed) partition.goOffline(cause);
        boolean mayPass = cause instanceof TransientDiskException && move.copy != null && move.copy.isUsable();
        if (hasSourceFailed || mayPass) retry(move, RETRY_NS);
        else giveUp(move, cause);
    }

    /// Makes sure that the copy has nothing that the log does not have, which may have been truncated since the
    /// last step.
    ///
    /// @return whether that is so already; otherwise the copy is truncated, and the move continues after that
    private boolean align(Move move, LogCopy logs, Partition partition) {
        var copy = logs.copy();
        LogDirectory.BlockingOperation truncation;
        switch (logs.compare()) {
            case LogCopy.Difference.Behind _ -> {
                return true;
            }
            case LogCopy.Difference.Truncate(long end) -> truncation = log -> log.truncateTo(end);
            case LogCopy.Difference.Restart(long start) ->
                truncation = log ->
                        log.truncateFullyAndStartAt(start, partition.log().readProducerSnapshot(start));
        }
        truncate(move, copy, truncation);
        return false;
    }

    /// Makes sure that the copy misses no tombstone or marker that compaction has purged from the log.
    ///
    /// @return whether that is so already; otherwise the move continues when it is
    private boolean checkPurges(Move move, Log copy, Partition partition) {
        partition.maintenance().onCopying(context.nodeId(), copy.endOffset());
        var verdict = move.purgeCheck.check(copy, partition.log().purges().point());
        switch (verdict) {
            case APPEND -> {}
            case WAIT -> retry(move, SHORT_RETRY_NS);
            case START_ANEW -> truncate(move, copy, Log::startAnew);
        }
        return verdict == PurgeCheck.Verdict.APPEND;
    }

    private void truncate(Move move, Log copy, LogDirectory.BlockingOperation truncation) {
        move.purgeCheck = new PurgeCheck();
        runBlocking(move, copy, truncation, () -> copyNext(move));
    }

    private void runBlocking(Move move, Log log, LogDirectory.BlockingOperation operation, Runnable next) {
        move.isOnFileThread = true;
        context.logDirectories().runBlocking(log, operation, loop, result -> {
            move.isOnFileThread = false;
            if (move.isCancelled) deleteCopy(move);
            else if (result instanceof LogOpenResult.Failed(var cause)) giveUp(move, cause);
            else next.run();
        });
    }

    /// Syncs the copy while the partition is in use: closes it, which does that, and opens it again.
    private void flush(Move move, Log copy) {
        move.isFlushed = true;
        runBlocking(move, copy, Log::close, () -> openCopy(move, copy.config()));
    }

    private void read(Move move, Partition partition, LogCopy logs) throws IOException {
        switch (logs.copyNext()) {
            case LogCopy.Step.Copied(int bytes) -> {
                long rate = context.serverValues().apply(image.get()).get(ServerSettings.CATCH_UP_RATE);
                long delayNs = rateLimiter.delayNs(context.clock().monotonicNs(), bytes, rate);
                if (logs.hasAllWritten()) copyNext(move);
                else if (delayNs == 0) loop.execute(() -> copyNext(move));
                else retry(move, delayNs);
            }
            case LogCopy.Step.Cold(var lookup) -> lookUp(move, partition.log(), lookup);
            case LogCopy.Step.Nothing _ -> retry(move, SHORT_RETRY_NS);
        }
    }

    /// Loads the next records of the source on a file thread.
    private void lookUp(Move move, Log source, ColdLookup lookup) {
        try {
            context.logDirectories().of(source).runOnFileThread(() -> {
                lookup.run();
                if (!Shards.execute(loop, () -> onLookupDone(move, source, lookup))) lookup.release();
            });
        } catch (RejectedExecutionException e) {
            LOG.debug("no file thread is free", e);
            lookup.release();
            retry(move, SHORT_RETRY_NS);
        }
    }

    private void onLookupDone(Move move, Log source, ColdLookup lookup) {
        try {
            source.reader().onLookupDone(lookup);
            copyNext(move);
        } catch (IOException e) {
            LOG.debug("{} cannot be read now, and is copied later", source, e);
            retry(move, RETRY_NS);
        }
    }

    /// Closes the partition, copies what it wrote last, and opens it again in the new directory. If the rest
    /// cannot be copied at once, the partition is opened where it was, and the move continues later.
    private void finish(Move move, Partition partition, LogCopy logs) {
        var log = partition.log();
        var reopening = partitions.close(partition);
        if (!copyRest(logs)) {
            context.logDirectories().runBlocking(log, Log::close, loop, _ -> reopening.run());
            retry(move, RETRY_NS);
            return;
        }
        if (!partition.leadership().isSingleReplica()) logs.copy().checkpointHighWatermark(partition.highWatermark());
        moves.remove(move.id, move);
        context.logDirectories().copies().replace(log, logs.copy(), loop, failure -> {
            if (failure == null) LOG.info("partition {} is in {} now", partition, move.target.dir());
            else LOG.error("partition {} could not be moved to {}", partition, move.target.dir(), failure);
            reopening.run();
        });
    }

    /// The partition is closed, so a failure of either disk must not prevent that it is opened again.
    private static boolean copyRest(LogCopy logs) {
        try {
            return logs.copyRest();
        } catch (IOException e) {
            LOG.warn(
                    "the last records of a partition could not be copied to {}",
                    logs.copy().logDir(),
                    e);
            return false;
        }
    }
}
