package io.millrace.quorum;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.NodeCommand;
import io.millrace.metadata.command.codec.ControllerCommandCodec;
import io.millrace.metadata.command.codec.ControllerResponseCodec;
import io.millrace.metadata.image.Fork;
import io.millrace.metadata.image.Node;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.balance.PlanRequest;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.PeerServer;
import io.millrace.rpc.RpcCaller;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the requests of other nodes to the quorum of this one. They arrive on the event loops of their
/// connections and are processed on the quorum loop.
final class QuorumRequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(QuorumRequestHandler.class);

    private static final long NS_PER_MS = 1_000_000;
    private static final int MAX_WAIT_MS = 10_000;

    /// A long poll that waits for newer metadata.
    private record WaitingFetch(QuorumMessages.FetchMetadataRequest request, Promise<ByteBuffer> response) {}

    private final QuorumPeers peers;
    private final Quorum quorum;
    private final Loop quorumLoop;
    private final Clock clock;
    private final FullImages fullImages;
    private final Set<WaitingFetch> waitingFetches = new LinkedHashSet<>();

    /// The nodes that fetch metadata from this one, by id.
    private final Map<Integer, Observer> observers = new HashMap<>();

    /// The metadata index of a node at its last fetch, and when that was.
    private record Observer(long index, long lastFetchNs) {}

    QuorumRequestHandler(QuorumPeers peers, Quorum quorum, Loop quorumLoop, Clock clock) {
        this.peers = peers;
        this.quorum = quorum;
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.fullImages = new FullImages(quorum::image, this::leaderOfImage, quorum.newWorker());
    }

    void registerHandlers(PeerServer server, PeerAddresses addresses) {
        server.registerHandler(PeerApi.CONTROLLER_COMMAND, (caller, body) -> {
            var command = ControllerCommandCodec.decode(copy(body));
            boolean isMember = caller.nodeId() >= 0;
            if (!isMember && !(command instanceof NodeCommand.AllocateNodeId)) {
                throw new IllegalArgumentException("a node that has not joined the cluster may only request a node id");
            }
            return callOnQuorumLoop(caller, () -> handleCommand(isMember, command));
        });
        server.registerHandler(PeerApi.FETCH_METADATA, (caller, body) -> {
            var request = QuorumMessages.FetchMetadataRequest.decode(body);
            return callOnQuorumLoop(caller, () -> {
                observers.put(caller.nodeId(), new Observer(request.afterIndex(), clock.monotonicNs()));
                return handleFetch(request);
            });
        });
        server.registerHandler(
                PeerApi.MAY_RETIRE_VOTER,
                (caller, _) -> callOnQuorumLoop(
                        caller, () -> Promise.completed(encodeBoolean(peers.mayRetireVoter(caller.nodeId())))));
        server.registerHandler(
                PeerApi.DESCRIBE_QUORUM,
                (caller, _) -> callOnQuorumLoop(
                        caller,
                        () -> Promise.completed(view().encode(caller.nodeId() < 0 ? addresses.all() : List.of()))));
        server.registerHandler(PeerApi.BALANCE_PLAN, (caller, body) -> {
            var request = PlanRequest.decode(body);
            return callOnQuorumLoop(caller, () -> peers.onBalancePlanRequest(request));
        });
        server.registerHandler(PeerApi.PROBE, peers.health()::onProbe);
        server.registerHandler(PeerApi.HEARTBEAT, (caller, body) -> {
            var heartbeat = QuorumMessages.HeartbeatRequest.decode(body);
            int maxLevel = caller.maxLevel();
            watchConnection(caller);
            return callOnQuorumLoop(
                    caller,
                    () -> Promise.completed(
                            peers.onHeartbeat(heartbeat, maxLevel).encode()));
        });
    }

    private static ByteBuffer encodeBoolean(boolean value) {
        return ByteBuffer.allocate(1).put((byte) (value ? 1 : 0)).flip();
    }

    /// Watches the connection of the first heartbeat: when it closes, the process may have ended.
    private void watchConnection(RpcCaller caller) {
        if (caller.connection().attachment() != null) return;
        caller.connection().attach(this);
        caller.addCloseListener(() -> quorumLoop.execute(() -> peers.onConnectionLost(caller.nodeId())));
    }

    /// Handles a controller command. The commands of members are accepted by the controller only. A node that has
    /// not joined the cluster yet may send its command to any node, which forwards it.
    private Promise<ByteBuffer> handleCommand(boolean isMember, ControllerCommand command) {
        // the id of the first node is only known once it has registered
        boolean isTooEarly = !isMember && quorum.image().nodes().isEmpty();
        if (isTooEarly || (isMember && !quorum.isController())) {
            return Promise.completed(new QuorumMessages.CommandResponse(
                            peers.controllerId(), false, 0, QuorumMessages.FetchMetadataResponse.EMPTY)
                    .encode());
        }
        return quorum.submit(command, quorumLoop)
                .map(response -> new QuorumMessages.CommandResponse(
                                peers.controllerId(),
                                true,
                                quorum.image().index(),
                                ByteBuffer.wrap(ControllerResponseCodec.encode(response)))
                        .encode());
    }

    private Promise<ByteBuffer> handleFetch(QuorumMessages.FetchMetadataRequest request) {
        var update = updateSince(request);
        if (update != null) return update;
        if (request.maxWaitMs() <= 0) return Promise.completed(noUpdate());
        var waiting = new WaitingFetch(request, new Promise<>());
        waitingFetches.add(waiting);
        quorumLoop.schedule(Math.min(request.maxWaitMs(), MAX_WAIT_MS) * NS_PER_MS, () -> {
            if (waitingFetches.remove(waiting)) waiting.response().complete(noUpdate());
        });
        return waiting.response();
    }

    /// The state of the metadata quorum if this node is the controller; otherwise only the id of the controller.
    QuorumView view() {
        var state = quorum.state();
        if (state == null || !quorum.isController())
            return new QuorumView(peers.controllerId(), 0, 0, List.of(), List.of());
        var settled = state.settledVoters(quorum.image().properties().voters());
        var voters = settled.stream().map(id -> voter(id, state)).toList();
        var observers = quorum.image().nodes().stream()
                .map(Node::id)
                .filter(id -> !settled.contains(id))
                .sorted()
                .map(this::observer)
                .toList();
        return new QuorumView(state.leader(), state.term(), state.committedIndex(), voters, observers);
    }

    /// Raft no longer reports a voter that is leaving.
    private QuorumView.Member voter(int id, MetadataLog.State state) {
        return state.voterStatuses().stream()
                .filter(voter -> voter.node() == id)
                .map(voter -> new QuorumView.Member(id, voter.index(), voter.contactAgeMs()))
                .findFirst()
                .orElseGet(() -> observer(id));
    }

    private QuorumView.Member observer(int id) {
        var observer = observers.get(id);
        if (observer == null) return new QuorumView.Member(id, -1, Long.MAX_VALUE);
        return new QuorumView.Member(id, observer.index(), (clock.monotonicNs() - observer.lastFetchNs()) / NS_PER_MS);
    }

    /// Completes the long polls that wait for metadata, after newer metadata was published. Most of them follow
    /// the same image, and get the same records: a new topic can have thousands.
    void completeWaitingFetches() {
        if (waitingFetches.isEmpty()) return;
        var updates = new HashMap<QuorumMessages.FetchMetadataRequest, Optional<Promise<ByteBuffer>>>();
        for (var waiting : List.copyOf(waitingFetches)) {
            var request = waiting.request();
            var update = updates.computeIfAbsent(request, _ -> Optional.ofNullable(updateSince(request)));
            if (update.isPresent() && waitingFetches.remove(waiting))
                update.get().thenAccept(bytes -> waiting.response().complete(bytes.duplicate()));
        }
    }

    private ByteBuffer noUpdate() {
        return new QuorumMessages.FetchMetadataResponse(
                        peers.controllerId(),
                        QuorumMessages.UpdateKind.NONE,
                        0,
                        QuorumMessages.FetchMetadataResponse.EMPTY)
                .encode();
    }

    /// The metadata since the caller's index; null when there is none. A node without a Raft log sends its whole
    /// image, because its caller is still looking for the controller. A large image takes longer than that search.
    private @Nullable Promise<ByteBuffer> updateSince(QuorumMessages.FetchMetadataRequest request) {
        if (quorum.diverged().isDone()) return null;
        var recent = quorum.recentEntries();
        long forkId = (recent == null ? quorum.image() : quorum.imageOfLog())
                .properties()
                .forkId();
        // only whole images show whether the caller's history has diverged
        if (request.forkId() != Fork.NO_ID && request.forkId() != forkId)
            return quorum.isController() || quorum.image().index() > request.afterIndex()
                    ? fullImages.response()
                    : Promise.completed(noUpdate());
        if (recent == null && request.afterIndex() > 0 && ImageWorker.isLarge(quorum.image()))
            return Promise.completed(noUpdate());
        if (request.afterIndex() >= (recent == null ? quorum.image().index() : recent.end())) return null;
        if (recent == null) return fullImages.response();
        return recent.after(request.afterIndex())
                .map(since -> new QuorumMessages.FetchMetadataResponse(
                        peers.controllerId(), QuorumMessages.UpdateKind.RECORDS, since.index(), since.records()))
                .map(response -> Promise.completed(response.encode()))
                .orElseGet(fullImages::response);
    }

    private int leaderOfImage() {
        // the only voter is elected before it has read its log, and its image would seem to have gone back
        boolean isReplaying = !quorum.isController() && peers.isOnlyVoter();
        return isReplaying ? ControllerLocator.UNKNOWN : peers.controllerId();
    }

    /// Runs `work` on the quorum loop, and completes the promise on the event loop of the caller's connection.
    Promise<ByteBuffer> callOnQuorumLoop(RpcCaller caller, Supplier<Promise<ByteBuffer>> work) {
        var callerLoop = caller.connection().loop();
        if (quorumLoop.inEventLoop()) return work.get();
        var response = new Promise<ByteBuffer>();
        quorumLoop.execute(() ->
                work.get().thenAccept(bytes -> executeIfOpen(callerLoop, () -> response.complete(bytes))));
        return response;
    }

    /// On shutdown, a loop can end before this one, and its connections with it.
    static void executeIfOpen(Loop loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("event loop {} has ended: nobody waits for this task", loop.index(), e);
        }
    }

    private static ByteBuffer copy(ByteBuffer body) {
        return ByteBuffer.allocate(body.remaining()).put(body).flip();
    }
}
