package io.millrace.quorum;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.codec.ControllerCommandCodec;
import io.millrace.metadata.command.codec.ControllerResponseCodec;
import io.millrace.metadata.layout.UnreadableRecordException;
import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.Requester;
import io.millrace.net.Loop;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends commands to the controller when that is another node. Runs on the quorum loop.
///
/// While there is no controller, a command is retried for up to [#RETRY_TIMEOUT], which is longer than an election
/// takes. A command that may have arrived is never sent again: the caller gets a refusal and has to find out.
/// Nor is a command sent once its client has given up.
///
/// Invariant: each caller gets exactly one response. A response of the controller is only passed on when
/// this node's own image includes everything that it depends on.
final class ControllerForwarder {

    private static final Logger LOG = LoggerFactory.getLogger(ControllerForwarder.class);

    static final Duration RETRY_TIMEOUT = Duration.ofSeconds(5);

    /// For a command whose client has given up. Only the audit log sees it.
    static final ControllerResponse ABANDONED = new ControllerResponse.Refused(
            Errors.REQUEST_TIMED_OUT, "The client has left while this node was frozen or fenced.");

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(10);
    private static final long RETRY_DELAY_NS = 30_000_000;
    private static final long REQUESTER_CHECK_NS = 100_000_000;
    private static final int MAX_PENDING = 4096;

    /// A former controller that can be reached says within this time whether it has decided a command.
    private static final Duration FORMER_CONTROLLER_TIMEOUT = Duration.ofSeconds(1);

    /// Decides commands on this node while it is the controller.
    interface LocalDecider {

        /// Decides a command if this node is the controller; otherwise does nothing and returns false.
        boolean tryDecide(ControllerCommand command, Consumer<ControllerResponse> callback);
    }

    /// @param responders the nodes that have responded without deciding the command
    private record PendingCommand(
            ControllerCommand command,
            Requester requester,
            Consumer<ControllerResponse> callback,
            long deadlineNs,
            Set<Integer> responders) {}

    private final Loop quorumLoop;
    private final Clock clock;
    private final MetadataCache metadataCache;
    private final ControllerLocator controllerLocator;
    private final PeerChannels peerChannels;
    private final LocalDecider localController;

    /// When the unanswered commands were sent, by node id.
    private final Map<Integer, Queue<Long>> sendTimesNs = new TreeMap<>();

    private int pendingCount;

    /// @param localController tried first at each retry, since this node may have become the controller
    ControllerForwarder(
            Loop quorumLoop,
            Clock clock,
            MetadataCache metadataCache,
            ControllerLocator controllerLocator,
            PeerChannels peerChannels,
            LocalDecider localController) {
        this.quorumLoop = quorumLoop;
        this.clock = clock;
        this.metadataCache = metadataCache;
        this.controllerLocator = controllerLocator;
        this.peerChannels = peerChannels;
        this.localController = localController;
    }

    /// Sends a command to the controller. The callback gets exactly one response.
    void send(ControllerCommand command, Requester requester, Consumer<ControllerResponse> callback) {
        if (pendingCount >= MAX_PENDING) {
            callback.accept(new ControllerResponse.Refused(
                    Errors.REQUEST_TIMED_OUT, "Too many commands wait for the controller; try again."));
            return;
        }
        pendingCount++;
        Consumer<ControllerResponse> countingCallback = response -> {
            pendingCount--;
            callback.accept(response);
        };
        trySend(new PendingCommand(
                command, requester, countingCallback, clock.monotonicNs() + RETRY_TIMEOUT.toNanos(), new TreeSet<>()));
    }

    private void trySend(PendingCommand pending) {
        int node = controllerLocator.nextRequestTarget();
        if (node == ControllerLocator.UNKNOWN) {
            retryLater(pending);
            return;
        }
        if (!controllerLocator.maySupport(node, ControllerCommandCodec.requiredLevel(pending.command()))) {
            onOutdatedTarget(pending, node);
            return;
        }
        var request = ByteBuffer.wrap(ControllerCommandCodec.encode(pending.command()));
        var timesNs = sendTimesNs.computeIfAbsent(node, _ -> new ArrayDeque<>());
        timesNs.add(clock.monotonicNs());
        var outcome = peerChannels
                .channelTo(node, PeerChannels.Purpose.REQUESTS)
                .send(PeerApi.CONTROLLER_COMMAND, request, RESPONSE_TIMEOUT);
        if (!pending.requester().equals(Requester.NODE)) withdrawIfAbandoned(pending.requester(), node, outcome);
        outcome.thenAccept(result -> {
            timesNs.remove();
            switch (result) {
                case RpcResult.Response(var _, var body) ->
                    onResponse(pending, node, QuorumMessages.CommandResponse.decode(body));
                case RpcResult.Failed(var why, var reason) -> onFailure(pending, node, why, reason);
            }
        });
    }

    /// A command may wait in the connection of a node that is cut off. Only closing that withdraws it.
    private void withdrawIfAbandoned(Requester requester, int node, Promise<RpcResult> outcome) {
        quorumLoop.schedule(REQUESTER_CHECK_NS, () -> {
            if (outcome.isDone()) return;
            if (requester.hasGivenUp()) peerChannels.reset(node, PeerChannels.Purpose.REQUESTS);
            else withdrawIfAbandoned(requester, node, outcome);
        });
    }

    /// Gives up the commands that wait in vain for other nodes than the controller. Their outcome is unknown.
    void abandonOthers(int controller) {
        new TreeMap<>(sendTimesNs).forEach((node, timesNs) -> {
            if (node != controller
                    && !timesNs.isEmpty()
                    && clock.monotonicNs() - timesNs.element() > FORMER_CONTROLLER_TIMEOUT.toNanos())
                peerChannels.reset(node, PeerChannels.Purpose.REQUESTS);
        });
    }

    /// An older release closes the connection when it gets a command that it does not know. If the node is not the
    /// controller, another one may still lead to it.
    private void onOutdatedTarget(PendingCommand pending, int node) {
        if (controllerLocator.controllerId() == node)
            pending.callback()
                    .accept(new ControllerResponse.Refused(
                            Errors.UNSUPPORTED_VERSION,
                            "Node %d runs an older release: restart it with the new one, and try again."
                                    .formatted(node)));
        else retryLater(pending);
    }

    private void onResponse(PendingCommand pending, int node, QuorumMessages.CommandResponse response) {
        if (!response.isDecided()) {
            pending.responders().add(node);
            controllerLocator.onResponse(
                    node, response.leader() == node ? ControllerLocator.UNKNOWN : response.leader());
            retryLater(pending);
            return;
        }
        controllerLocator.onResponse(node, response.leader());
        var decoded = decodeResponse(response.response());
        metadataCache
                .imageAfter(response.index() - 1, quorumLoop)
                .thenAccept(_ -> pending.callback().accept(decoded));
    }

    private static ControllerResponse decodeResponse(ByteBuffer bytes) {
        try {
            return ControllerResponseCodec.decode(bytes);
        } catch (UnreadableRecordException e) {
            LOG.warn("this release cannot decode the response of the controller", e);
            return new ControllerResponse.Refused(
                    Errors.UNSUPPORTED_VERSION, "The controller is of another release: " + e.getMessage());
        }
    }

    private void onFailure(PendingCommand pending, int node, RpcResult.FailureKind why, String reason) {
        controllerLocator.invalidate(node);
        switch (why) {
            case CONNECTION_REFUSED, UNREACHABLE, HANDSHAKE_REFUSED, ADDRESS_UNKNOWN -> retryLater(pending);
            case CONNECTION_LOST, TIMED_OUT -> {
                LOG.info("the outcome of a command sent to node {} is unknown: {}", node, reason);
                pending.callback().accept(LocalController.notController());
            }
        }
    }

    private void retryLater(PendingCommand pending) {
        if (clock.monotonicNs() - pending.deadlineNs() >= 0) {
            var voters = metadataCache.newest().properties().voters();
            pending.callback()
                    .accept(new ControllerResponse.Refused(
                            Errors.NOT_CONTROLLER, controllerLocator.explainAbsence(voters, pending.responders())));
            return;
        }
        quorumLoop.schedule(RETRY_DELAY_NS, () -> {
            if (pending.requester().hasGivenUp()) pending.callback().accept(ABANDONED);
            else if (!localController.tryDecide(pending.command(), pending.callback())) trySend(pending);
        });
    }
}
