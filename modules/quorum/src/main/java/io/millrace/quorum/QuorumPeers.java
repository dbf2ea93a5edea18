package io.millrace.quorum;

import io.millrace.metadata.command.ClusterCommand.UpdateFeatures;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.UnregisterNode;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Clock;
import io.millrace.model.LogDirStatus;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import io.millrace.net.Loop;
import io.millrace.quorum.QuorumMessages.HeartbeatRequest;
import io.millrace.quorum.QuorumMessages.HeartbeatResponse;
import io.millrace.quorum.balance.BalanceContext;
import io.millrace.quorum.balance.ClusterBalancer;
import io.millrace.quorum.balance.DiskAwareElections;
import io.millrace.quorum.balance.DiskQuotaMonitor;
import io.millrace.quorum.balance.ElectionContext;
import io.millrace.quorum.balance.LeaderlessPartitions;
import io.millrace.quorum.balance.LoadQuery;
import io.millrace.quorum.balance.LogQuery;
import io.millrace.quorum.balance.LogReport;
import io.millrace.quorum.balance.NodeAbsences;
import io.millrace.quorum.balance.NodeLoadCodec;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Connects the quorum of this node with the other nodes: sends heartbeats and commands to the controller, fetches
/// metadata, takes part in Raft, and handles the requests of other nodes. Runs on the quorum loop, except where a
/// method says otherwise.
public final class QuorumPeers {

    /// After this time without a quorum, replicas serve readers on their own. Longer than an election takes.
    private static final Duration QUORUM_LOST_AFTER = Quorum.MIN_SESSION_TIMEOUT.multipliedBy(2);

    private static final Duration DESCRIBE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration MAY_RETIRE_TIMEOUT = Duration.ofSeconds(5);

    /// Longer than the controller waits for the loads of all nodes.
    private static final Duration BALANCE_PLAN_TIMEOUT = Duration.ofSeconds(20);

    private final Quorum quorum;
    private final QuorumContext context;
    private final Loop quorumLoop;
    private final Clock clock;
    private final MetadataCache metadataCache;
    private final ControllerLocator controllerLocator;
    private final PeerChannels peerChannels;
    private final ProcessProbe processProbe;
    private final ControllerForwarder controllerForwarder;
    private final MetadataFetcher metadataFetcher;
    private final HeartbeatSender heartbeatSender;
    private final HealthMonitor health;
    private final LocalVoter localVoter;
    private final QuorumRequestHandler requestHandler;
    private final NodeAbsences absences;
    private final LoopPing loopPing = new LoopPing();
    private @Nullable NodeLivenessMonitor livenessMonitor;

    /// Null until this node has opened its partitions.
    private @Nullable BalanceContext balanceContext;

    /// Null unless this node is the controller.
    private @Nullable ClusterBalancer balancer;

    /// Null unless this node is the controller.
    private @Nullable DiskQuotaMonitor diskQuotaMonitor;

    /// Null unless this node is the controller.
    private @Nullable DiskAwareElections elections;

    /// Null until this node has begun to open its partitions.
    private @Nullable ElectionContext electionContext;

    /// Null unless this node is the controller.
    private @Nullable LeaderlessPartitions leaderless;

    /// Read by the thread that starts the node.
    private volatile boolean hasFoundController;

    QuorumPeers(Quorum quorum, QuorumContext context, Loop quorumLoop, Clock clock, MetadataCache metadataCache) {
        this.quorum = quorum;
        this.context = context;
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.metadataCache = metadataCache;
        this.controllerLocator = new ControllerLocator(
                context.nodeId(),
                () -> ControllerLocator.searchOrder(context.peerAddresses().others(), quorum.image()),
                this::isRaftLeader);
        this.peerChannels = new PeerChannels(context.channelFactory(), context.peerAddresses(), quorumLoop);
        this.processProbe =
                new ProcessProbe(quorumLoop, clock, peerChannels, context.sessionTimeout(), this::onProcessEnded);
        this.controllerForwarder = new ControllerForwarder(
                quorumLoop, clock, metadataCache, controllerLocator, peerChannels, quorum::tryDecide);
        this.localVoter = new LocalVoter(context, quorum, quorumLoop, clock, peerChannels, this::askMayRetireVoter);
        this.metadataFetcher = new MetadataFetcher(
                quorumLoop, quorum, controllerLocator, peerChannels, this::onControllerImage, processProbe::start);
        this.heartbeatSender = new HeartbeatSender(
                quorumLoop, clock, metadataCache, controllerLocator, peerChannels, this::onLocalHeartbeat);
        heartbeatSender.setControllerListener(controller -> {
            metadataFetcher.abandonOthers(controller);
            controllerForwarder.abandonOthers(controller);
        });
        this.health =
                new HealthMonitor(context, quorum, quorumLoop, peerChannels, heartbeatSender, this::onDemotionPlan);
        this.requestHandler = new QuorumRequestHandler(this, quorum, quorumLoop, clock);
        this.absences = new NodeAbsences(clock);
    }

    /// Registers the request handlers, opens this node's Raft log if it has one, and starts fetching metadata.
    /// Must not be called on an event loop.
    void open() throws IOException {
        requestHandler.registerHandlers(context.peerServer(), context.peerAddresses());
        localVoter.registerHandlers();
        localVoter.open();
        quorumLoop.execute(metadataFetcher::fetch);
    }

    void forward(ControllerCommand command, Requester requester, Consumer<ControllerResponse> callback) {
        controllerForwarder.send(command, requester, callback);
    }

    void onNewImage(ClusterImage image) {
        absences.onImage(image);
        context.peerServer().requireLevel(image.level().number());
        context.channelFactory().requireLevel(image.level().number());
        if (quorum.isController()) updateMembers(image);
        else context.peerAddresses().addMissing(image);
        if (diskQuotaMonitor != null) diskQuotaMonitor.onImage(image);
        if (leaderless != null) leaderless.onImage(metadataCache.newest());
        requestHandler.completeWaitingFetches();
    }

    /// The controller itself has sent this image. Other nodes, and this node's own Raft log, may be outdated.
    private void onControllerImage(ClusterImage image) {
        hasFoundController = true;
        updateMembers(image);
        localVoter.onControllerImage(image);
    }

    private void updateMembers(ClusterImage image) {
        context.peerAddresses().updateFrom(image);
        peerChannels.closeOthers(context.peerAddresses().others());
    }

    /// Asks the controller whether this node may delete its Raft log. False also when there is no response.
    private Promise<Boolean> askMayRetireVoter() {
        int node = controllerLocator.controllerId();
        if (node == ControllerLocator.UNKNOWN || node == context.nodeId()) return Promise.completed(false);
        return peerChannels
                .channelTo(node, PeerChannels.Purpose.REQUESTS)
                .send(PeerApi.MAY_RETIRE_VOTER, ByteBuffer.allocate(0), MAY_RETIRE_TIMEOUT)
                .map(result -> result instanceof RpcResult.Response(var _, var body) && body.get() == 1);
    }

    /// Whether this node is the controller, and `node` neither is a voter nor is about to become one.
    boolean mayRetireVoter(int node) {
        return livenessMonitor != null && livenessMonitor.mayRetireVoter(node);
    }

    /// This node has become the controller.
    void onBecameController(MetadataLog log, LocalController controller) {
        onControllerRoleLost();
        hasFoundController = true;
        controllerLocator.onLeaderElected(context.nodeId());
        metadataFetcher.onControllerContact();
        Supplier<Set<Integer>> lostNodes = () -> balancer == null ? Set.of() : balancer.lostNodes();
        var reconfiguration = new VoterReconfiguration(
                context.nodeId(), quorumLoop, log, controller, metadataCache, peerChannels, lostNodes);
        var monitor = new NodeLivenessMonitor(
                context, quorumLoop, clock, quorum::tryDecide, metadataCache, processProbe, reconfiguration, loopPing);
        livenessMonitor = monitor;
        monitor.start();
        if (balanceContext != null) startBalancer(balanceContext);
        if (electionContext != null) watchLeaderless(electionContext);
    }

    /// Elects leaders by their logs whenever this node is the controller, and responds to other controllers that
    /// do. Thread-safe.
    public void startElections(ElectionContext election) {
        context.peerServer()
                .registerHandler(
                        PeerApi.LOG_POSITIONS,
                        (caller, body) -> election.reporter()
                                .report(body.getLong(), caller.connection().loop())
                                .map(LogReport::encode));
        quorumLoop.execute(() -> {
            electionContext = election;
            if (livenessMonitor != null) watchLeaderless(election);
        });
    }

    private void watchLeaderless(ElectionContext election) {
        var worker = quorum.newWorker();
        var query = new LogQuery(context.nodeId(), quorumLoop, peerChannels, election.reporter(), worker);
        leaderless = new LeaderlessPartitions(quorumLoop, clock, election, query::ask, quorum::tryDecide, worker);
        leaderless.onImage(metadataCache.newest());
    }

    /// Lets heartbeats say whether this node cannot use the object store. Thread-safe.
    public void watchStore(BooleanSupplier hasFailed) {
        quorumLoop.execute(() -> heartbeatSender.watchStore(hasFailed));
    }

    /// Names the event loops on which heartbeats arrive. Thread-safe.
    public void watchLoops(List<Loop> loops) {
        quorumLoop.execute(() -> loopPing.setLoops(loops));
    }

    /// Balances the cluster whenever this node is the controller, and responds to other controllers that do.
    /// Thread-safe.
    public void startBalancing(BalanceContext balance) {
        context.peerServer()
                .registerHandler(
                        PeerApi.NODE_LOAD,
                        (caller, _) -> requestHandler.callOnQuorumLoop(caller, () -> {
                            var load = new Promise<ByteBuffer>();
                            balance.load()
                                    .measure(quorumLoop, measured -> load.complete(NodeLoadCodec.encode(measured)));
                            return load;
                        }));
        quorumLoop.execute(() -> {
            balanceContext = balance;
            if (livenessMonitor != null) startBalancer(balance);
        });
    }

    private void startBalancer(BalanceContext balance) {
        var worker = quorum.newWorker();
        var loadQuery = new LoadQuery(context.nodeId(), quorumLoop, peerChannels, balance.load(), worker);
        var reports = new ClusterBalancer.NodeReports(loadQuery::ask, absences);
        balancer = new ClusterBalancer(quorumLoop, clock, metadataCache, balance, reports, quorum::tryDecide);
        balancer.start();
        diskQuotaMonitor = new DiskQuotaMonitor(
                quorumLoop, metadataCache, loadQuery::ask, quorum::tryDecide, balance.metrics(), worker);
        diskQuotaMonitor.onImage(metadataCache.newest());
        elections = new DiskAwareElections(quorumLoop, metadataCache, loadQuery::ask, quorum::tryDecide, worker);
    }

    /// The moves that the controller would make; empty when it does not respond in time.
    ///
    /// @param loop the event loop of the calling thread, on which the promise completes
    public Promise<Optional<BalancePlan>> describeBalance(PlanRequest request, Loop loop) {
        var promise = new Promise<Optional<BalancePlan>>();
        quorumLoop.execute(
                () -> fetchBalancePlan(request).thenAccept(plan -> MetadataCache.completeOn(promise, plan, loop)));
        return promise;
    }

    private Promise<Optional<BalancePlan>> fetchBalancePlan(PlanRequest request) {
        if (balancer != null) return balancer.describe(request).map(Optional::of);
        int node = controllerLocator.controllerId();
        if (node == ControllerLocator.UNKNOWN || node == context.nodeId()) return Promise.completed(Optional.empty());
        return peerChannels
                .channelTo(node, PeerChannels.Purpose.LOADS)
                .send(PeerApi.BALANCE_PLAN, ByteBuffer.wrap(request.encode()), BALANCE_PLAN_TIMEOUT)
                .map(result -> result instanceof RpcResult.Response(var _, var body) && body.hasRemaining()
                        ? Optional.of(BalancePlan.decode(body))
                        : Optional.empty());
    }

    /// Handles a request of another node; the response is empty if this node is not the controller.
    Promise<ByteBuffer> onBalancePlanRequest(PlanRequest request) {
        return balancer == null
                ? Promise.completed(ByteBuffer.allocate(0))
                : balancer.describe(request).map(plan -> ByteBuffer.wrap(plan.encode()));
    }

    /// This node is not the controller any more.
    void onControllerRoleLost() {
        if (livenessMonitor != null) livenessMonitor.stop();
        livenessMonitor = null;
        if (balancer != null) balancer.stop();
        balancer = null;
        if (diskQuotaMonitor != null) diskQuotaMonitor.stop();
        diskQuotaMonitor = null;
        if (elections != null) elections.stop();
        elections = null;
        if (leaderless != null) leaderless.stop();
        leaderless = null;
        controllerLocator.invalidate(context.nodeId());
    }

    /// The Raft log of this node has a new leader.
    void onLeaderChanged(int node) {
        controllerLocator.onLeaderElected(node);
    }

    /// The Raft log of this node has failed.
    ///
    /// @param isDiskFull whether it may be opened again, as soon as there is space
    void onLogFailed(boolean isDiskFull) {
        localVoter.closeFailedLog();
        if (isDiskFull) localVoter.reopenLog();
    }

    /// The Raft log of this node has stopped, because this node is not in its voter set.
    void onRemovedFromVoters() {
        localVoter.restartEndedLog();
    }

    /// The id of the controller, -1 when unknown.
    int controllerId() {
        return controllerLocator.controllerId();
    }

    /// Thread-safe.
    public HealthMonitor health() {
        return health;
    }

    private void onDemotionPlan(Map<Integer, String> plan) {
        if (livenessMonitor != null) livenessMonitor.applyDemotions(plan, health.isUnreachableController());
        else localVoter.replaceLeaderIf(health::isSilentForMostVoters);
        handOverIfUnfit();
    }

    private void handOverIfUnfit() {
        if (livenessMonitor != null && (livenessMonitor.mustHandOver() || health.isErratic())) localVoter.handOver();
    }

    private HeartbeatResponse onLocalHeartbeat(HeartbeatRequest request) {
        absences.onRunning();
        if (livenessMonitor != null) livenessMonitor.onOwnDisk(request.logDir());
        handOverIfUnfit();
        return onHeartbeat(request, ClusterLevel.NEWEST.number());
    }

    /// Handles a heartbeat of another node, or of this one.
    ///
    /// @param maxLevel the highest feature level of a cluster that the node supports
    HeartbeatResponse onHeartbeat(HeartbeatRequest request, int maxLevel) {
        var state = livenessMonitor == null ? null : quorum.state();
        if (livenessMonitor == null || state == null)
            return new HeartbeatResponse(
                    controllerLocator.controllerId(), QuorumMessages.HeartbeatResult.NOT_LEADING, 0, 0);
        var response = livenessMonitor.onHeartbeat(request, maxLevel, state.contactAgeMs());
        if (elections != null && response.result() == QuorumMessages.HeartbeatResult.ALIVE)
            elections.onHeartbeat(request.node(), request.logDir(), request.hasStoreFailed());
        return response;
    }

    /// Lets the controller of this node decide a command.
    void decide(ControllerCommand command, LocalController controller, Consumer<ControllerResponse> callback) {
        if (command instanceof RegisterNode node && livenessMonitor != null) {
            livenessMonitor.isClone(node).thenAccept(isClone -> {
                if (isClone)
                    callback.accept(new ControllerResponse.Refused(
                            Errors.DUPLICATE_BROKER_REGISTRATION,
                            "Node %d is already running at another address; was its data directory copied?"
                                    .formatted(node.id())));
                else controller.decide(node, callback);
            });
        } else {
            complete(command).thenAccept(completed -> controller.decide(completed, callback));
        }
    }

    /// Adds to a command for this controller what only the controller knows. Completes when it may be decided, see
    /// [ReplicaRemovals].
    private Promise<ControllerCommand> complete(ControllerCommand command) {
        var monitor = livenessMonitor;
        if (monitor == null) return Promise.completed(command);
        return switch (command) {
            case UpdateFeatures update -> Promise.completed(update.withMaxLevels(monitor.maxLevels()));
            case ElectLeaders election when elections != null -> elections.complete(election);
            case UnregisterNode(int id, var _) ->
                monitor.whenReplicasMayLeave(command).map(_ -> new UnregisterNode(id, monitor.voterContacts()));
            default -> monitor.whenReplicasMayLeave(command);
        };
    }

    private boolean isRaftLeader() {
        var state = quorum.state();
        return state != null && state.leader() == context.nodeId();
    }

    boolean isRegistered() {
        return heartbeatSender.isRegistered();
    }

    /// A connection over which a node sent heartbeats has closed.
    void onConnectionLost(int node) {
        if (livenessMonitor != null) livenessMonitor.onConnectionLost(node);
    }

    /// The process of another node has ended. The controller fences the node; if the node was the
    /// controller, the voters elect another one.
    private void onProcessEnded(int node) {
        if (livenessMonitor != null) livenessMonitor.onProcessEnded(node);
        else localVoter.onLeaderGone(node);
    }

    /// Describes the metadata quorum, as the controller knows it.
    ///
    /// @param loop the event loop of the calling thread, on which the promise completes
    public Promise<QuorumView> describe(Loop loop) {
        var promise = new Promise<QuorumView>();
        quorumLoop.execute(() -> fetchView().thenAccept(view -> MetadataCache.completeOn(promise, view, loop)));
        return promise;
    }

    private Promise<QuorumView> fetchView() {
        int node = controllerLocator.nextRequestTarget();
        if (quorum.isController() || node == ControllerLocator.UNKNOWN) return Promise.completed(requestHandler.view());
        return peerChannels
                .channelTo(node, PeerChannels.Purpose.REQUESTS)
                .send(PeerApi.DESCRIBE_QUORUM, ByteBuffer.allocate(0), DESCRIBE_TIMEOUT)
                .map(result -> result instanceof RpcResult.Response(var _, var body)
                        ? QuorumView.decode(body)
                        : QuorumView.NONE);
    }

    /// Whether this node may register. It first has to find a controller that knows all voters: a node with an
    /// older disk may take itself for the only voter. Thread-safe.
    public boolean mayRegister() {
        return (hasFoundController && !quorum.mayHaveDiverged(context.nodeId())) || isOnlyVoter();
    }

    /// Starts sending heartbeats to the controller. Thread-safe.
    ///
    /// @param incarnation the one with which this process has registered
    /// @param logDir      the current status of the log directory; must not block. While it is not writable, the
    ///                    controller lets other nodes lead
    public void startHeartbeats(Uuid incarnation, Supplier<LogDirStatus> logDir) {
        quorumLoop.execute(() -> heartbeatSender.start(context.nodeId(), incarnation, logDir));
    }

    /// This node can serve clients and lead partitions. Thread-safe.
    public void markReady() {
        quorumLoop.execute(heartbeatSender::markReady);
    }

    /// This node is stopping: it must not be activated again. Thread-safe.
    public void markNotReady() {
        quorumLoop.execute(heartbeatSender::markNotReady);
    }

    /// Whether the controller was in contact with a majority of the voters within `time`, as this node knows from
    /// its heartbeats. Thread-safe.
    ///
    /// @param index a contact only counts if the metadata of the controller was not newer than this index
    public boolean hadQuorumContactWithin(Duration time, long index) {
        return heartbeatSender.hadQuorumContactWithin(time, index);
    }

    /// Whether the controller's log is known to have the metadata of this node. Thread-safe.
    public boolean isImageChecked() {
        return metadataFetcher.isImageChecked();
    }

    /// The voters according to the Raft log of this node; empty while it has no open log. Thread-safe.
    public List<Integer> votersOfOwnLog() {
        var log = localVoter.log();
        return log == null ? List.of() : log.state().voters();
    }

    boolean isOnlyVoter() {
        return votersOfOwnLog().equals(List.of(context.nodeId()));
    }

    /// Whether `node` has stopped, and so many voters with it that there has been no quorum for
    /// [#QUORUM_LOST_AFTER]. For this node itself, whether there is no quorum for this reason. Thread-safe.
    ///
    /// Nodes that only do not respond may have a quorum without this one, and lead its partitions.
    public boolean isLost(int node) {
        return !hadQuorumContactWithin(QUORUM_LOST_AFTER, Long.MAX_VALUE)
                && (node == context.nodeId() || heartbeatSender.hasStopped(node))
                && !mayHaveQuorum();
    }

    private boolean mayHaveQuorum() {
        var voters = metadataCache.newest().properties().voters();
        long stopped = voters.stream().filter(heartbeatSender::hasStopped).count();
        return voters.size() - stopped > voters.size() / 2;
    }

    /// Completes with the reason, a sentence, when this node has been removed from the cluster or replaced by
    /// another process. Thread-safe.
    public CompletableFuture<String> removed() {
        return heartbeatSender.removed();
    }

    LocalVoter voter() {
        return localVoter;
    }

    void close() {
        onControllerRoleLost();
        metadataFetcher.close();
        heartbeatSender.close();
        health.close();
        processProbe.close();
        peerChannels.close();
        localVoter.close();
    }
}
