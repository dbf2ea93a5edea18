package io.millrace.quorum;

import io.millrace.metadata.controller.VoterSelection;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.log.DivergedLogException;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.RaftTransport;
import io.millrace.quorum.log.UnusableLogException;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcCaller;
import io.millrace.rpc.RpcResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs this node as a voter of the metadata quorum: opens its Raft log when the controller requests that, deletes
/// it when the node is not a voter any more, and sends and receives Raft messages.
///
/// Calls into Raft may block, so they run on the threads of `VoterStorage`.
final class LocalVoter implements RaftTransport, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LocalVoter.class);

    private static final Duration RPC_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SNAPSHOT_RPC_TIMEOUT = Duration.ofSeconds(30);

    /// The time between the elections that the remaining voters start when the leader has ended.
    private static final long CANDIDATE_DELAY_NS = 200_000_000;

    /// How often a log that was closed because of a full disk is tried again.
    private static final long REOPEN_DELAY_NS = 10_000_000_000L;

    /// How often an incomplete log is tried again, which needs a snapshot of another voter.
    private static final long INCOMPLETE_LOG_DELAY_NS = 1_000_000_000L;

    /// How long a log stays closed after it has found that this node is not a voter.
    private static final long RESTART_DELAY_NS = 1_000_000_000L;

    /// Within this time, the only voter has elected itself and read its log.
    private static final long SELF_ELECTION_NS = 30_000_000_000L;

    /// Larger messages are snapshots, which take longer.
    private static final int LARGE_MESSAGE_BYTES = 1 << 20;

    /// The response to [PeerApi#START_VOTER]. Its content has no meaning.
    private static final ByteBuffer STARTED = ByteBuffer.allocate(1);

    private final QuorumContext context;
    private final Quorum quorum;
    private final Loop quorumLoop;
    private final PeerChannels peerChannels;
    private final VoterRetirement retirement;
    private final FormerVoters formerVoters;
    private volatile @Nullable MetadataLog log;

    /// Why the log could not be used when it was opened last. Logged once. Written by the thread that opens it.
    private volatile String lastDefect = "";

    /// Written by the quorum loop or a thread for Raft messages, and read by the thread that closes the quorum.
    private volatile boolean hasDiverged;

    /// Shared by the thread that opens the log and the threads that handle Raft messages, as is
    /// `hasHandledMessage`.
    private volatile long openedNs;

    private volatile boolean hasHandledMessage;

    /// Accessed on the quorum loop only.
    private boolean isHandingOver;

    /// @param mayRetire asks the controller whether this node may delete its Raft log
    LocalVoter(
            QuorumContext context,
            Quorum quorum,
            Loop quorumLoop,
            Clock clock,
            PeerChannels peerChannels,
            Supplier<Promise<Boolean>> mayRetire) {
        this.context = context;
        this.quorum = quorum;
        this.quorumLoop = quorumLoop;
        this.peerChannels = peerChannels;
        this.retirement = new VoterRetirement(clock, mayRetire, this::retire);
        this.formerVoters = new FormerVoters(quorumLoop, peerChannels);
    }

    /// Opens the Raft log if this node was a voter before, or is the first node of its cluster. If the log cannot
    /// be used, but there are other voters, this node continues without voting. Must not be called on an event
    /// loop.
    void open() throws IOException {
        if (!context.storage().hasLog() && !mayBootstrap()) return;
        try {
            openLog();
        } catch (UnusableLogException e) {
            boolean isRepeated = lastDefect.equals(e.getMessage());
            lastDefect = String.valueOf(e.getMessage());
            if (!isRepeated) LOG.error("{}", lastDefect);
            quorumLoop.execute(quorum::detachLog); // it may have read its snapshot
            if (e.isTemporary()) quorumLoop.execute(() -> reopenLog(INCOMPLETE_LOG_DELAY_NS));
        }
    }

    /// Whether a new log may start with this node as the only voter: only while it has never known another node.
    /// Otherwise there could be two clusters with the same id.
    private boolean mayBootstrap() {
        return context.isFirst() && peers().isEmpty();
    }

    private synchronized void openLog() throws IOException {
        if (log != null) return;
        var opened = context.storage().createLog(mayBootstrap(), this);
        openedNs = quorum.clock().monotonicNs();
        // set before the log is open, because other voters may send messages to it at once
        log = opened;
        boolean isOpen = false;
        try {
            quorum.attachLog(opened);
            isOpen = true;
        } finally {
            if (!isOpen) log = null;
        }
    }

    /// The Raft log, while this node has one.
    @Nullable
    MetadataLog log() {
        return log;
    }

    /// Registers the handlers of Raft messages and of the request to become a voter.
    void registerHandlers() {
        context.peerServer().registerHandler(PeerApi.RAFT, (caller, body) -> {
            var message = ByteBuffer.allocate(body.remaining()).put(body).flip();
            return runBlocking(caller, () -> handleRaftMessage(caller.nodeId(), message));
        });
        context.peerServer().registerHandler(PeerApi.START_VOTER, (caller, _) -> {
            var response = new Promise<ByteBuffer>();
            quorumLoop.execute(() -> {
                boolean mayStart = retirement.onStartRequested();
                var ended = detachEndedLog();
                runBlocking(caller, () -> startVoter(mayStart, ended), response);
            });
            return response;
        });
    }

    /// The Raft log, if it has stopped by itself: the other voters removed this node for a while. Runs on the
    /// quorum loop.
    private @Nullable MetadataLog detachEndedLog() {
        var ended = log;
        if (ended == null || !ended.hasEnded()) return null;
        quorum.detachLog();
        return ended;
    }

    /// @param mayStart false while the previous Raft log is being deleted
    /// @param ended    the previous Raft log if it has stopped by itself; closed first, since the new
    ///                 one recovers from the same files
    private ByteBuffer startVoter(boolean mayStart, @Nullable MetadataLog ended) throws IOException {
        if (!mayStart) throw new IOException("this node is still deleting its previous metadata log");
        if (ended != null) closeLog(ended);
        openLog();
        return STARTED.duplicate();
    }

    /// Reopens the Raft log, which has stopped because this node is not in its voter set. The leader may be adding
    /// this node just now, and then there is no majority without it. Only [VoterRetirement] ends a log for good.
    /// Runs on the quorum loop.
    void restartEndedLog() {
        quorumLoop.schedule(RESTART_DELAY_NS, () -> {
            var ended = quorum.isClosing() ? null : detachEndedLog();
            if (ended != null) context.storage().execute(() -> restart(ended));
        });
    }

    private synchronized void restart(MetadataLog ended) {
        if (!ended.equals(log)) return;
        closeLog(ended);
        if (!quorum.isClosing()) openIfSpace();
    }

    /// Closes the Raft log after a failure: it would stay the leader, although it can write nothing. Runs on the
    /// quorum loop.
    void closeFailedLog() {
        var ended = detachEndedLog();
        if (ended != null) context.storage().execute(() -> closeLog(ended));
    }

    /// Reopens the Raft log, which was closed because the disk was full, as soon as there is space. The other
    /// voters still count this node and do not ask it to start again. Runs on the quorum loop.
    void reopenLog() {
        reopenLog(REOPEN_DELAY_NS);
    }

    private void reopenLog(long delayNs) {
        quorumLoop.schedule(delayNs, () -> {
            if (!quorum.isClosing()) context.storage().execute(this::openIfSpace);
        });
    }

    private void openIfSpace() {
        try {
            if (context.storage().hasSpace()) {
                open();
                return;
            }
            LOG.debug("the metadata log in {} stays closed until the disk has free space", context.storage());
        } catch (IOException e) {
            LOG.warn("cannot reopen the metadata log in {} yet", context.storage(), e);
        } catch (RejectedExecutionException e) {
            LOG.debug("this node has stopped while it was reopening its metadata log", e);
            return;
        }
        try {
            quorumLoop.execute(this::reopenLog);
        } catch (RejectedExecutionException e) {
            LOG.debug("this node stopped before it could reopen its metadata log", e);
        }
    }

    private synchronized void closeLog(MetadataLog ended) {
        if (!ended.equals(log)) return;
        ended.close();
        log = null;
    }

    /// Lets an active voter lead instead of this node. Runs on the quorum loop.
    void handOver() {
        var open = log;
        if (open == null || isHandingOver) return;
        isHandingOver = true;
        var image = quorum.image();
        var candidates = image.nodes().stream()
                .filter(Node::isActive)
                .map(Node::id)
                .filter(id -> id != context.nodeId() && VoterSelection.isCandidate(image, id))
                .toList();
        context.storage().execute(() -> {
            open.transferLeadership(candidates);
            try {
                quorumLoop.execute(() -> isHandingOver = false);
            } catch (RejectedExecutionException e) {
                LOG.debug("this node stopped while it handed over the metadata log", e);
            }
        });
    }

    private ByteBuffer handleRaftMessage(int sender, ByteBuffer message) throws IOException {
        var open = log;
        if (open == null) throw new IOException("this node is not a voter");
        if (hasDiverged) throw new IOException("the metadata log of this node has diverged");
        try {
            checkSender(open, sender);
            hasHandledMessage = true;
            return open.handleMessage(message);
        } catch (DivergedLogException e) {
            hasDiverged = true;
            quorum.onDiverged();
            throw e;
        }
    }

    /// Throws if this log is from before the cluster grew: its node is the only voter, and has never heard of the
    /// sender. The registration of a voter is committed before it gets a log.
    private void checkSender(MetadataLog open, int sender) throws IOException {
        var image = quorum.image();
        if (hasHandledMessage && image.hasEverHadNode(sender)) return;
        var state = open.state();
        if (!state.voters().equals(List.of(context.nodeId()))) return;
        boolean isLeading = state.leader() == context.nodeId() && image.index() >= state.committedIndex();
        if (isLeading && !image.hasEverHadNode(sender))
            throw new DivergedLogException("node " + sender + " is unknown here");
        // a log that is being copied passes through this state too
        if (!isLeading && !hasHandledMessage && quorum.clock().monotonicNs() - openedNs < SELF_ELECTION_NS)
            throw new IOException("this node has not read its metadata yet");
    }

    void markDiverged() {
        hasDiverged = true;
    }

    boolean hasDiverged() {
        return hasDiverged;
    }

    /// Call this when the log is closed, before the node starts again.
    void setLogAsideIfDiverged() {
        if (!hasDiverged) return;
        try {
            context.storage().setLogAside();
            LOG.warn("the metadata log in {} is set aside, and is copied anew", context.storage());
        } catch (IOException e) {
            LOG.error("cannot set the metadata log in {} aside", context.storage(), e);
        }
    }

    /// Handles a request on a storage thread.
    private interface BlockingCall {
        ByteBuffer call() throws IOException;
    }

    /// Runs `work` on a storage thread. The response begins with a byte: 1 before its result, 0 before its error
    /// message.
    private Promise<ByteBuffer> runBlocking(RpcCaller caller, BlockingCall work) {
        var response = new Promise<ByteBuffer>();
        runBlocking(caller, work, response);
        return response;
    }

    private void runBlocking(RpcCaller caller, BlockingCall work, Promise<ByteBuffer> response) {
        var loop = caller.connection().loop();
        context.storage().execute(() -> {
            var bytes = encodeResult(work);
            try {
                loop.execute(() -> response.complete(bytes));
            } catch (RejectedExecutionException e) {
                LOG.debug("this node stopped before it could respond to a voter", e);
            }
        });
    }

    private static ByteBuffer encodeResult(BlockingCall work) {
        try {
            var bytes = work.call();
            return ByteBuffer.allocate(1 + bytes.remaining())
                    .put((byte) 1)
                    .put(bytes)
                    .flip();
        } catch (IOException | RuntimeException e) {
            LOG.debug("the request of a voter failed", e);
            var why = String.valueOf(e.getMessage()).getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.allocate(1 + why.length).put((byte) 0).put(why).flip();
        }
    }

    /// The result, or the error of the other side as an exception.
    static ByteBuffer decodeResult(ByteBuffer response) throws IOException {
        if (response.hasRemaining() && response.get() == 1) return response.slice();
        throw new IOException(StandardCharsets.UTF_8.decode(response).toString());
    }

    @Override
    public ByteBuffer send(int node, ByteBuffer message) throws IOException {
        var channel = peerChannels.channelTo(node, PeerChannels.Purpose.RAFT);
        var timeout = message.remaining() > LARGE_MESSAGE_BYTES ? SNAPSHOT_RPC_TIMEOUT : RPC_TIMEOUT;
        var open = log;
        if (open != null) timeout = Collections.max(List.of(timeout, open.electionTimeout()));
        return switch (channel.sendFromAnyThread(PeerApi.RAFT, message, timeout).join()) {
            case RpcResult.Response(var _, var body) -> decodeResult(body);
            case RpcResult.Failed(var _, var reason) ->
                throw new IOException("node %d did not respond: %s".formatted(node, reason));
        };
    }

    @Override
    public List<Integer> peers() {
        return context.peerAddresses().others();
    }

    /// Ends the wait for an overdue leader. A raised election timeout allows for voters that are all slow, and not
    /// for a leader that is silent while the others hear each other. Runs on the quorum loop.
    ///
    /// @param isSilent whether most voters cannot reach a node
    void replaceLeaderIf(IntPredicate isSilent) {
        var open = log;
        if (open != null) open.overdueLeader().stream().filter(isSilent).forEach(this::onLeaderGone);
    }

    /// The Raft leader has ended, or is cut off. The remaining voters start elections one after the other, a
    /// little apart, so that they do not split the votes.
    void onLeaderGone(int leader) {
        var open = log;
        if (open == null) return;
        var remaining =
                open.state().voters().stream().filter(voter -> voter != leader).toList();
        int rank = remaining.indexOf(context.nodeId());
        if (rank < 0) return;
        quorumLoop.schedule(
                rank * CANDIDATE_DELAY_NS,
                () -> context.storage().execute(() -> {
                    int currentLeader = open.state().leader();
                    if (currentLeader == leader || currentLeader == -1) open.startElection();
                }));
    }

    /// Deletes the Raft log when the node is not a voter any more. Only the controller's image counts for that:
    /// the node's own log may be outdated. Runs on the quorum loop.
    ///
    /// @param image the current image of the controller
    void onControllerImage(ClusterImage image) {
        var voters = image.properties().voters();
        retirement.onVotersChanged(log == null || voters.isEmpty() || voters.contains(context.nodeId()));
        if (log != null && voters.contains(context.nodeId())) formerVoters.contact(image);
    }

    private void retire() {
        quorum.detachLog();
        context.storage().execute(() -> {
            deleteLog();
            try {
                quorumLoop.execute(this::onLogDeleted);
            } catch (RejectedExecutionException e) {
                LOG.debug("this node stopped while it deleted its metadata log", e);
            }
        });
    }

    private void onLogDeleted() {
        quorum.detachLog(); // one that was being restarted
        retirement.onRetired();
    }

    /// Deletes the Raft log. If it stayed, the node could vote again after a restart although it is not a voter.
    private synchronized void deleteLog() {
        var open = log;
        if (open == null) return;
        open.close();
        log = null;
        try {
            context.storage().deleteLog();
            LOG.info("this node is no longer a voter; its metadata log is deleted");
        } catch (IOException e) {
            LOG.warn(
                    "cannot delete the metadata log in {}; delete it before this node starts again",
                    context.storage(),
                    e);
        }
    }

    @Override
    public void close() {
        context.storage().close();
    }
}
