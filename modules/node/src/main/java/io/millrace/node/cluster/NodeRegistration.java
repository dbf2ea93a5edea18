package io.millrace.node.cluster;

import io.millrace.log.directory.LogDirectories;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.Refused;
import io.millrace.metadata.command.NodeCommand;
import io.millrace.metadata.command.NodeCommand.FenceNode;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.command.NodeCommand.ResignNode;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Handover;
import io.millrace.model.LogDirStatus;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.startup.BlockingLoopCall;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.NodeConfig;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import java.io.IOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The registration of this process with the controller: registers the node, activates it, and takes it out of
/// service at shutdown. Each step blocks until the metadata contains the change.
public final class NodeRegistration {

    private static final Logger LOG = LoggerFactory.getLogger(NodeRegistration.class);

    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);
    private static final Duration CONTROLLED_SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);

    /// For how long this node still responds with the new leaders after it has handed over its partitions. Clients
    /// then switch at once. A client whose connection is closed first waits, and then has to refresh its metadata.
    private static final Duration REDIRECT_PERIOD = Duration.ofMillis(300);

    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration HEAP_REPORT_INTERVAL = Duration.ofSeconds(2);
    private static final String WAITING = "waiting for the metadata quorum: a majority of its voters must be running";
    private static final int RETRIES_PER_MESSAGE = 100;

    private final Quorum quorum;
    private final Loop loop;
    private final int nodeId;
    private final Uuid incarnation;
    private final BooleanSupplier isReplaced;
    private boolean isFenced;

    private NodeRegistration(Quorum quorum, Loop loop, RegisterNode node, BooleanSupplier isReplaced) {
        this.isReplaced = isReplaced;
        this.quorum = quorum;
        this.loop = loop;
        this.nodeId = node.id();
        this.incarnation = node.incarnation();
    }

    /// Registers this process with its endpoints, and starts to send heartbeats. The leader epochs of the node's
    /// partitions are bumped. Waits for as long as the cluster has no controller.
    ///
    /// @param config  without a rack or roles there, the node keeps those that it had
    /// @param logDir  the current status of the log directory
    /// @param isReplaced whether a recovery has replaced `quorum`. Then nothing waits for it any more
    public static NodeRegistration register(
            RegisterNode node,
            NodeConfig config,
            Supplier<LogDirStatus> logDir,
            Quorum quorum,
            Loop loop,
            BooleanSupplier isReplaced)
            throws StartupException, InterruptedException {
        var registration = new NodeRegistration(quorum, loop, node, isReplaced);
        var roles = ConfiguredRoles.of(config.values());
        registration.awaitController(roles);
        while (true) {
            var image = quorum.image();
            var command = (config.hasRack() ? node : node.keepingRackIn(image)).replacingNodeIn(image);
            var response = registration.submit(roles.addTo(command, image), COMMAND_TIMEOUT);
            if (!(response instanceof Refused(var code, var message))) {
                // a node with an older disk may have responded as the controller
                if (!quorum.image().hasIncarnation(node.id(), node.incarnation())) {
                    Thread.sleep(RETRY_DELAY);
                    continue;
                }
                ReachabilityCheck.warnAboutClients(node.id(), node.endpoints(), image);
                break;
            }
            if (code == Errors.STALE_BROKER_EPOCH) {
                // the metadata of this process does not contain its predecessor's registration yet
                Thread.sleep(RETRY_DELAY);
                continue;
            }
            if (code != Errors.NOT_CONTROLLER && code != Errors.REQUEST_TIMED_OUT)
                throw StartupException.of(
                        "the controller rejects the registration of this node: %s (%s)".formatted(message, code));
            LOG.info(WAITING);
        }
        quorum.peers().startHeartbeats(node.incarnation(), logDir);
        var standBy = roles.standBy(quorum.image(), node.id());
        if (standBy.isPresent()) {
            registration.submitReport(standBy.get());
            LOG.warn("the brokers keep their votes; to let this node vote: millrace node drain {} --undo", node.id());
        }
        loop.execute(registration::reportHeap);
        roles.explainDifference(quorum.image(), node.id()).ifPresent(LOG::warn);
        if (quorum.image().brokers().isEmpty())
            LOG.warn("the cluster has only controllers: clients need a broker; see `millrace cluster invite`");
        return registration;
    }

    /// Runs on the loop until the metadata has the size of the heap. That may have to wait for the end of an
    /// upgrade.
    private void reportHeap() {
        var image = quorum.image();
        long heapBytes = Runtime.getRuntime().maxMemory();
        if (isReplaced.getAsBoolean()
                || image.node(nodeId)
                        .filter(node -> node.heapBytes() == heapBytes)
                        .isPresent()) return;
        Promise<?> attempt = image.level().includes(ClusterLevel.LARGE_CLUSTERS)
                ? quorum.submit(new NodeCommand.ReportHeap(nodeId, incarnation, heapBytes), loop)
                : Promise.completed(false);
        attempt.thenAccept(_ -> loop.schedule(HEAP_REPORT_INTERVAL.toNanos(), this::reportHeap));
    }

    private boolean mayRegister(ConfiguredRoles roles) {
        return quorum.peers().mayRegister() && roles.canDecideWith(quorum.image());
    }

    private void awaitController(ConfiguredRoles roles) throws InterruptedException {
        for (int retries = 1; !mayRegister(roles) && !isReplaced.getAsBoolean(); retries++) {
            if (retries % RETRIES_PER_MESSAGE == 0) LOG.info(WAITING);
            Thread.sleep(RETRY_DELAY);
        }
    }

    /// Gives a new cluster the [ConfiguredMinInSync], or warns that an existing cluster has another value.
    public void applyMinInSync(NodeConfig config, NodeCredentials credentials)
            throws StartupException, InterruptedException {
        var configured = ConfiguredMinInSync.of(config.layers().startup()).orElse(null);
        if (configured == null) return;
        boolean isFirstStart = !(credentials.origin() instanceof NodeCredentials.Origin.Stored);
        var adoption = configured.adoption(quorum.image(), isFirstStart);
        if (adoption.isPresent()) submitReport(adoption.get());
        configured.explainDifference(quorum.image()).ifPresent(LOG::warn);
    }

    /// Runs the [StartSteps]. Returns when the logs may be opened.
    public void checkReplicas(RecoveryFiles files, LogDirectories directories)
            throws StartupException, InterruptedException {
        try {
            var steps = new StartSteps(nodeId, incarnation, files, directories, quorum.image(), files::loggedImage);
            for (var report = steps.advance(); report.isPresent(); report = steps.advance())
                steps.onReported(quorum.image(), submitReport(report.get()));
        } catch (IOException e) {
            throw DataDirSetup.startupException(directories.main().dir(), e);
        }
    }

    /// The operator says that all disks are from snapshots.
    public void reportRestore(long nowMs) throws StartupException, InterruptedException {
        if (quorum.image().level().includes(ClusterLevel.CONSISTENT_BACKUPS))
            submitReport(new StoreCommand.SkipIds(nodeId, 0, nowMs));
        else LOG.warn("cluster.restored takes effect only after `millrace cluster upgrade`");
    }

    private ControllerResponse submitReport(ControllerCommand command) throws StartupException, InterruptedException {
        while (true) {
            var response = submit(command, COMMAND_TIMEOUT);
            if (!(response instanceof Refused(var code, var message))) return response;
            if (code != Errors.NOT_CONTROLLER && code != Errors.REQUEST_TIMED_OUT)
                throw StartupException.of(
                        "the controller rejects the report about the disks: %s (%s)".formatted(message, code));
            Thread.sleep(RETRY_DELAY);
        }
    }

    /// Activates this node once it can serve clients. Returns when the metadata shows that it may lead.
    public void activate() throws StartupException, InterruptedException {
        quorum.peers().markReady();
        awaitMetadata(
                image -> image.node(nodeId).filter(node -> !node.isFenced()).isPresent(),
                "the controller to activate this node");
    }

    /// Controlled shutdown: moves the leadership of partitions to other nodes, if there are any.
    public void shutDownControlled() {
        if (isAlone()) return;
        quorum.peers().markNotReady();
        try {
            var handover = Handover.from(nodeId, quorum.image());
            var resignation = new ResignNode(nodeId, incarnation, true);
            var response = submit(resignation, CONTROLLED_SHUTDOWN_TIMEOUT);
            // the second response counts the partitions that are left after the wait
            if (handover.isPending(quorum.image()) && awaitHandover(handover))
                response = submit(resignation, FENCE_TIMEOUT);
            LOG.info("{}", describeShutdown(response));
            Thread.sleep(REDIRECT_PERIOD);
        } catch (StartupException e) {
            LOG.warn("shutting down without handing over the leadership of partitions: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Returns false after the timeout.
    private boolean awaitHandover(Handover handover) throws InterruptedException {
        LOG.info("waiting for demoted nodes to catch up, since no other node can take over some partitions");
        long deadlineNs = System.nanoTime() + Handover.TIMEOUT.toNanos();
        while (handover.isPending(quorum.image())) {
            if (System.nanoTime() - deadlineNs >= 0) return false;
            Thread.sleep(RETRY_DELAY);
        }
        return true;
    }

    private static String describeShutdown(ControllerResponse response) {
        if (!(response instanceof ControllerResponse.ShutdownProgress(int remaining)))
            return "the controller refused to move the leadership of partitions to other nodes: " + response;
        return remaining == 0
                ? "other nodes lead all partitions now"
                : "other nodes lead all partitions now, except %d without another replica in sync".formatted(remaining);
    }

    private boolean isAlone() {
        return quorum.image().nodes().stream().noneMatch(node -> node.isServing() && node.id() != nodeId);
    }

    /// Fences this node while its partitions still follow their leaders, if there are other nodes. So producers
    /// never wait for a replica that has stopped. The node must not serve clients any more.
    public void leaveIsr() {
        if (!isAlone()) fence();
    }

    /// Fences this node, unless that was done or attempted before. So the cluster need not wait for its session
    /// timeout. The node must not serve clients any more.
    public void fence() {
        if (isFenced) return;
        isFenced = true;
        quorum.peers().markNotReady();
        try {
            submit(new FenceNode(nodeId, incarnation, "was stopped"), FENCE_TIMEOUT);
        } catch (StartupException e) {
            LOG.info(
                    "the cluster does not know of this shutdown yet, and will notice it by itself: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    Uuid incarnation() {
        return incarnation;
    }

    private void awaitMetadata(Predicate<ClusterImage> condition, String subject)
            throws StartupException, InterruptedException {
        long index = -1;
        while (true) {
            long lastIndex = index;
            var image = BlockingLoopCall.await(
                    loop, () -> quorum.imageAfter(lastIndex, loop), quorum.diverged(), subject, COMMAND_TIMEOUT);
            if (condition.test(image)) return;
            index = image.index();
        }
    }

    private ControllerResponse submit(ControllerCommand command, Duration timeout)
            throws StartupException, InterruptedException {
        if (isReplaced.getAsBoolean()) throw StartupException.of("a recovery has replaced the metadata quorum");
        return BlockingLoopCall.await(
                loop, () -> quorum.submit(command, loop), quorum.diverged(), "the metadata quorum", timeout);
    }
}
