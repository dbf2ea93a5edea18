package io.millrace.sim.cluster;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.NodeCommand.RegisterNode;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.model.NodeRoles;
import io.millrace.net.Loop;
import io.millrace.node.cluster.StartSteps;
import io.millrace.node.recovery.MetadataCopier;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.recovery.RecoveryParticipant;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.sim.InvariantViolation;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;

/// Registers a simulated process, and runs the product's [StartSteps] for it.
final class SimRegistration {

    private static final long RETRY_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /// There was no controller, or the image of this node is older than its last process.
    private static final Set<Errors> RETRIABLE_ERRORS =
            Set.of(Errors.NOT_CONTROLLER, Errors.REQUEST_TIMED_OUT, Errors.STALE_BROKER_EPOCH);

    private interface FileWork {
        void run() throws IOException, StartupException;
    }

    private final ClusterNode node;
    private final ClusterNode.RunningProcess running;
    private final RecoveryFiles files;
    private final Quorum quorum;
    private final Loop loop;
    private final MetadataCopier copier;

    SimRegistration(ClusterNode node, ClusterNode.RunningProcess running, RecoveryFiles files) {
        this.node = node;
        this.running = running;
        this.files = files;
        this.quorum = running.quorum();
        this.loop = running.process().loops().getFirst();
        var participant = new RecoveryParticipant(
                files, quorum, running.logDirectories()::runOnFileThread, new CompletableFuture<>());
        this.copier = new MetadataCopier(participant, loop, node.host().clock());
    }

    /// @param next runs on the main loop when the logs may be opened
    void start(Runnable next) {
        var _ = quorum.diverged().thenRun(() -> loop.execute(() -> attempt(this::onDiverged)));
        loop.execute(() -> register(next));
    }

    /// At a controlled shutdown.
    void close() {
        copier.close();
    }

    private void register(Runnable next) {
        if (!quorum.peers().mayRegister()) {
            loop.schedule(RETRY_DELAY_NS, () -> register(next));
            return;
        }
        quorum.submit(command().replacingNodeIn(quorum.image()), loop)
                .thenAccept(response -> attempt(() -> {
                    if (response instanceof ControllerResponse.Refused refused) {
                        onRefused(refused, () -> register(next));
                        return;
                    }
                    if (!quorum.image().hasIncarnation(node.id(), running.incarnation())) {
                        loop.schedule(RETRY_DELAY_NS, () -> register(next));
                        return;
                    }
                    var directories = running.logDirectories();
                    quorum.peers().startHeartbeats(running.incarnation(), directories::status);
                    directories.onRegistered();
                    advance(
                            new StartSteps(
                                    node.id(),
                                    running.incarnation(),
                                    files,
                                    directories,
                                    quorum.image(),
                                    this::loggedImage),
                            next);
                }));
    }

    private RegisterNode command() {
        var address = ClusterNode.clusterAddress(node.host());
        var protocol = ClusterNode.KAFKA_LISTENER;
        var command = new RegisterNode(
                node.id(),
                running.incarnation(),
                running.logDirectories().main().directoryId(),
                node.rack(),
                List.of(
                        new Endpoint(protocol, address.host(), ClusterNode.KAFKA_PORT, protocol),
                        new Endpoint(PeerAddresses.LISTENER, address.host(), address.port(), protocol)),
                running.logDirectories().hasLostNothing());
        return node.roles() == NodeRoles.COMBINED ? command : command.withRoles(node.roles());
    }

    private void advance(StartSteps steps, Runnable next) throws IOException, StartupException {
        if (quorum.diverged().isDone()) return;
        var report = steps.advance();
        if (report.isEmpty()) {
            copier.start();
            next.run();
            return;
        }
        var before = quorum.image();
        quorum.submit(report.get(), loop)
                .thenAccept(response -> attempt(() -> {
                    if (response instanceof ControllerResponse.Refused refused) {
                        onRefused(refused, () -> attempt(() -> advance(steps, next)));
                    } else {
                        steps.onReported(before, response);
                        advance(steps, next);
                    }
                }));
    }

    /// Retries some errors. On any other error the product exits. There are two valid cases: a node with a new
    /// disk, while the replicas on its previous disk are still needed, and a node that was removed. If
    /// another node is refused as removed, it never becomes ready, and the cluster does not recover.
    private void onRefused(ControllerResponse.Refused response, Runnable retry) {
        var code = response.code();
        if (RETRIABLE_ERRORS.contains(code)) loop.schedule(RETRY_DELAY_NS, retry);
        else if (code == Errors.DUPLICATE_BROKER_REGISTRATION && node.host().diskCount() > 1) exit();
        else if (code == Errors.INVALID_REGISTRATION) exit();
        else throw new InvariantViolation("L3", "node %d cannot register: %s".formatted(node.id(), response));
    }

    private void onDiverged() throws IOException {
        onLostMetadata("its metadata has diverged");
        files.saveIfDiverged(quorum, node.voterStorage().isEmpty() ? quorum.image() : loggedImage());
        quorum.close();
    }

    private ClusterImage loggedImage() {
        var log = node.voterStorage();
        try {
            return log.isEmpty()
                    ? ClusterImage.EMPTY
                    : node.host().simulation().raft().imageOf(log);
        } catch (IOException e) {
            throw new InvariantViolation("M1", "the metadata log of node %d cannot be read".formatted(node.id()), e);
        }
    }

    private void attempt(FileWork work) {
        try {
            work.run();
        } catch (IOException e) {
            node.onFailure(e);
        } catch (StartupException e) {
            onLostMetadata(String.valueOf(e.getMessage()));
        }
    }

    private void onLostMetadata(String reason) {
        var message = "node %d stops: %s".formatted(node.id(), reason);
        if (!node.mayDiverge()) throw new InvariantViolation("M3", message);
        node.host().simulation().trace(() -> message);
        exit();
    }

    /// Kills the process in a separate event, after the current iteration of the loop.
    private void exit() {
        running.process().eventQueue().schedule(0, () -> {
            if (!running.process().hasEnded()) node.host().kill();
        });
    }
}
