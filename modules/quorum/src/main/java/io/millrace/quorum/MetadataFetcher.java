package io.millrace.quorum;

import io.millrace.metadata.history.GuessedHistory;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecordCodec;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the metadata image of this node up to date while another node is the controller: fetches the committed
/// entries from it, with a long poll. Runs on the quorum loop.
///
/// Voters do so too, because their own Raft log learns of a commit only with the next append of the leader, up to
/// a quarter of a second later.
final class MetadataFetcher {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataFetcher.class);

    private static final int MAX_WAIT_MS = 2_000;

    /// Without a controller, the next node is asked sooner.
    private static final int SEARCH_WAIT_MS = 200;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofMillis(MAX_WAIT_MS + 2_000);
    private static final Duration MAX_RESPONSE_TIMEOUT = Duration.ofSeconds(32);
    private static final long RETRY_DELAY_NS = 50_000_000;

    /// After so long without a controller, the voters may have restarted and lost entries (`SkippedTerms`).
    private static final long OUTAGE_NS = Duration.ofSeconds(5).toNanos();

    private final Loop quorumLoop;
    private final Quorum quorum;
    private final ImageWorker worker;
    private final ControllerLocator controllerLocator;
    private final PeerChannels peerChannels;
    private final Consumer<ClusterImage> controllerImageListener;
    private final IntConsumer controllerLostListener;

    /// The doubled timeouts for nodes whose last response came too late: it may have been a very large image.
    private final Map<Integer, Duration> longerTimeouts = new HashMap<>();

    /// Whether the next fetch requests the whole image, because records could not be applied or may not fit.
    private boolean needsFullImage;

    /// Whether the last fetch succeeded.
    private boolean lastFetchSucceeded;

    /// Also read by other threads.
    private volatile long lastControllerResponseNs;

    private int awaitedNode = ControllerLocator.UNKNOWN;
    private boolean isClosed;

    /// @param quorum                  receives the images; nothing is fetched while it is the controller
    /// @param controllerImageListener notified of the current image whenever the controller itself has responded
    /// @param controllerLostListener  notified when the controller does not respond: its process may have ended
    MetadataFetcher(
            Loop quorumLoop,
            Quorum quorum,
            ControllerLocator controllerLocator,
            PeerChannels peerChannels,
            Consumer<ClusterImage> controllerImageListener,
            IntConsumer controllerLostListener) {
        this.quorumLoop = quorumLoop;
        this.quorum = quorum;
        this.worker = quorum.newWorker();
        this.controllerLocator = controllerLocator;
        this.peerChannels = peerChannels;
        this.controllerImageListener = controllerImageListener;
        this.controllerLostListener = controllerLostListener;
        this.lastControllerResponseNs = quorum.clock().monotonicNs() - OUTAGE_NS;
    }

    /// Sends the next fetch. Its result triggers the one after it, until [#close].
    void fetch() {
        if (isClosed || quorum.diverged().isDone()) return;
        if (quorum.isController()) onControllerContact();
        // the only voter is about to elect itself, and must not continue an image that its log has lost
        boolean isSource = quorum.isController() || quorum.peers().isOnlyVoter();
        int node = isSource ? ControllerLocator.UNKNOWN : controllerLocator.nextRequestTarget();
        if (node == ControllerLocator.UNKNOWN) {
            fetchLater();
            return;
        }
        var base = quorum.image();
        boolean isChecked = isImageChecked();
        needsFullImage |= !isChecked && node == controllerLocator.controllerId();
        var request = new QuorumMessages.FetchMetadataRequest(
                        needsFullImage ? QuorumMessages.FetchMetadataRequest.FULL_IMAGE : base.index(),
                        isChecked ? MAX_WAIT_MS : SEARCH_WAIT_MS,
                        base.properties().forkId())
                .encode();
        var timeout = longerTimeouts.getOrDefault(node, RESPONSE_TIMEOUT);
        awaitedNode = node;
        peerChannels
                .channelTo(node, PeerChannels.Purpose.METADATA)
                .send(PeerApi.FETCH_METADATA, request, timeout)
                .thenAccept(result -> {
                    awaitedNode = ControllerLocator.UNKNOWN;
                    if (isClosed) return;
                    if (result instanceof RpcResult.Failed(var why, var _) && why == RpcResult.FailureKind.TIMED_OUT)
                        longerTimeouts.put(
                                node, Collections.min(List.of(timeout.multipliedBy(2), MAX_RESPONSE_TIMEOUT)));
                    else longerTimeouts.remove(node);
                    switch (result) {
                        case RpcResult.Response(var _, var body) ->
                            onResponse(node, base, isChecked, QuorumMessages.FetchMetadataResponse.decode(body));
                        case RpcResult.Failed(var why, var reason) -> onFailure(node, why, reason);
                    }
                });
    }

    /// This node is the controller, or has compared its image with the controller's.
    void onControllerContact() {
        lastControllerResponseNs = quorum.clock().monotonicNs();
    }

    /// Whether this node's image is known to be an image of the controller's log. Thread-safe.
    boolean isImageChecked() {
        return quorum.clock().monotonicNs() - lastControllerResponseNs < OUTAGE_NS
                && !quorum.diverged().isDone();
    }

    /// Ends a fetch that waits for another node than the controller. That node may be unreachable.
    void abandonOthers(int controller) {
        if (awaitedNode != ControllerLocator.UNKNOWN && awaitedNode != controller)
            peerChannels.reset(awaitedNode, PeerChannels.Purpose.METADATA);
    }

    void close() {
        isClosed = true;
    }

    private void fetchLater() {
        quorumLoop.schedule(RETRY_DELAY_NS, this::fetch);
    }

    private void onFailure(int node, RpcResult.FailureKind why, String reason) {
        boolean isController = controllerLocator.controllerId() == node;
        boolean hadSucceeded = lastFetchSucceeded;
        // a failed heartbeat may have invalidated the controller's id before
        if (isController || hadSucceeded) controllerLostListener.accept(node);
        lastFetchSucceeded = false;
        if (quorum.image().properties().voters().size() == 1)
            lastControllerResponseNs = quorum.clock().monotonicNs() - OUTAGE_NS;
        // the connection may have been lost while the controller is well
        if (why == RpcResult.FailureKind.CONNECTION_LOST && hadSucceeded) {
            fetch();
            return;
        }
        if (isController) LOG.info("the controller, node {}, does not respond: {}", node, reason);
        controllerLocator.invalidate(node);
        fetchLater();
    }

    /// @param base the image that the request was based on; the fetched records follow it, even if a newer image
    ///             has been published since
    /// @param isChecked whether `base` is known to be an image of the controller's log
    private void onResponse(
            int node, ClusterImage base, boolean isChecked, QuorumMessages.FetchMetadataResponse response) {
        controllerLocator.onResponse(node, response.leader());
        var own = quorum.imageOfLog();
        boolean isUsed = switch (response.kind()) {
            case NONE -> false;
            case RECORDS -> isChecked || response.leader() != node;
            case IMAGE -> true;
        };
        boolean isLarge = isUsed && (ImageWorker.isLarge(base) || ImageWorker.isLarge(response.bytes()));
        worker.attempt(isLarge, () -> isUsed ? imageOf(response, base, own) : base)
                .thenAccept(image -> {
                    if (!isClosed) onDecoded(node, base, isChecked, response, image);
                });
    }

    /// @param own the image of this node's Raft log. A voter builds every image twice, but need not keep it twice
    private static ClusterImage imageOf(
            QuorumMessages.FetchMetadataResponse response, ClusterImage base, ClusterImage own) {
        if (response.kind() == QuorumMessages.UpdateKind.RECORDS)
            return base.sharing(own).after(MetadataRecordCodec.decode(response.bytes()), response.index());
        return ImageSnapshot.decode(Deflated.original(bytes(response.bytes())))
                .image()
                .sharing(base)
                .sharing(own);
    }

    private void onDecoded(
            int node,
            ClusterImage base,
            boolean isChecked,
            QuorumMessages.FetchMetadataResponse response,
            ImageWorker.Outcome<ClusterImage> decoded) {
        try {
            switch (response.kind()) {
                case NONE -> {}
                case RECORDS -> {
                    if (isChecked || response.leader() != node) quorum.publish(decoded.get());
                }
                case IMAGE -> {
                    var image = decoded.get();
                    if (response.leader() == node && predatesVoters(image)) {
                        controllerLocator.invalidate(node);
                        fetchLater();
                        return;
                    }
                    onImage(image, base, node, response.leader() == node);
                }
            }
            needsFullImage = false;
            lastFetchSucceeded = true;
            if (response.leader() == node && (isChecked || response.kind() == QuorumMessages.UpdateKind.IMAGE)) {
                onControllerContact();
                controllerImageListener.accept(quorum.image());
            }
        } catch (UnreadableRecordException | IllegalArgumentException e) {
            needsFullImage = true;
            LOG.error(
                    "the metadata that node {} sent for index {} cannot be applied; fetching the whole image",
                    node,
                    response.index(),
                    e);
            fetchLater();
            return;
        }
        // an immediate repetition would get the same response
        boolean isBehind = response.leader() != node
                || decoded.get().index() < base.index()
                || (response.kind() == QuorumMessages.UpdateKind.NONE && !isChecked);
        if (quorum.image().index() == base.index() && isBehind) fetchLater();
        else fetch();
    }

    /// Whether an image is from before the voters that this node knows joined. The first node of a cluster elects
    /// itself if its disk is restored to that time, and is no controller for the others.
    private boolean predatesVoters(ClusterImage image) {
        var voters = new ArrayList<>(quorum.peers().votersOfOwnLog());
        voters.addAll(quorum.image().properties().voters());
        return image.properties().voters().size() <= 1 && !voters.stream().allMatch(image::hasEverHadNode);
    }

    private void onImage(ClusterImage image, ClusterImage base, int sender, boolean isOfController) {
        boolean hasDiverged = History.of(image).hasDivergedFrom(quorum.image())
                || new GuessedHistory(image).hasGoneBack(base, sender);
        // if all voters have gone back, the other nodes have metadata that no election brings back
        var voters = quorum.peers().votersOfOwnLog();
        boolean mayBeLost = !isOfController && !quorum.peers().mayRegister() && !voters.contains(sender);
        if (hasDiverged && isOfController) quorum.onDivergedFrom(image);
        else if (!hasDiverged
                && !(mayBeLost && voters.containsAll(image.properties().voters()))) quorum.publish(image);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }
}
