package io.millrace.quorum;

import io.millrace.model.Clock;
import io.millrace.model.LogDirStatus;
import io.millrace.net.Loop;
import io.millrace.quorum.QuorumMessages.HeartbeatRequest;
import io.millrace.quorum.QuorumMessages.HeartbeatResponse;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import io.millrace.rpc.RpcResult.FailureKind;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Sends heartbeats to the controller, at once when the log directory changes between writable and not, and
/// tracks by the responses when the quorum was last known to work. Runs on the quorum loop, except
/// [#hadQuorumContactWithin] and [#hasStopped].
final class HeartbeatSender {

    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatSender.class);

    static final Duration INTERVAL = Duration.ofMillis(500);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /// While the controller is unknown, the next node is asked after this time, without waiting for a response. The
    /// timeouts of a few silent nodes in a row would add up to more than the session timeout.
    private static final Duration SEARCH_INTERVAL = Duration.ofMillis(100);

    /// How often the status of the log directory is checked.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final Loop quorumLoop;
    private final Clock clock;
    private final MetadataCache metadataCache;
    private final ControllerLocator controllerLocator;
    private final PeerChannels peerChannels;
    private final Function<HeartbeatRequest, HeartbeatResponse> localHandler;
    private final CompletableFuture<String> removed = new CompletableFuture<>();

    /// The registration of this process; null before [#start]. Also read by the thread that stops the node.
    private volatile @Nullable Registration registration;

    private boolean isReady;
    private BooleanSupplier hasStoreFailed = () -> false;
    private LogDirStatus.State lastSentState = LogDirStatus.State.WRITABLE;
    private IntConsumer controllerListener = _ -> {};
    private long lastSentNs;
    private int lastController = ControllerLocator.UNKNOWN;

    /// The two latest contacts. Read by other threads, so both are replaced together.
    private volatile QuorumContacts lastContacts;

    /// The nodes that refused the connection for their last heartbeat: no process listens there. While there is no
    /// controller, all nodes get heartbeats in turn. Read by other threads.
    private final Set<Integer> stoppedNodes = new CopyOnWriteArraySet<>();

    /// The nodes that have not responded to a heartbeat yet.
    private final Set<Integer> awaitedNodes = new TreeSet<>();

    /// The node to which the latest heartbeat was sent.
    private int lastTarget = ControllerLocator.UNKNOWN;

    private boolean isClosed;

    /// The controller's last contact with a majority of the voters, and the index of its metadata at that time. A
    /// node whose metadata is older than that may act on outdated state, however recent the contact was.
    private record QuorumContact(long atNs, long index) {}

    /// See [#hadQuorumContactWithin]: the previous contact may still count when the latest one does not.
    private record QuorumContacts(QuorumContact latest, QuorumContact previous) {}

    private record Registration(int node, Uuid incarnation, Supplier<LogDirStatus> logDir) {}

    /// @param localHandler handles the heartbeat if this node itself is the controller
    HeartbeatSender(
            Loop quorumLoop,
            Clock clock,
            MetadataCache metadataCache,
            ControllerLocator controllerLocator,
            PeerChannels peerChannels,
            Function<HeartbeatRequest, HeartbeatResponse> localHandler) {
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.metadataCache = metadataCache;
        this.controllerLocator = controllerLocator;
        this.peerChannels = peerChannels;
        this.localHandler = localHandler;
        this.lastSentNs = clock.monotonicNs() - INTERVAL.toNanos();
        var none = new QuorumContact(clock.monotonicNs(), 0);
        this.lastContacts = new QuorumContacts(none, none);
    }

    /// Starts sending heartbeats, twice a second.
    ///
    /// @param logDir the current status of the log directory; must not block
    void start(int node, Uuid incarnation, Supplier<LogDirStatus> logDir) {
        boolean isFirst = registration == null;
        registration = new Registration(node, incarnation, logDir);
        isReady = false;
        if (isFirst) sendPeriodically();
    }

    /// @param listener gets the id of the controller whenever it has accepted a heartbeat
    void setControllerListener(IntConsumer listener) {
        controllerListener = listener;
    }

    void watchStore(BooleanSupplier hasFailed) {
        hasStoreFailed = hasFailed;
    }

    /// This node can serve clients and lead partitions.
    void markReady() {
        if (registration == null) throw new IllegalStateException("this node is not registered yet");
        isReady = true;
        send();
    }

    /// This node is stopping. It still sends heartbeats, but the controller must not activate it again.
    void markNotReady() {
        isReady = false;
    }

    boolean isRegistered() {
        return registration != null;
    }

    boolean isReady() {
        return isReady;
    }

    boolean isDiskStalled() {
        return lastSentState == LogDirStatus.State.STALLED;
    }

    /// See [QuorumPeers#hadQuorumContactWithin].
    boolean hadQuorumContactWithin(Duration time, long index) {
        var contacts = lastContacts;
        var contact = contacts.latest().index() <= index ? contacts.latest() : contacts.previous();
        return contact.index() <= index && clock.monotonicNs() - contact.atNs() <= time.toNanos();
    }

    /// Whether the process of `node` has certainly ended. Thread-safe.
    boolean hasStopped(int node) {
        return stoppedNodes.contains(node);
    }

    /// Completes with the reason, a sentence, when this node has been removed from the cluster or replaced.
    CompletableFuture<String> removed() {
        return removed;
    }

    void close() {
        isClosed = true;
    }

    private void sendPeriodically() {
        if (isClosed || registration == null) return;
        int controller = controllerLocator.controllerId();
        boolean isDue = hasPassed(controller == ControllerLocator.UNKNOWN ? SEARCH_INTERVAL : INTERVAL);
        // leaders acknowledge nothing until the new controller has answered
        boolean hasNewController = controller != lastController && controller != ControllerLocator.UNKNOWN;
        if (hasNewController) lastController = controller;
        if (isDue || hasNewController || registration.logDir().get().state() != lastSentState) send();
        quorumLoop.schedule(CHECK_INTERVAL.toNanos(), this::sendPeriodically);
    }

    private void send() {
        if (registration == null || mustAwaitResponse() || isClosed) return;
        var logDir = registration.logDir().get();
        var request = new HeartbeatRequest(
                registration.node(),
                registration.incarnation(),
                isReady,
                metadataCache.newest().index(),
                logDir,
                hasStoreFailed.getAsBoolean(),
                false);
        long sentNs = clock.monotonicNs();
        lastSentNs = sentNs;
        lastSentState = logDir.state();
        var local = localHandler.apply(request);
        if (local.result() != QuorumMessages.HeartbeatResult.NOT_LEADING) {
            applyResult(request, sentNs, local);
            return;
        }
        int node = controllerLocator.nextHeartbeatTarget(awaitedNodes);
        if (node == ControllerLocator.UNKNOWN) return;
        awaitedNodes.add(node);
        lastTarget = node;
        peerChannels
                .channelTo(node, PeerChannels.Purpose.HEARTBEATS)
                .send(PeerApi.HEARTBEAT, request.encode(), INTERVAL.multipliedBy(2))
                .thenAccept(result -> {
                    awaitedNodes.remove(node);
                    switch (result) {
                        case RpcResult.Response(var responder, var body) -> {
                            stoppedNodes.remove(node);
                            controllerLocator.onMaxLevel(node, responder.maxLevel());
                            onResponse(request, node, sentNs, HeartbeatResponse.decode(body));
                        }
                        case RpcResult.Failed(var kind, var _) -> {
                            if (kind == FailureKind.CONNECTION_REFUSED) stoppedNodes.add(node);
                            else stoppedNodes.remove(node);
                            controllerLocator.invalidate(node);
                        }
                    }
                });
    }

    /// A new controller does not have to wait until a heartbeat to its predecessor has timed out. Nor does the search
    /// for it wait longer than [#SEARCH_INTERVAL] for one node.
    private boolean mustAwaitResponse() {
        int controller = controllerLocator.controllerId();
        if (controller != ControllerLocator.UNKNOWN) return awaitedNodes.contains(controller);
        return awaitedNodes.contains(lastTarget) && !hasPassed(SEARCH_INTERVAL);
    }

    /// Whether the latest heartbeat was sent at least this long ago.
    private boolean hasPassed(Duration time) {
        return clock.monotonicNs() - lastSentNs >= time.toNanos();
    }

    private void onResponse(HeartbeatRequest sent, int node, long sentNs, HeartbeatResponse response) {
        boolean isLeading = response.result() != QuorumMessages.HeartbeatResult.NOT_LEADING;
        // a node that names itself, but does not lead, is not the controller yet or any more
        controllerLocator.onResponse(
                node, isLeading || response.leader() != node ? response.leader() : ControllerLocator.UNKNOWN);
        if (isLeading) applyResult(sent, sentNs, response);
        else if (!isClosed) quorumLoop.schedule(RETRY_DELAY.toNanos(), this::send);
    }

    private void applyResult(HeartbeatRequest sent, long sentNs, HeartbeatResponse response) {
        switch (response.result()) {
            case ALIVE -> {
                long atNs = sentNs
                        - Duration.ofMillis(Math.min(response.quorumContactAgeMs(), 3_600_000))
                                .toNanos();
                if (atNs - lastContacts.latest().atNs() > 0)
                    lastContacts = new QuorumContacts(new QuorumContact(atNs, response.index()), lastContacts.latest());
                controllerListener.accept(response.leader());
                if (isReady && !sent.isReady()) send();
            }
            case UNKNOWN ->
                onRemoved(
                        sent,
                        Level.WARN,
                        "this node, %d, was removed from the cluster; with an empty data directory it can join again"
                                .formatted(sent.node()));
            case REPLACED ->
                onRemoved(
                        sent,
                        Level.ERROR,
                        "another process runs as node %d now; was its data directory copied?".formatted(sent.node()));
            case NOT_LEADING -> {}
        }
    }

    /// Only if the metadata confirms it: a controller with an older disk has forgotten the registration.
    private void onRemoved(HeartbeatRequest sent, Level level, String why) {
        if (metadataCache.newest().hasIncarnation(sent.node(), sent.incarnation())) return;
        if (removed.complete(why)) LOG.atLevel(level).log("{}", why);
        isClosed = true;
    }
}
