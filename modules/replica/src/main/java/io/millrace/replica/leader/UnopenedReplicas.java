package io.millrace.replica.leader;

import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.command.ReplicaCommand.ResetCorruptReplicas;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.Node;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets other replicas lead the partitions whose logs cannot be opened on this node. When a log is open again, it
/// fetches what it lacks. Belongs to the shard's loop.
///
/// A failure that passes takes no records away. So this replica only hands over the leadership, and stays an
/// eligible leader while too few others are in sync. After any other failure, its records count as lost. Before
/// the cluster is at [ClusterLevel#LEADER_HANDOVER], they always do.
///
/// Thousands of logs may fail together, and again at every retry. So there is one request at a time, for all of
/// them.
public final class UnopenedReplicas {

    private static final Logger LOG = LoggerFactory.getLogger(UnopenedReplicas.class);

    private final ShardContext context;
    private final Loop loop;
    private final Supplier<ClusterImage> image;

    /// The partitions that are in no request to the controller yet, by what the failure means.
    private final Set<PartitionId> unavailable = new LinkedHashSet<>();

    private final Set<PartitionId> lost = new LinkedHashSet<>();
    private boolean isRequestInFlight;

    /// @param image supplies the current metadata image
    public UnopenedReplicas(ShardContext context, Loop loop, Supplier<ClusterImage> image) {
        this.context = context;
        this.loop = loop;
        this.image = image;
    }

    /// The log of a partition cannot be opened.
    ///
    /// @param mayPass whether it may be possible later, with all records
    public void add(PartitionId id, boolean mayPass) {
        boolean mayHandOver = mayPass && image.get().level().includes(ClusterLevel.LEADER_HANDOVER);
        (mayHandOver ? unavailable : lost).add(id);
        if (!isRequestInFlight) sendNext();
    }

    private void sendNext() {
        var handovers =
                unavailable.stream().flatMap(id -> handover(id).stream()).toList();
        unavailable.clear();
        if (!handovers.isEmpty()) send(new AlterIsr(context.nodeId(), handovers));
        if (lost.isEmpty() || isRequestInFlight) return;
        var requested = List.copyOf(lost);
        lost.clear();
        send(new ResetCorruptReplicas(context.nodeId(), requested));
    }

    private void send(ControllerCommand command) {
        isRequestInFlight = true;
        context.peers().sendCommand(command, loop).thenAccept(response -> {
            isRequestInFlight = false;
            onResponse(response);
            sendNext();
        });
    }

    /// An ISR without this node, the leader. Empty if it does not lead, or no other node has all committed
    /// records.
    private Optional<IsrChange> handover(PartitionId id) {
        return image.get()
                .partition(id)
                .filter(state -> state.leader() == context.nodeId())
                .map(state -> new IsrChange(id, state.leaderEpoch(), state.partitionEpoch(), successors(state)))
                .filter(change -> !change.inSync().isEmpty());
    }

    private List<IsrMember> successors(PartitionState state) {
        var inSync = others(state.inSync());
        if (!inSync.isEmpty()) return inSync;
        return others(state.eligibleLeaders().stream()
                .filter(state::isVerified)
                .filter(id -> image.get().node(id).filter(Node::isActive).isPresent())
                .toList());
    }

    private List<IsrMember> others(List<Integer> nodes) {
        return nodes.stream()
                .filter(id -> id != context.nodeId())
                .map(id -> LeaderState.member(image.get(), id))
                .toList();
    }

    /// A replica stays the leader while no other one has all records. The next retry asks again.
    private static void onResponse(ControllerResponse response) {
        long replaced = response instanceof ControllerResponse.IsrAltered(var partitions)
                ? partitions.stream()
                        .filter(result -> result.code() == Errors.NONE || result.code() == Errors.NEW_LEADER_ELECTED)
                        .count()
                : 0;
        if (replaced > 0) LOG.info("other replicas lead {} partitions that cannot be opened here", replaced);
        else LOG.debug("no other replica can lead the partitions that cannot be opened here: {}", response);
    }
}
