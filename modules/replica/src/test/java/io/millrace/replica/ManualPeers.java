package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.context.Peers;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.replication.DurableOffset;
import io.millrace.rpc.replication.FetchPosition;
import io.millrace.rpc.replication.FetchResult;
import io.millrace.rpc.replication.FetchedPartition;
import io.millrace.rpc.replication.LeaderEndpoint;
import io.millrace.rpc.replication.ReplicationStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Other nodes that do nothing by themselves: tests inspect the requests and complete them.
final class ManualPeers implements Peers {

    /// The nodes that do not respond, while there is no quorum to replace them.
    final Set<Integer> lostNodes = new HashSet<>();

    /// Whether the quorum has responded recently.
    boolean hasQuorumContact = true;

    boolean isCutOff;

    /// The last report, by follower.
    Map<Integer, List<Long>> commitWaitsMs = Map.of();

    /// The state of the partition at the controller. If set, a `LeadershipCheck` gets it at once.
    @Nullable
    PartitionState currentState;

    private final ArrayDeque<PendingCommand> pendingCommand = new ArrayDeque<>();

    /// The durable offsets that were reported, in order.
    final List<DurableOffset> durableOffsets = new ArrayList<>();

    /// Whether the feature level lets leaders push.
    boolean pushesRecords;

    /// The streams that were opened, in order.
    final List<ManualStream> streams = new ArrayList<>();

    /// The positions in the last fetch request.
    List<FetchPosition> fetchPositions = List.of();

    private final ArrayDeque<Promise<FetchResult>> fetches = new ArrayDeque<>();

    /// A command that has no response yet.
    private record PendingCommand(ControllerCommand command, Promise<ControllerResponse> promise) {}

    @Override
    public Promise<ControllerResponse> sendCommand(ControllerCommand command, Loop loop) {
        if (currentState != null
                && command instanceof AlterIsr(var _, var partitions)
                && partitions.getFirst().inSync().isEmpty()) {
            var id = partitions.getFirst().partition();
            return Promise.completed(new ControllerResponse.IsrAltered(
                    List.of(new AlteredIsr(id, Errors.FENCED_LEADER_EPOCH, currentState))));
        }
        var promise = new Promise<ControllerResponse>();
        pendingCommand.add(new PendingCommand(command, promise));
        return promise;
    }

    /// The ISR in the pending AlterIsr command; null when there is none.
    @Nullable
    List<Integer> requestedIsr() {
        if (pendingCommand.isEmpty()) return null;
        var change = assertInstanceOf(AlterIsr.class, pendingCommand.element().command());
        var members = change.partitions().getFirst().inSync();
        return members.stream().map(IsrMember::id).sorted().toList();
    }

    /// Whether the pending request is to reset this node's corrupt replicas.
    boolean isResetRequested() {
        return !pendingCommand.isEmpty() && pendingCommand.element().command() instanceof ResetCorruptReplicas;
    }

    int pendingCommands() {
        return pendingCommand.size();
    }

    /// The pending command to the controller.
    ControllerCommand pendingCommand() {
        return pendingCommand.element().command();
    }

    /// The controller responds to the pending command.
    void respond(ControllerResponse response) {
        pendingCommand.remove().promise().complete(response);
    }

    @Override
    public boolean mayAcknowledge(long index) {
        return hasQuorumContact;
    }

    @Override
    public boolean isLost(int node) {
        return lostNodes.contains(node);
    }

    @Override
    public boolean isCutOff() {
        return isCutOff;
    }

    @Override
    public void reportCommitWaits(Map<Integer, List<Long>> waitsMs) {
        commitWaitsMs = waitsMs;
    }

    @Override
    public BrokerClient brokerClient(int node, Loop loop, String purpose) {
        return BrokerClient.NO_PEERS;
    }

    @Override
    public LeaderEndpoint leaderEndpoint(int node, Loop loop, String purpose) {
        return new LeaderEndpoint() {
            @Override
            public Promise<FetchResult> fetch(
                    List<FetchPosition> changed, List<PartitionId> removed, int maxWaitMs, int maxBytes) {
                fetchPositions = changed;
                var promise = new Promise<FetchResult>();
                fetches.add(promise);
                return promise;
            }

            @Override
            public void sendDurableOffsets(List<DurableOffset> offsets) {
                durableOffsets.addAll(offsets);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public boolean pushesRecords() {
        return pushesRecords;
    }

    @Override
    public ReplicationStream replicationStream(int node, Loop loop, ReplicationStream.Listener listener) {
        streams.add(new ManualStream(listener));
        return streams.getLast();
    }

    int pendingFetches() {
        return fetches.size();
    }

    /// The leader responds to the latest fetch.
    void respondToFetch(FetchedPartition... partitions) {
        fetches.removeLast().complete(new FetchResult.Fetched(List.of(partitions), () -> {}));
    }

    /// The connection breaks during a fetch.
    void loseConnection() {
        fetches.removeLast().complete(new FetchResult.SessionLost("the connection broke"));
    }
}
