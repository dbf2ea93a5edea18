package io.millrace.quorum;

import io.millrace.metadata.command.ClusterCommand.SetVoters;
import io.millrace.metadata.command.VoterContacts;
import io.millrace.metadata.controller.VoterSelection;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Node;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.QuorumMessages.HeartbeatRequest;
import io.millrace.quorum.image.MetadataCache;
import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import io.millrace.rpc.RpcResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Changes the voters of the metadata quorum while nodes join and leave, to those that [VoterSelection] chooses.
/// Runs on the quorum loop of the controller.
final class VoterReconfiguration {

    private static final Logger LOG = LoggerFactory.getLogger(VoterReconfiguration.class);

    private static final Duration START_VOTER_TIMEOUT = Duration.ofSeconds(20);
    private static final long RETRY_DELAY_NS = 1_000_000_000;
    private static final long MAX_FAILURE_PAUSE_NS = 16 * RETRY_DELAY_NS;

    private final int self;
    private final Loop quorumLoop;
    private final MetadataLog log;
    private final LocalController localController;
    private final MetadataCache metadataCache;
    private final PeerChannels peerChannels;
    private final Supplier<Set<Integer>> lostNodes;

    /// Whether the voters are being changed.
    private boolean isInProgress;

    /// The voters after the change in progress; empty if there is none.
    private List<Integer> pendingVoters = List.of();

    /// The nodes that have failed to open a Raft log or to catch up. Other nodes are chosen instead for a while.
    private final Set<Integer> failedNodes = new HashSet<>();

    /// For how long a failed node is passed over. It doubles with each failure in a row.
    private long failurePauseNs = RETRY_DELAY_NS;

    private final NodeReleases releases = new NodeReleases();
    private boolean isOwnVoteNext;

    /// @param lostNodes the nodes that have been down for so long that their votes move
    VoterReconfiguration(
            int self,
            Loop quorumLoop,
            MetadataLog log,
            LocalController localController,
            MetadataCache metadataCache,
            PeerChannels peerChannels,
            Supplier<Set<Integer>> lostNodes) {
        this.self = self;
        this.quorumLoop = quorumLoop;
        this.log = log;
        this.localController = localController;
        this.metadataCache = metadataCache;
        this.peerChannels = peerChannels;
        this.lostNodes = lostNodes;
    }

    /// Starts to change the voters if they are not the right ones.
    void checkVoters() {
        if (isInProgress) return;
        var image = metadataCache.newest();
        var state = log.state();
        var current = state.voters();
        if (!current.contains(self)) return;
        var wanted = VoterSelection.select(image, current, self, observe(image, state));
        isOwnVoteNext = !wanted.contains(self);
        if (!wanted.equals(current) && !isOwnVoteNext) {
            isInProgress = true;
            pendingVoters = wanted;
            startVoters(current, wanted);
        } else if (!image.properties().voters().equals(current) && !isHandingOver(current)) {
            isInProgress = true;
            localController.decide(new SetVoters(current), _ -> isInProgress = false);
        }
    }

    private VoterSelection.Observations observe(ClusterImage image, MetadataLog.State state) {
        var unresponsive = new HashSet<>(failedNodes);
        for (var voter : state.voterStatuses())
            if (voter.contactAgeMs() > Quorum.CONTACT_TIMEOUT.toMillis()) unresponsive.add(voter.node());
        var lost = lostNodes.get();
        var present = image.nodes().stream().map(Node::id).filter(id -> !lost.contains(id));
        return new VoterSelection.Observations(lost, unresponsive, releases.of(present.toList()));
    }

    void onHeartbeat(HeartbeatRequest heartbeat) {
        releases.onHeartbeat(heartbeat);
    }

    /// Whether the next step moves the vote of this node, which another controller has to do.
    boolean isOwnVoteNext() {
        return isOwnVoteNext;
    }

    /// Whether the only voter has got a second one, which is to take over from it. See [VoterSelection].
    private static boolean isHandingOver(List<Integer> voters) {
        return voters.size() % 2 == 0;
    }

    /// Whether `node` may delete its Raft log: it is not a voter, and no change of the voters is in progress.
    boolean mayRetireVoter(int node) {
        var current = log.state().voters();
        return !isInProgress && current.contains(self) && !current.contains(node);
    }

    VoterContacts contacts() {
        var state = log.state();
        var inContact = state.voterStatuses().stream()
                .filter(voter -> voter.contactAgeMs() < Quorum.MIN_SESSION_TIMEOUT.toMillis())
                .map(voter -> voter.node())
                .toList();
        return new VoterContacts(state.voters(), inContact, pendingVoters);
    }

    /// Has the new voters open their Raft logs, and then changes the voters.
    private void startVoters(List<Integer> current, List<Integer> wanted) {
        var refusals = new ArrayList<Promise<String>>();
        for (int node : wanted) if (!current.contains(node)) refusals.add(startVoter(node));
        Promise.allOf(refusals).thenAccept(all -> {
            var refusal = all.stream().filter(why -> !why.isEmpty()).findFirst();
            if (refusal.isEmpty()) {
                changeVoters(current, wanted);
            } else {
                LOG.info("cannot change the voters to {} now: {}", wanted, refusal.get());
                finishLater();
            }
        });
    }

    /// Completes with the [#refusal].
    private Promise<String> startVoter(int node) {
        return peerChannels
                .channelTo(node, PeerChannels.Purpose.VOTER_STARTS)
                .send(PeerApi.START_VOTER, ByteBuffer.allocate(0), START_VOTER_TIMEOUT)
                .map(result -> {
                    var refusal = refusal(result);
                    if (!refusal.isEmpty()) passOver(List.of(node));
                    return refusal;
                });
    }

    private void passOver(List<Integer> nodes) {
        failedNodes.addAll(nodes);
        quorumLoop.schedule(failurePauseNs, () -> nodes.forEach(failedNodes::remove));
        failurePauseNs = Math.min(2 * failurePauseNs, MAX_FAILURE_PAUSE_NS);
    }

    /// Why a node did not open its Raft log; empty when it did.
    private static String refusal(RpcResult result) {
        return switch (result) {
            case RpcResult.Failed(var _, var reason) -> reason;
            case RpcResult.Response(var responder, var body) -> {
                try {
                    LocalVoter.decodeResult(body);
                    yield "";
                } catch (IOException e) {
                    yield "node %d refused: %s".formatted(responder.nodeId(), e.getMessage());
                }
            }
        };
    }

    private void changeVoters(List<Integer> current, List<Integer> wanted) {
        var change = log.changeVoters(wanted, quorumLoop);
        appendEntriesUntilDone(change);
        change.thenAccept(outcome -> {
            switch (outcome) {
                case MetadataLog.Committed _ -> {
                    LOG.info("changed the voters to {}, from {}", wanted, current);
                    failurePauseNs = RETRY_DELAY_NS;
                    // if this command fails, checkVoters repeats it
                    if (!isHandingOver(wanted)) localController.decide(new SetVoters(wanted), _ -> {});
                }
                case MetadataLog.Lost(var why) -> {
                    LOG.info("cannot change the voters to {} now: {}", wanted, why);
                    passOver(wanted.stream()
                            .filter(node -> !current.contains(node))
                            .toList());
                }
            }
            finishLater();
        });
    }

    /// The leader learns that a new voter has caught up only when that voter acknowledges an entry. One that has
    /// all entries already, from an earlier attempt, would never count in an idle cluster.
    private void appendEntriesUntilDone(Promise<MetadataLog.Outcome> change) {
        quorumLoop.schedule(RETRY_DELAY_NS, () -> {
            if (change.isDone()) return;
            localController.appendEmptyEntry();
            appendEntriesUntilDone(change);
        });
    }

    private void finishLater() {
        pendingVoters = List.of();
        quorumLoop.schedule(RETRY_DELAY_NS, () -> isInProgress = false);
    }
}
