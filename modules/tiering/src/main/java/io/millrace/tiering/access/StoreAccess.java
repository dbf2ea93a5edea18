package io.millrace.tiering.access;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.StoreClock;
import io.millrace.model.Failure;
import io.millrace.model.Promise;
import io.millrace.model.Result;
import io.millrace.model.RetryDelay;
import io.millrace.model.Task;
import io.millrace.net.Loop;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What tiering uses on one event loop. Belongs to that loop.
public final class StoreAccess {

    private static final Logger LOG = LoggerFactory.getLogger(StoreAccess.class);
    private static final RetryDelay RETRY_DELAY = new RetryDelay(100, 10_000);
    private static final long START_POLL_NS = Duration.ofMillis(100).toNanos();

    private final Shard shard;
    private final ShardContext context;
    private final ObjectStore store;
    private final StoreCheck check;
    private final Holds holds;
    private final TieringConfig config;
    private final StoreTime time;
    private final SplittableRandom random;
    private final ScratchFiles scratchFiles;

    /// @param seed differs between loops, nodes and starts
    public StoreAccess(
            Shard shard,
            ShardContext context,
            ObjectStore store,
            StoreCheck check,
            Holds holds,
            TieringConfig config,
            long seed) {
        this.shard = shard;
        this.context = context;
        this.store = store;
        this.check = check;
        this.holds = holds;
        this.config = config;
        this.time = new StoreTime(context.clock(), config.tick());
        this.random = new SplittableRandom(seed);
        this.scratchFiles = new ScratchFiles(shard.loop().index());
    }

    /// A number that no other loop, node or start gets.
    public long randomNumber() {
        return random.nextLong();
    }

    /// How long to wait after `failures` failures in a row, at least 1: twice as long each time, with jitter.
    public long backoffNs(int failures) {
        long limitNs = RETRY_DELAY.afterNs(failures);
        return random.nextLong(limitNs / 2, limitNs);
    }

    /// From which [StoreClock#backupMs] on an object may be deleted that this loop's image does not name.
    public long deletionDueMs() {
        return Math.max(time.nowMs(), committedMs())
                + Math.max(1, config.deleteDelay().toMillis());
    }

    /// The time of the [StoreClock] in this loop's image.
    public long committedMs() {
        return image().remoteLogs().clock().nowMs();
    }

    /// Whether that time has come, nothing is held, and this node [may delete][#mayDelete()].
    public boolean mayDelete(long dueMs) {
        return image().remoteLogs().clock().backupMs() >= dueMs && holds.allowsDeletion() && mayDelete();
    }

    /// Whether the store is still this cluster's, and no restore of a topic needs old objects and backups.
    public boolean mayDelete() {
        return check.mayDelete() && !ReservedTopics.isCopying(image());
    }

    /// Why this node uploads nothing and takes no backups now; empty if it does.
    public String uploadProblem() {
        if (!check.status().isUsable()) return check.status().problem();
        if (holds.isCurrent()) return "";
        var held = holds.problem(this);
        return held.isEmpty() ? "it has not been compared with the metadata yet" : held;
    }

    /// Whether this node has just started, and has yet to check the store or to compare it with the metadata.
    public boolean isStarting() {
        if (!check.hasPassed()) return check.isFirstCheckPending();
        return check.isSoonAfterStart() && !config().isReadOnly() && !holds.isCurrent() && !holds.isBehind();
    }

    /// Completes when this node [is not starting][#isStarting] any more.
    public Task<?> awaitStart() {
        return Task.whileTrue(this::isStarting, () -> after(START_POLL_NS).asTask());
    }

    /// Completes when this loop's image has everything that the controller had decided before the call.
    public Task<ClusterImage> latestImage() {
        return submit(new StoreCommand.AdvanceStoreClock(StoreClock.NONE));
    }

    /// Advances the [StoreClock], unless the quorum has returned from a snapshot: with this time, it would take its
    /// newer backups for old ones. That may happen while the command is under way, so the controller checks it too.
    public Task<?> advanceClock(StoreClock clock) {
        var peers = context.peers();
        return latestImage()
                .require(
                        _ -> peers.mayAcknowledge(Long.MAX_VALUE) && peers.isImageChecked(),
                        Failure.Kind.REFUSED,
                        "this node has no contact with the quorum, or has not compared its metadata yet")
                .then(image -> submit(
                        image.level().includes(ClusterLevel.CHECKED_STORE_CLOCK)
                                ? new StoreCommand.AdvanceStoreClockFrom(
                                        image.properties().forkId(), image.index(), clock)
                                : new StoreCommand.AdvanceStoreClock(clock)));
    }

    /// Has the controller decide a command. Succeeds when this loop's image has the outcome.
    public Task<ClusterImage> submit(ControllerCommand command) {
        var peers = context.peers();
        return peers.sendCommand(command, loop())
                .then(response -> response instanceof ControllerResponse.Refused refused
                        ? Task.<ClusterImage>failed(refused.message())
                        // in a later task, when the partitions have heard of the image too
                        : shard.whenImageAt(peers.imageIndex())
                                .flatMap(_ -> after(1))
                                .then(_ -> Task.of(image())));
    }

    /// Fails if the store takes longer than `limit` for some work, which goes on.
    public <T> Task<T> within(Duration limit, Task<T> work) {
        var limited = new Task<T>();
        var timer =
                loop().schedule(limit.toNanos(), () -> limited.complete(Result.failed("the store does not respond")));
        work.thenAccept(result -> {
            timer.cancel();
            if (!limited.result().isDone()) limited.complete(result);
        });
        return limited;
    }

    /// Completes on this loop after `delayNs`.
    public Promise<Boolean> after(long delayNs) {
        if (delayNs <= 0) return Promise.completed(true);
        var promise = new Promise<Boolean>();
        loop().schedule(delayNs, () -> promise.complete(true));
        return promise;
    }

    /// Work that reads or writes files, or takes long.
    @FunctionalInterface
    public interface BlockingWork<T> {
        Result<T> run() throws IOException;
    }

    /// Runs `work` on a file thread; the promise completes on this loop. An error of the disk is a failure of
    /// the kind [Failure.Kind#UNAVAILABLE].
    public <T> Task<T> onFileThread(BlockingWork<T> work) {
        var promise = new Task<T>();
        try {
            context.logDirectories().runOnFileThread(() -> {
                var result = run(work);
                Shards.execute(shard, () -> promise.complete(result));
            });
            return promise;
        } catch (RejectedExecutionException e) {
            return Task.failed("the file threads are busy");
        }
    }

    private static <T> Result<T> run(BlockingWork<T> work) {
        try {
            return work.run();
        } catch (IOException e) {
            return Result.failed(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("a file task of the object store failed unexpectedly", e);
            return Result.failed(e.toString());
        }
    }

    public Shard shard() {
        return shard;
    }

    public Loop loop() {
        return shard.loop();
    }

    public ClusterImage image() {
        return shard.image();
    }

    public ShardContext context() {
        return context;
    }

    public long nowNs() {
        return context.clock().monotonicNs();
    }

    public ObjectStore store() {
        return store;
    }

    public StoreCheck check() {
        return check;
    }

    public Holds holds() {
        return holds;
    }

    public TieringConfig config() {
        return config;
    }

    public StoreTime time() {
        return time;
    }

    public ScratchFiles scratchFiles() {
        return scratchFiles;
    }
}
