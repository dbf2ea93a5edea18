package io.millrace.quorum;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.net.Loop;
import io.millrace.quorum.peer.PeerChannels;
import io.millrace.rpc.PeerApi;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// Sends empty Raft messages to fenced nodes without a vote, which Raft itself does not contact. Runs on the
/// quorum loop of a voter.
///
/// Such a node may return with a disk from the time when it was the only voter. It then elects itself, and asks no
/// other node. Only a message from a voter that it has never known shows it that the cluster has gone on.
final class FormerVoters {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Loop quorumLoop;
    private final PeerChannels peerChannels;
    private final Set<Integer> recentlyContacted = new HashSet<>();

    FormerVoters(Loop quorumLoop, PeerChannels peerChannels) {
        this.quorumLoop = quorumLoop;
        this.peerChannels = peerChannels;
    }

    /// @param image the current image of the controller
    void contact(ClusterImage image) {
        for (var node : image.nodes()) {
            boolean mayHaveVoted =
                    node.isFenced() && !image.properties().voters().contains(node.id());
            if (!mayHaveVoted || !recentlyContacted.add(node.id())) continue;
            peerChannels
                    .channelTo(node.id(), PeerChannels.Purpose.RAFT)
                    .send(PeerApi.RAFT, ByteBuffer.allocate(0), INTERVAL)
                    .thenAccept(
                            _ -> quorumLoop.schedule(INTERVAL.toNanos(), () -> recentlyContacted.remove(node.id())));
        }
    }
}
