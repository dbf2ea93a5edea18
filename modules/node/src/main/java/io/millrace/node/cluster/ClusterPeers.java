package io.millrace.node.cluster;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.health.ClockSkew;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.peer.PeerAddresses;
import io.millrace.replica.context.Peers;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.RemoteBrokerClient;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.RpcChannelFactory;
import io.millrace.rpc.replication.LeaderEndpoint;
import io.millrace.rpc.replication.RemoteLeaderEndpoint;
import io.millrace.rpc.replication.RemoteReplicationStream;
import io.millrace.rpc.replication.ReplicationStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Gives the partitions of this node access to the controller and to the other nodes.
///
/// @param channels  opens RPC channels to other nodes
/// @param addresses the addresses of the other nodes
/// @param follower  this node as a follower: its id, and the epoch of its registration
public record ClusterPeers(
        Quorum quorum, RpcChannelFactory channels, PeerAddresses addresses, RemoteLeaderEndpoint.Follower follower)
        implements Peers {

    @Override
    public Promise<ControllerResponse> sendCommand(ControllerCommand command, Loop loop) {
        return quorum.submit(command, loop);
    }

    @Override
    public long imageIndex() {
        return quorum.image().index();
    }

    /// A single node is its own quorum, and may always acknowledge.
    @Override
    public boolean mayAcknowledge(long index) {
        return quorum.peers().hadQuorumContactWithin(Quorum.CONTACT_TIMEOUT, index)
                || quorum.image().nodes().size() < 2;
    }

    @Override
    public boolean isImageChecked() {
        return quorum.peers().isImageChecked();
    }

    @Override
    public boolean isLost(int node) {
        return quorum.peers().isLost(node);
    }

    @Override
    public Optional<ClockSkew> clockSkew(int node) {
        return quorum.peers().health().clockSkew(node);
    }

    @Override
    public boolean isCutOff() {
        return quorum.peers().health().isCutOff();
    }

    @Override
    public void reportCommitWaits(Map<Integer, List<Long>> waitsMs) {
        quorum.peers().health().onCommitWaits(waitsMs);
    }

    @Override
    public BrokerClient brokerClient(int node, Loop loop, String purpose) {
        return new RemoteBrokerClient(channel(node, loop, purpose));
    }

    @Override
    public boolean knowsDormancy() {
        return quorum.image().level().includes(ClusterLevel.LARGE_CLUSTERS);
    }

    @Override
    public RpcChannel channel(int node, Loop loop, String purpose) {
        return channels.open(node, () -> addresses.addressOf(node), purpose, loop)
                .givingUpWhen(() -> quorum.peers().health().isOutOfReach(node));
    }

    @Override
    public LeaderEndpoint leaderEndpoint(int node, Loop loop, String purpose) {
        return new RemoteLeaderEndpoint(channel(node, loop, purpose), () -> follower);
    }

    @Override
    public boolean pushesRecords() {
        return quorum.image().level().includes(ClusterLevel.PUSHED_REPLICATION);
    }

    @Override
    public ReplicationStream replicationStream(int node, Loop loop, ReplicationStream.Listener listener) {
        return new RemoteReplicationStream(channel(node, loop, "replicas"), follower.epoch(), listener);
    }
}
