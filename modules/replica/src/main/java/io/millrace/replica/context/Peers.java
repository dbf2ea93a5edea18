package io.millrace.replica.context;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.health.ClockSkew;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.RpcChannel;
import io.millrace.rpc.replication.LeaderEndpoint;
import io.millrace.rpc.replication.ReplicationStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Access to the controller and the other nodes of the cluster. Any thread.
public interface Peers {

    /// For a single node without a cluster.
    static Peers none() {
        return new NoPeers();
    }

    /// Sends a command to the active controller, on whichever node it is.
    ///
    /// @param loop the caller's loop, on which the promise completes
    Promise<ControllerResponse> sendCommand(ControllerCommand command, Loop loop);

    /// The index of this node's newest image, which has the outcome of every command that was answered.
    default long imageIndex() {
        return -1;
    }

    /// Whether the metadata quorum has responded within half the minimum session timeout. If not, other nodes may
    /// have taken over the partitions that this node leads, so nothing may be acknowledged as committed.
    ///
    /// @param index of the caller's metadata image: it must be at least as new as the quorum's was at that
    ///              response
    boolean mayAcknowledge(long index);

    /// Whether the quorum is known to have the metadata of this node. After an outage it is not, until the two have
    /// been compared: the voters may have returned from a snapshot.
    default boolean isImageChecked() {
        return true;
    }

    /// Whether `node` has stopped, and so many voters with it that there is no metadata quorum. Then no other node
    /// can lead the partitions of `node`, and its replicas serve readers what they have. For this node itself it
    /// says whether there is no quorum for this reason.
    boolean isLost(int node);

    /// Empty if the clock of the node agrees with the others, or is unknown.
    default Optional<ClockSkew> clockSkew(int node) {
        return Optional.empty();
    }

    /// Whether this node has been without the quorum for so long that other nodes may lead its partitions. Then it
    /// sends clients elsewhere.
    default boolean isCutOff() {
        return false;
    }

    /// Passes on how long some partitions have waited for each follower, by node id.
    default void reportCommitWaits(Map<Integer, List<Long>> waitsMs) {}

    /// The replication endpoint of a node that leads partitions. Connects with the first fetch.
    ///
    /// @param loop    the event loop that uses it
    /// @param purpose for logs and metrics, one of a few constants
    LeaderEndpoint leaderEndpoint(int node, Loop loop, String purpose);

    /// Whether all nodes push records to followers that have caught up. Once true, it stays so.
    default boolean pushesRecords() {
        return false;
    }

    /// A stream on which a node pushes records; only if [#pushesRecords]. Connects with the first heartbeat.
    ///
    /// @param loop the event loop that uses it
    default ReplicationStream replicationStream(int node, Loop loop, ReplicationStream.Listener listener) {
        throw new UnsupportedOperationException("these nodes do not push records");
    }

    /// Whether all nodes know of dormant replicas. Once true, it stays so.
    default boolean knowsDormancy() {
        return false;
    }

    /// A channel to another node, for requests that are not Kafka's; only if [#knowsDormancy].
    default RpcChannel channel(int node, Loop loop, String purpose) {
        throw new UnsupportedOperationException("these nodes have no channels");
    }

    /// A client for a node's Kafka API. Connects with the first request.
    ///
    /// @param loop    the event loop that uses it
    /// @param purpose for logs and metrics, one of a few constants
    BrokerClient brokerClient(int node, Loop loop, String purpose);
}
