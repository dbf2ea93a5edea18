package io.millrace.tiering.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.Shard;
import io.millrace.replica.ShardContext;
import io.millrace.store.Listing;
import io.millrace.store.ObjectBody;
import io.millrace.store.ObjectStore;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tests in the background that the store works, and that it belongs to this cluster: at the start with a request
/// of each kind, and from then on by reading the owner. The first cluster that finds no owner becomes it,
/// unless that cluster has its objects elsewhere.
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

    private static final Logger LOG = LoggerFactory.getLogger(StoreCheck.class);
    private static final Status UNCHECKED = new Status("the store has not responded yet");
    private static final long FIRST_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_RETRY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_OWNER_BYTES = 1_024;

    /// One false response must not hand the store of another cluster to this cluster.
    private static final int MISSES_BEFORE_CLAIM = 3;

    /// For so long after a start it is no error that another node has yet to claim the store.
    private static final long CLAIM_WAIT_NS = TimeUnit.SECONDS.toNanos(15);

    private final ObjectStore store;
    private final GenerationFence fence;
    private final TieringConfig config;
    private final Loop loop;
    private final Clock clock;
    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final long createdNs;
    private long retryNs = FIRST_RETRY_NS;
    private boolean hasTriedAllRequests;

    // written by `loop`, read by all loops and by the thread that collects metrics
    private volatile Status status = UNCHECKED;
    private volatile boolean isOwner;
    private volatile long confirmedNs;

    /// @param generation see [GenerationFence]
    /// @param shard      on whose loop it runs
    public StoreCheck(ObjectStore store, TieringConfig config, int generation, Shard shard, ShardContext context) {
        this.store = store;
        this.config = config;
        this.fence = new GenerationFence(store, generation);
        this.loop = shard.loop();
        this.clock = context.clock();
        this.nodeId = context.nodeId();
        this.image = shard::image;
        this.createdNs = clock.monotonicNs();
    }

    public Status status() {
        return status;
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
        long startedNs = clock.monotonicNs();
        check(clusterId, startedNs).thenAccept(result -> {
            report(
                    result instanceof StoreResult.Failed<Boolean>(var failure)
                            ? new Status(failure.message())
                            : new Status(""));
            retryNs = status.isUsable() ? FIRST_RETRY_NS : Math.min(2 * retryNs, MAX_RETRY_NS);
            loop.schedule(status.isUsable() ? config.tick().toNanos() : retryNs, () -> start(clusterId));
        });
    }

    private Promise<StoreResult<Boolean>> check(String clusterId, long startedNs) {
        if (config.isReadOnly()) return readOwner().map(result -> result.map(_ -> true));
        return StoreResult.then(readOrClaimOwner(clusterId, 0), owner -> {
            if (owner.equals(clusterId))
                return StoreResult.then(fence.isCurrent(clusterId, loop), isCurrent -> onOwned(isCurrent, startedNs));
            isOwner = false;
            return Promise.completed(belongsTo(owner));
        });
    }

    private Promise<StoreResult<Boolean>> onOwned(boolean isCurrentQuorum, long startedNs) {
        isOwner = isCurrentQuorum && hasTriedAllRequests;
        if (!isCurrentQuorum)
            return Promise.completed(StoreResult.failed(
                    StoreFailure.Kind.REFUSED,
                    "the quorum of this cluster was recovered without this node. Let it reach the recovered nodes"));
        confirmedNs = startedNs;
        return hasTriedAllRequests ? Steps.done() : tryAllRequests();
    }

    private static StoreResult<Boolean> belongsTo(String owner) {
        return StoreResult.failed(
                StoreFailure.Kind.REFUSED,
                "it belongs to cluster " + owner.replaceAll("[^\\w-]", "?")
                        + ". Choose another prefix; or, on empty machines, restore that cluster with --restore-from");
    }

    /// An id without its line break is what a write has left that the store has cut short. It names no owner.
    private Promise<StoreResult<String>> readOwner() {
        return store.getAll(ObjectKeys.OWNER, MAX_OWNER_BYTES, loop)
                .map(result -> result.flatMap(bytes -> {
                    var text = UTF_8.decode(bytes).toString();
                    return text.endsWith("\n")
                            ? StoreResult.of(text.strip())
                            : StoreResult.failed(
                                    StoreFailure.Kind.NOT_FOUND, "the object that names its owner is incomplete");
                }));
    }

    /// The owner is read again after it was written: of two clusters that start together, the last one wins.
    ///
    /// @param misses how often in a row the store has said that there is no owner
    private Promise<StoreResult<String>> readOrClaimOwner(String clusterId, int misses) {
        if (misses == MISSES_BEFORE_CLAIM) {
            var owner = ObjectBody.of((clusterId + "\n").getBytes(UTF_8));
            var written = StoreResult.then(checkMayClaim(), _ -> store.put(ObjectKeys.OWNER, owner, loop));
            return StoreResult.then(written, _ -> readOwner());
        }
        return readOwner()
                .flatMap(result -> result instanceof StoreResult.Failed<String>(var failure)
                                && failure.kind() == StoreFailure.Kind.NOT_FOUND
                        ? readOrClaimOwner(clusterId, misses + 1)
                        : Promise.completed(result));
    }

    /// A node with a mistake in its prefix must not upload records to where no other node looks for them.
    private Promise<StoreResult<Boolean>> checkMayClaim() {
        if (!image.get().remoteLogs().hasObjects()) return Promise.completed(checkIsFirstNode());
        return store.list(ObjectKeys.TOPICS, "", loop)
                .map(result -> result.flatMap(page -> page.entries().isEmpty()
                        ? StoreResult.failed(
                                StoreFailure.Kind.REFUSED,
                                "it is empty, but this cluster has uploaded records. Give this node the same store as before,"
                                        + " and as the other nodes; if that store is gone for good, switch tiering off for its topics first")
                        : StoreResult.of(true)));
    }

    /// If any node could claim an empty store, nodes with different stores would each claim their own.
    private StoreResult<Boolean> checkIsFirstNode() {
        int first = image.get().nodes().stream().mapToInt(Node::id).min().orElse(-1);
        if (first == nodeId) return StoreResult.of(true);
        if (first < 0 || (status.equals(UNCHECKED) && clock.monotonicNs() - createdNs < CLAIM_WAIT_NS))
            return StoreResult.failed(StoreFailure.Kind.UNAVAILABLE, UNCHECKED.problem());
        return StoreResult.failed(
                StoreFailure.Kind.REFUSED,
                ("node %d has not claimed it for this cluster. Start that node with the same store as this node,"
                                + " or remove it if it is lost. A folder must be mounted on all machines")
                        .formatted(first));
    }

    private Promise<StoreResult<Boolean>> tryAllRequests() {
        var key = ObjectKeys.CHECKS + nodeId;
        var bytes = "Millrace checks that it can write, read, list and delete objects.\n".getBytes(UTF_8);
        var read = StoreResult.then(
                store.put(key, ObjectBody.of(bytes), loop), _ -> store.get(key, 1, bytes.length - 2, loop));
        var listed = StoreResult.then(
                read,
                range -> range.equals(ByteBuffer.wrap(bytes, 1, bytes.length - 2))
                        ? store.list(ObjectKeys.CHECKS, "", loop)
                        : Promise.completed(StoreResult.<Listing>failed(
                                StoreFailure.Kind.INVALID, "it returns other bytes than were written")));
        return StoreResult.then(listed, _ -> store.delete(key, loop))
                .map(result -> result.map(_ -> {
                    hasTriedAllRequests = true;
                    isOwner = true;
                    return true;
                }));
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
