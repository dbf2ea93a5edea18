package io.millrace.quorum;

import io.millrace.metadata.command.ClusterCommand.CreateCluster;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.controller.Controller;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Fork;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.net.Loop;
import io.millrace.quorum.image.ImageWorker;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.log.MetadataLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The metadata quorum as one node sees it: holds the current metadata image, and changes it through the
/// controller.
///
/// Some nodes are voters of the metadata log. The Raft leader among them is the controller. Every node accepts
/// commands: the controller decides them ([LocalController]), the other nodes forward them to it ([QuorumPeers]).
///
/// Invariants: [#image] never moves backwards, and is the same on every node at the same index. A response is only
/// passed on when this node's image includes everything that it depends on.
public final class Quorum implements AutoCloseable {

    /// No controller fences a silent node sooner; see [QuorumContext#sessionTimeout].
    ///
    /// A node that is cut off cannot know the setting of the next controller. So whether a contact with the quorum
    /// is recent depends on this minimum, never on the node's own setting.
    public static final Duration MIN_SESSION_TIMEOUT = Duration.ofMillis(2_500);

    /// A node whose last contact with the quorum is older acknowledges nothing.
    public static final Duration CONTACT_TIMEOUT = MIN_SESSION_TIMEOUT.dividedBy(2);

    private static final int MAX_RETRIES = 3;
    private static final long RETRY_TIMEOUT_NS = ControllerForwarder.RETRY_TIMEOUT.toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(Quorum.class);

    private final Controller controller;
    private final String clusterId;
    private final Loop quorumLoop;
    private final Clock clock;
    private final Executor threads;
    private final MetadataCache metadataCache;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final CompletableFuture<Void> diverged = new CompletableFuture<>();
    private volatile boolean isDivergedLogReleased;

    /// The forks in this node's own Raft log. Written on the quorum loop, read by the thread that starts the node.
    private volatile List<Fork> loggedForks = List.of();

    /// The Raft log that [#close] has to close.
    private volatile @Nullable MetadataLog open;

    /// A log that another thread is opening when [#close] begins is closed by that thread.
    private volatile boolean isClosing;

    // Accessed on the quorum loop only:
    private @Nullable LocalLog localLog;

    /// The log that was detached last. It may still call its listener; these calls are ignored.
    private @Nullable LocalLog detachedLog;
    private @Nullable QuorumPeers peers;
    private boolean isClosed;

    /// Set by the thread that starts the node, and read by the event loops.
    private volatile MemoryAccount memory = MemoryAccount.UNLIMITED;

    /// This node's own Raft log, while it is a voter, with the controller and the recent entries on top of it.
    private record LocalLog(MetadataLog log, LocalController localController, RecentEntries recentEntries) {}

    private Quorum(Controller controller, String clusterId, Loop quorumLoop, Clock clock, Executor threads) {
        this.threads = threads;
        this.controller = controller;
        this.clusterId = clusterId;
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.metadataCache = new MetadataCache(quorumLoop);
    }

    /// Starts a quorum with this node as the only voter: opens the log, reads it, and waits until this node is the
    /// leader. A new log starts with the cluster id. Blocks, so it must not be called on an event loop.
    ///
    /// @param clusterId  the expected cluster id of the log
    /// @param quorumLoop the event loop on which commands are decided
    /// @throws IOException when the log cannot be opened or read, belongs to another cluster, or has no leader in
    ///                     time; everything is closed then
    public static Quorum start(
            MetadataLog log, Controller controller, String clusterId, Loop quorumLoop, Clock clock, Duration timeout)
            throws IOException {
        if (quorumLoop.inEventLoop()) throw new IllegalStateException("a quorum must not be started on an event loop");
        var quorum = open(log, controller, clusterId, quorumLoop, clock);
        try {
            quorum.awaitReady(timeout);
            return quorum;
        } catch (IOException | RuntimeException e) {
            quorum.close();
            throw e;
        }
    }

    /// The same as [#start], but does not wait until this node is the leader.
    static Quorum open(MetadataLog log, Controller controller, String clusterId, Loop quorumLoop, Clock clock)
            throws IOException {
        var quorum = new Quorum(controller, clusterId, quorumLoop, clock, quorumLoop);
        try {
            quorum.attachLog(log);
            return quorum;
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
    }

    /// Starts the quorum of a node in a cluster. It fetches its metadata from the other nodes. Only the first node
    /// of a new cluster waits until the cluster is created.
    ///
    /// @throws IOException when this node's own Raft log cannot be opened or read; everything is closed then
    public static Quorum join(
            QuorumContext context, Controller controller, Loop quorumLoop, Clock clock, Duration timeout)
            throws IOException {
        var quorum = open(context, controller, quorumLoop, clock);
        try {
            boolean isAlone =
                    context.isFirst() && context.peerAddresses().others().isEmpty();
            if (isAlone) quorum.awaitReady(timeout);
            return quorum;
        } catch (IOException | RuntimeException e) {
            quorum.close();
            throw e;
        }
    }

    /// The same as [#join], but waits for nothing except opening the Raft log of this node.
    public static Quorum open(QuorumContext context, Controller controller, Loop quorumLoop, Clock clock)
            throws IOException {
        if (quorumLoop.inEventLoop()) throw new IllegalStateException("a quorum must not be started on an event loop");
        var quorum = new Quorum(controller, context.clusterId(), quorumLoop, clock, context.storage());
        var quorumPeers = new QuorumPeers(quorum, context, quorumLoop, clock, quorum.metadataCache);
        quorum.peers = quorumPeers;
        try {
            quorumPeers.open();
            return quorum;
        } catch (IOException | RuntimeException e) {
            quorum.close();
            throw e;
        }
    }

    private void awaitReady(Duration timeout) throws IOException {
        try {
            ready.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            throw new IOException(
                    "no controller was elected within %s s: more than half of the voters must be running; start the other"
                                    .formatted(timeout.toMillis() / 1000.0)
                            + " nodes",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for the metadata log", e);
        } catch (ExecutionException e) {
            var cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(cause.getMessage(), cause);
        }
    }

    /// The newest image that this node knows. Thread-safe.
    public ClusterImage image() {
        return metadataCache.newest();
    }

    /// An image with a larger index than `index`: at once if there is one, else as soon as it is published.
    ///
    /// @param loop the event loop of the calling thread, on which the promise completes
    public Promise<ClusterImage> imageAfter(long index, Loop loop) {
        return metadataCache.imageAfter(index, loop);
    }

    /// From now on, settings, quotas, users and ACLs count in this account, and clients add only those that fit.
    public void countSettingsIn(MemoryAccount account) {
        account.track(() -> image().settingsBytes());
        memory = account;
    }

    /// Sends a command to the controller, wherever that is. The response is a [ControllerResponse.Refused] with a
    /// retriable error code if there is no controller for some time, if it stops being the controller before the
    /// result is committed, or if it is overloaded.
    ///
    /// @param loop the event loop of the calling thread, on which the promise completes
    public Promise<ControllerResponse> submit(ControllerCommand command, Loop loop) {
        return submit(command, loop, Requester.NODE);
    }

    /// The same for the command of a client. Once the client has given up, the command is not sent any more.
    public Promise<ControllerResponse> submit(ControllerCommand command, Loop loop, Requester requester) {
        var refusal = Requester.NODE.equals(requester) ? null : SettingsHeapCheck.refusal(command, image(), memory);
        if (refusal != null) return Promise.completed(refusal);
        var promise = new Promise<ControllerResponse>();
        Consumer<ControllerResponse> callback = response -> MetadataCache.completeOn(promise, response, loop);
        if (quorumLoop.inEventLoop()) route(command, requester, callback);
        else quorumLoop.execute(() -> route(command, requester, callback));
        return promise;
    }

    /// As [#submit], but sends the command again if the controller changes before it responds. That is for
    /// commands that may be applied twice and that Kafka's clients do not retry, since Kafka's brokers do it for
    /// them.
    public Promise<ControllerResponse> submitWithRetries(ControllerCommand command, Loop loop) {
        return submitWithRetries(command, loop, Requester.NODE);
    }

    /// The same for the command of a client.
    public Promise<ControllerResponse> submitWithRetries(ControllerCommand command, Loop loop, Requester requester) {
        return submitWithRetries(command, loop, requester, MAX_RETRIES, clock.monotonicNs() + RETRY_TIMEOUT_NS);
    }

    private Promise<ControllerResponse> submitWithRetries(
            ControllerCommand command, Loop loop, Requester requester, int retries, long deadlineNs) {
        return submit(command, loop, requester).flatMap(response -> {
            boolean hasControllerChanged =
                    response instanceof Refused(var code, var _) && code == Errors.NOT_CONTROLLER;
            return hasControllerChanged && retries > 0 && clock.monotonicNs() - deadlineNs < 0
                    ? submitWithRetries(command, loop, requester, retries - 1, deadlineNs)
                    : Promise.completed(response);
        });
    }

    private void route(ControllerCommand command, Requester requester, Consumer<ControllerResponse> callback) {
        if (requester.hasGivenUp()) {
            callback.accept(ControllerForwarder.ABANDONED);
            return;
        }
        if (tryDecide(command, callback)) return;
        if (peers == null || isClosed) callback.accept(LocalController.notController());
        else peers.forward(command, requester, callback);
    }

    /// Decides a command if this node is the controller; otherwise does nothing and returns false. Runs on the
    /// quorum loop.
    boolean tryDecide(ControllerCommand command, Consumer<ControllerResponse> callback) {
        if (localLog == null || !localLog.localController().isLeading()) return false;
        var controller = localLog.localController();
        if (peers == null) controller.decide(command, callback);
        else peers.decide(command, controller, callback);
        return true;
    }

    /// Completes when this node has metadata that the quorum has lost. It has to start again then, since its image
    /// cannot move backwards.
    public CompletableFuture<Void> diverged() {
        return diverged;
    }

    /// Whether the disks of this node depend on metadata that has [#diverged]. Before its registration, a node may
    /// only have fetched that from another node. Thread-safe.
    public boolean hasLostOwnMetadata() {
        return diverged.isDone() && (peers().isRegistered() || peers().voter().hasDiverged());
    }

    /// Whether this node is a voter whose log Raft has not compared since the last loss. Thread-safe.
    boolean mayHaveDiverged(int node) {
        var properties = image().properties();
        return properties.voters().contains(node)
                && peers().votersOfOwnLog().contains(node)
                && !properties.lastLossyFork().map(loggedForks::contains).orElse(true);
    }

    /// Lets [#close] set a diverged Raft log aside: what this node still needs of it is saved. Thread-safe.
    public void releaseDivergedLog() {
        isDivergedLogReleased = true;
    }

    /// The controller has sent an image that does not continue the image of this node. Runs on the quorum loop.
    void onDivergedFrom(ClusterImage image) {
        // otherwise each start would end here, before Raft has compared the logs
        if (History.isRecorded(image)
                && image.properties().voters().size() > 1
                && History.of(image).hasDivergedFrom(imageOfLog()))
            peers().voter().markDiverged();
        onDiverged();
    }

    /// Thread-safe.
    void onDiverged() {
        if (diverged.complete(null)) LOG.error("""
                    the metadata of this node has diverged from that of the other voters, because a disk has returned \
                    in an earlier state. This node starts again with their metadata. Check the latest changes of \
                    topics, settings, users and ACLs""");
    }

    /// The other nodes. Only available after [#join].
    public QuorumPeers peers() {
        return Objects.requireNonNull(peers, "a quorum with a single voter has no peers");
    }

    /// Whether this node is the controller. Runs on the quorum loop.
    boolean isController() {
        return localLog != null && localLog.localController().isLeading();
    }

    /// The latest committed entries of this node's own Raft log; null when it is not a voter. Runs on the quorum
    /// loop.
    @Nullable
    RecentEntries recentEntries() {
        return localLog == null ? null : localLog.recentEntries();
    }

    /// The state of this node's own Raft log; null when it is not a voter. Runs on the quorum loop.
    MetadataLog.@Nullable State state() {
        return localLog == null ? null : localLog.log().state();
    }

    /// Workers do not wait for each other.
    ImageWorker newWorker() {
        return new ImageWorker(quorumLoop, threads);
    }

    /// The image of this node's own Raft log; empty when it is not a voter. Runs on the quorum loop.
    ClusterImage imageOfLog() {
        return localLog == null
                ? ClusterImage.EMPTY
                : localLog.localController().committedImage();
    }

    Clock clock() {
        return clock;
    }

    /// Whether [#close] has begun. Thread-safe.
    boolean isClosing() {
        return isClosing;
    }

    /// Opens `log` and makes this node a voter with it. Reads the log to its end, so it must not be called on an
    /// event loop.
    void attachLog(MetadataLog log) throws IOException {
        var opened = new LocalLog(
                log,
                new LocalController(log, controller, quorumLoop, clock, newWorker(), this::publish),
                new RecentEntries());
        log.start(new MetadataLoader(new LogListener(opened)));
        open = log;
        if (isClosing) log.close();
    }

    /// Detaches the Raft log, because this node is not a voter any more. The caller has to close the log.
    void detachLog() {
        if (localLog == null) return;
        detachedLog = localLog;
        localLog = null;
        open = null;
        detachedLog.localController().endTerm();
    }

    /// Publishes an image from any source, if it is newer. Runs on the quorum loop.
    void publish(ClusterImage image) {
        if (diverged.isDone()) return;
        metadataCache.publish(image);
        if (peers != null) peers.onNewImage(image);
    }

    /// Closes the quorum. Pending commands are refused; promises of [#imageAfter] never complete.
    @Override
    public void close() {
        isClosing = true;
        var log = open;
        if (log != null) log.close();
        if (peers != null && isDivergedLogReleased) peers.voter().setLogAsideIfDiverged();
        ready.completeExceptionally(new IOException("the metadata log is closed"));
        try {
            quorumLoop.execute(this::closeOnLoop);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop stopped before the quorum; there are no pending commands", e);
        }
    }

    private void closeOnLoop() {
        isClosed = true;
        if (localLog != null) localLog.localController().endTerm();
        if (peers != null) peers.close();
    }

    /// Passes the events of one Raft log from its threads to the quorum loop.
    private final class LogListener implements MetadataLoader.Listener {

        private final LocalLog source;

        LogListener(LocalLog source) {
            this.source = source;
        }

        private void runOnQuorumLoop(Runnable work) {
            quorumLoop.execute(() -> {
                if (isClosed || source.equals(detachedLog)) return;
                localLog = source;
                work.run();
            });
        }

        @Override
        public void onApplied(MetadataLoader.Applied applied) {
            runOnQuorumLoop(() -> {
                long index = applied.image().index();
                boolean isComparable = applied.entries() == null || History.isRecorded(applied.image());
                if (isComparable && History.of(applied.image()).hasDivergedFrom(image())) onDiverged();
                long maxBytes = RecentEntries.maxBytes(applied.image());
                if (applied.entries() == null) source.recentEntries().reset(index);
                else applied.entries().forEach(entry -> source.recentEntries().add(entry, maxBytes));
                source.recentEntries().advance(index);
                loggedForks = applied.image().properties().forks();
                source.localController().onCommitted(applied);
            });
        }

        @Override
        public void onBecameLeader(long term) {
            runOnQuorumLoop(() -> {
                source.localController().startTerm(term, peers != null && !peers.isRegistered());
                if (peers != null) peers.onBecameController(source.log(), source.localController());
                ensureClusterCreated();
            });
        }

        @Override
        public void onLeadershipLost() {
            runOnQuorumLoop(() -> {
                source.localController().endTerm();
                if (peers != null) peers.onControllerRoleLost();
            });
        }

        @Override
        public void onLeaderChanged(int node) {
            runOnQuorumLoop(() -> {
                if (peers != null) peers.onLeaderChanged(node);
            });
        }

        @Override
        public void onFailed(String why, boolean isDiskFull) {
            LOG.error(
                    "the metadata log failed and stays closed until {}: {}",
                    isDiskFull ? "the disk has free space" : "this node is restarted",
                    why);
            ready.completeExceptionally(new IOException("the metadata log failed: " + why));
            onLeadershipLost();
            runOnQuorumLoop(() -> {
                if (peers != null) peers.onLogFailed(isDiskFull);
            });
        }

        @Override
        public void onRemovedFromVoters() {
            LOG.info("the other voters have removed this node from the quorum");
            onLeadershipLost();
            runOnQuorumLoop(() -> {
                if (peers != null) peers.onRemovedFromVoters();
            });
        }
    }

    /// Creates the cluster if the log is new, and checks that the log belongs to the expected cluster.
    private void ensureClusterCreated() {
        var actualId = image().clusterId();
        if (actualId.isEmpty()) {
            tryDecide(new CreateCluster(clusterId), this::onClusterCreated);
        } else if (actualId.equals(clusterId)) {
            ready.complete(null);
        } else {
            ready.completeExceptionally(new IOException(
                    "the metadata log is that of cluster %s, not of %s".formatted(actualId, clusterId)));
        }
    }

    /// If the command was refused or lost, it is retried: at once, or when the next term starts.
    private void onClusterCreated(ControllerResponse response) {
        if (!(response instanceof Refused(var code, var message))) {
            ready.complete(null);
            return;
        }
        LOG.warn("cannot create the cluster: {} {}", code, message);
        if (isController()) quorumLoop.execute(this::ensureClusterCreated);
    }
}
