package io.millrace.node.cluster;

import io.millrace.config.HostPort;
import io.millrace.net.Loop;
import io.millrace.node.restore.Pause;
import io.millrace.quorum.QuorumContext;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.rpc.RpcChannelFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds the nodes of this cluster that have moved, and the other clusters among its peers. Runs on its own
/// thread.
///
/// It asks the addresses of `--join` and of the [PeerList] until they respond. While there is no quorum it asks
/// them again, and also the addresses that this node or the responding nodes know. Only a handshake changes an
/// address.
public final class PeerWatch {

    private static final Logger LOG = LoggerFactory.getLogger(PeerWatch.class);

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int ROUNDS_WITHOUT_QUORUM = 3;
    private static final int ROUNDS_WITH_QUORUM = 10;

    /// Further addresses wait for the next round.
    private static final int MAX_ASKED = 16;

    private final QuorumContext context;
    private final List<HostPort> seeds;
    private final ClusterConflict conflict;
    private final RpcChannelFactory anonymous;
    private final Loop loop;
    private final BooleanSupplier hasQuorum;
    private final Set<HostPort> answered = new HashSet<>();
    private final Set<HostPort> queue = new LinkedHashSet<>();

    /// @param seeds     the addresses from the options and the settings
    /// @param anonymous opens channels as a node without a cluster, which every node with the key accepts
    PeerWatch(
            QuorumContext context,
            List<HostPort> seeds,
            ClusterConflict conflict,
            RpcChannelFactory anonymous,
            Loop loop,
            BooleanSupplier hasQuorum) {
        this.context = context;
        this.seeds = seeds;
        this.conflict = conflict;
        this.anonymous = anonymous;
        this.loop = loop;
        this.hasQuorum = hasQuorum;
    }

    /// Returns when the thread is interrupted.
    public void run(Pause pause) {
        try {
            for (int round = 1; ; round++) {
                pause.sleep(INTERVAL);
                if (round % ROUNDS_WITH_QUORUM == 1)
                    seeds.stream().filter(seed -> !answered.contains(seed)).forEach(queue::add);
                if (round % ROUNDS_WITHOUT_QUORUM == 0 && isLost()) {
                    queue.addAll(seeds);
                    for (int node : addresses().others())
                        addresses().addressOf(node).ifPresent(queue::add);
                }
                var asked = new LinkedHashSet<>(queue.stream().limit(MAX_ASKED).toList());
                queue.removeAll(asked);
                conflict.takeVisitor().ifPresent(asked::add);
                for (var answer : PeerAnswer.askAll(asked, anonymous, loop).entrySet())
                    onAnswer(answer.getKey(), answer.getValue());
            }
        } catch (InterruptedException | RejectedExecutionException e) {
            LOG.debug("this node is stopping", e);
        }
    }

    private void onAnswer(HostPort address, PeerAnswer answer) throws InterruptedException {
        switch (answer) {
            case PeerAnswer.Member member
            when member.clusterId().equals(context.clusterId()) -> onMember(address, member);
            case PeerAnswer.Member member -> {
                warnOnce(address, "it belongs to cluster " + member.clusterId());
                conflict.onAuthenticatedCluster(member);
            }
            case PeerAnswer.Stranger(var reason) -> warnOnce(address, reason);
            case PeerAnswer.Empty _, PeerAnswer.Busy _, PeerAnswer.Silent _ -> {}
        }
    }

    private void onMember(HostPort address, PeerAnswer.Member member) throws InterruptedException {
        if (seeds.contains(address)) answered.add(address);
        var node = member.node();
        if (node.nodeId() == context.nodeId()) return;
        boolean hasMoved = !addresses().addressOf(node.nodeId()).equals(Optional.of(node.clusterAddress()));
        addresses().update(node.nodeId(), node.clusterAddress());
        // the handshake of a member tells the other node where this node is
        if (hasMoved) PeerAnswer.askAll(List.of(address), context.channelFactory(), loop);
        var known = addresses().all();
        if (isLost())
            member.nodes().stream().filter(other -> !known.contains(other)).forEach(queue::add);
    }

    private void warnOnce(HostPort address, String reason) {
        if (seeds.contains(address) && answered.add(address))
            LOG.warn(
                    "this node and its peer at {} are separate clusters: {}. To make one cluster, start the nodes of"
                            + " one side with empty data directories and the token of the other side",
                    address,
                    reason);
    }

    private boolean isLost() {
        return !hasQuorum.getAsBoolean() && !addresses().others().isEmpty();
    }

    private PeerAddresses addresses() {
        return context.peerAddresses();
    }
}
