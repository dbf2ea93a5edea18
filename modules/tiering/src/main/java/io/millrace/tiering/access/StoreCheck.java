package io.millrace.tiering.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.balance.StoreHealth;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.Clock;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import io.millrace.model.RetryDelay;
import io.millrace.model.Task;
import io.millrace.net.Loop;
import io.millrace.replica.Shard;
import io.millrace.replica.context.ShardContext;
import io.millrace.store.Listing;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tests in the background that the store works, and that it belongs to this cluster: at the start with a request
/// of each kind, and from then on by reading the owner and writing a small object. The first cluster that finds
/// no owner becomes it, unless that cluster has its objects elsewhere.
///
/// Runs on one event loop; any thread may ask for the result.
public final class StoreCheck {

    /// The result of the last check.
    ///
    /// @param problem what is wrong and what to do; empty if the store works
    public record Status(String problem) {

        public boolean isUsable() {
            return problem.isEmpty();
        }
    }

    /// A policy or a quota may refuse objects although the checks pass.
    ///
    /// @param folder the first part of the key
    private record RefusedWrite(String folder, Status status, long atNs) {}

    private static final Logger LOG = LoggerFactory.getLogger(StoreCheck.class);
    private static final Status UNCHECKED = new Status("the store has not responded yet");
    private static final RetryDelay RETRY_DELAY = new RetryDelay(400, 5_000);
    private static final long MIN_WRITE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final String PROBE = "Millrace checks that it can write, read, list and delete objects.\n";
    private static final int MAX_OWNER_BYTES = 1_024;

    /// One false response must not hand the store of another cluster to this cluster.
    private static final int MISSES_BEFORE_CLAIM = 3;

    /// The first check and the first comparison may take so long: they make many requests, and may wait for another
    /// node to claim the store.
    private static final long START_NS = TimeUnit.SECONDS.toNanos(15);

    private final ObjectStore store;
    private final GenerationFence fence;
    private final TieringConfig config;
    private final Loop loop;
    private final Clock clock;
    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private int failures;
    private boolean isClosed;
    private boolean hasTriedAllRequests;
    private String probeKey;

    /// When the last check began that has tried a write; any check if the store is read-only.
    private long probedNs;

    // written by `loop`, read by all loops and by the thread that collects metrics
    private volatile Status status = UNCHECKED;
    private volatile boolean isOwner;
    private volatile long confirmedNs;
    private volatile CheckHistory history;

    /// When the first check began, which may be long after the node did. Until then, when the node began.
    private volatile long firstCheckNs;

    /// Written and read by all loops.
    private final AtomicReference<@Nullable RefusedWrite> refusedWrite = new AtomicReference<>();

    /// @param generation see [GenerationFence]
    /// @param shard      on whose loop it runs
    public StoreCheck(ObjectStore store, TieringConfig config, int generation, Shard shard, ShardContext context) {
        this.store = store;
        this.config = config;
        this.fence = new GenerationFence(store, generation);
        this.loop = shard.loop();
        this.clock = context.clock();
        this.nodeId = context.nodeId();
        this.probeKey = ObjectKeys.CHECKS + nodeId;
        this.image = shard::image;
        this.firstCheckNs = clock.monotonicNs();
        this.history = new CheckHistory(
                config.tick().plusMillis(2L * RETRY_DELAY.maxMs()).toNanos(), false, firstCheckNs, firstCheckNs);
    }

    /// For operators: the result of the last check, or a recent refusal of a write.
    public Status status() {
        var refused = refusedWrite.get();
        return hasPassed() && refused != null && clock.monotonicNs() - refused.atNs() < 2 * history.settleNs()
                ? refused.status()
                : status;
    }

    /// Whether the last check has succeeded.
    public boolean hasPassed() {
        return status.isUsable();
    }

    /// Whether the first check has no result yet, and is not overdue.
    boolean isFirstCheckPending() {
        return status.equals(UNCHECKED) && isSoonAfterStart();
    }

    boolean isSoonAfterStart() {
        return clock.monotonicNs() - firstCheckNs < START_NS;
    }

    /// For the choice of leaders. Only checks count, since a node that leads nothing has no other writes.
    public StoreHealth health() {
        return history.health(clock.monotonicNs());
    }

    /// This node has tried to write an object. Any loop.
    public void onPut(String key, Result<?> result) {
        var folder = key.substring(0, key.indexOf('/') + 1);
        if (!(result instanceof Result.Failed<?>(var failure)))
            refusedWrite.updateAndGet(
                    refused -> refused != null && refused.folder().equals(folder) ? null : refused);
        else if (failure.kind() == Failure.Kind.REFUSED)
            refusedWrite.set(new RefusedWrite(folder, new Status(failure.message()), clock.monotonicNs()));
    }

    /// Whether the store was this cluster's when it last responded.
    public boolean mayWrite() {
        return isOwner;
    }

    /// Whether that was so a moment ago. A cluster that was restored from the store needs objects that this
    /// cluster would delete, but only after the delay of deletions.
    public boolean mayDelete() {
        return isOwner && clock.monotonicNs() - confirmedNs < 2 * config.tick().toNanos();
    }

    /// Checks now and from then on. Runs on the loop.
    public void start(String clusterId) {
        firstCheckNs = clock.monotonicNs();
        checkRepeatedly(clusterId);
    }

    private void checkRepeatedly(String clusterId) {
        long startedNs = clock.monotonicNs();
        if (!hasPassed() || config.isReadOnly() || startedNs - probedNs >= MIN_WRITE_INTERVAL_NS) probedNs = startedNs;
        check(clusterId, startedNs).thenAccept(result -> {
            if (isClosed) return;
            report(new Status(result.problem()));
            history = history.after(hasPassed(), probedNs, clock.monotonicNs());
            failures = status.isUsable() ? 0 : failures + 1;
            loop.schedule(
                    status.isUsable() ? config.tick().toNanos() : RETRY_DELAY.afterNs(failures),
                    () -> checkRepeatedly(clusterId));
        });
    }

    private Task<?> check(String clusterId, long startedNs) {
        if (config.isReadOnly()) return readOwner();
        return readOrClaimOwner(clusterId, 0).then(owner -> {
            if (owner.equals(clusterId))
                return fence.isCurrent(clusterId, loop).then(isCurrent -> onOwned(isCurrent, startedNs));
            isOwner = false;
            return belongsTo(owner);
        });
    }

    private Task<?> onOwned(boolean isCurrentQuorum, long startedNs) {
        isOwner = isCurrentQuorum && hasTriedAllRequests;
        if (!isCurrentQuorum)
            return Task.failed(
                    Failure.Kind.REFUSED,
                    "the quorum of this cluster was recovered without this node. Let it reach the recovered nodes");
        confirmedNs = startedNs;
        if (!hasTriedAllRequests) return tryAllRequests();
        return probedNs == startedNs ? writeProbe() : Task.done();
    }

    /// Some versioned buckets limit the versions of a key. So a refusal counts only if a new key is refused too.
    private Task<?> writeProbe() {
        var body = ObjectBody.of(PROBE.getBytes(UTF_8));
        return store.put(probeKey, body, loop).handle(result -> {
            if (!result.hasFailed(Failure.Kind.REFUSED))
                return Task.completed(result).map(_ -> true);
            var newKey = laterProbePrefix() + clock.wallMs();
            return store.put(newKey, body, loop).map(_ -> {
                probeKey = newKey;
                deleteProbesExcept(newKey);
                return true;
            });
        });
    }

    private String laterProbePrefix() {
        return ObjectKeys.CHECKS + nodeId + "-";
    }

    /// A failure does not matter: a key at its limit may refuse the delete marker too, and the next call tries again.
    private void deleteProbesExcept(String kept) {
        store.list(ObjectKeys.CHECKS, "", loop).onSuccess(page -> {
            for (var entry : page.entries())
                if (entry.key().startsWith(laterProbePrefix()) && !entry.key().equals(kept))
                    store.delete(entry.key(), loop);
        });
    }

    private static Task<?> belongsTo(String owner) {
        return Task.failed(
                Failure.Kind.REFUSED,
                "it belongs to cluster " + owner.replaceAll("[^\\w-]", "?")
                        + ". Choose another prefix; or, on empty machines, restore that cluster with --restore-from");
    }

    /// An id without its line break is what a write has left that the store has cut short. It names no owner.
    private Task<String> readOwner() {
        return store.getAll(ObjectKeys.OWNER, MAX_OWNER_BYTES, loop)
                .map(bytes -> UTF_8.decode(bytes).toString())
                .require(
                        text -> text.endsWith("\n"),
                        Failure.Kind.NOT_FOUND,
                        "the object that names its owner is incomplete")
                .map(String::strip);
    }

    /// The owner is read again after it was written: of two clusters that start together, the last one wins.
    ///
    /// @param misses how often in a row the store has said that there is no owner
    private Task<String> readOrClaimOwner(String clusterId, int misses) {
        if (misses == MISSES_BEFORE_CLAIM) {
            var owner = ObjectBody.of((clusterId + "\n").getBytes(UTF_8));
            var written = checkMayClaim().then(_ -> store.putOnce(ObjectKeys.OWNER, owner, loop));
            return written.then(_ -> readOwner());
        }
        return readOwner()
                .handle(result -> result.hasFailed(Failure.Kind.NOT_FOUND)
                        ? readOrClaimOwner(clusterId, misses + 1)
                        : Task.completed(result));
    }

    /// A node with a mistake in its prefix must not upload records to where no other node looks for them.
    private Task<?> checkMayClaim() {
        if (!image.get().remoteLogs().hasObjects()) return Task.completed(checkIsFirstNode());
        return store.list(ObjectKeys.TOPICS, "", loop)
                .require(
                        page -> !page.entries().isEmpty(),
                        Failure.Kind.REFUSED,
                        "it is empty, but this cluster has uploaded records. Give this node the same store as before,"
                                + " and as the other nodes; if that store is gone permanently, switch tiering off for its topics first");
    }

    /// If any node could claim an empty store, nodes with different stores would each claim their own.
    private Result<Boolean> checkIsFirstNode() {
        int first = image.get().nodes().stream().mapToInt(Node::id).min().orElse(-1);
        if (first == nodeId) return Result.of(true);
        if (first < 0 || isFirstCheckPending()) return Result.failed(UNCHECKED.problem());
        return Result.failed(
                Failure.Kind.REFUSED,
                ("node %d has not claimed it for this cluster. Start that node with the same store as this node,"
                                + " or remove it if it is lost. A folder must be mounted on all machines")
                        .formatted(first));
    }

    private Task<?> tryAllRequests() {
        var bytes = PROBE.getBytes(UTF_8);
        var read = writeProbe().then(_ -> store.get(probeKey, 1, bytes.length - 2, loop));
        var listed = read.then(range -> range.equals(ByteBuffer.wrap(bytes, 1, bytes.length - 2))
                ? store.list(ObjectKeys.CHECKS, "", loop)
                : Task.<Listing>failed(Failure.Kind.INVALID, "it returns other bytes than were written"));
        return listed.then(_ -> store.delete(probeKey, loop)).onSuccess(_ -> {
            hasTriedAllRequests = true;
            isOwner = true;
        });
    }

    /// Ends the checks before the store is closed, which would look like an outage. Runs on the loop.
    public void close() {
        isClosed = true;
    }

    private void report(Status found) {
        if (found.equals(status) || found.equals(UNCHECKED)) return;
        status = found;
        if (found.isUsable()) LOG.info("the object store {} works", store.location());
        else
            LOG.error(
                    "the object store {} cannot be used: {}. Records stay on the local disks meanwhile",
                    store.location(),
                    found.problem());
    }
}
