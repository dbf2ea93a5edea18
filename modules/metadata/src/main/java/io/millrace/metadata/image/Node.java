package io.millrace.metadata.image;

import io.millrace.model.NodeRoles;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/// The registration of a node.
///
/// @param id          never negative
/// @param incarnation a random id for each start of the process
/// @param directoryId the id of the data directory, `Uuid.ZERO_UUID` when unknown. If it changes, the node has
///                    lost its disk
/// @param rack        empty if not set
/// @param state       whether it is active, resigned or fenced
/// @param roles       whether it is a broker, a controller, or both
/// @param heapBytes   the size of its heap; 0 until the node has reported it
/// @param demotion    while it is in force, the node is not active
public record Node(
        int id,
        Uuid incarnation,
        Uuid directoryId,
        String rack,
        List<Endpoint> endpoints,
        NodeState state,
        NodeRoles roles,
        long heapBytes,
        Demotion demotion) {

    public Node {
        endpoints = List.copyOf(endpoints);
    }

    /// A node with both roles.
    public Node(int id, Uuid incarnation, Uuid directoryId, String rack, List<Endpoint> endpoints, NodeState state) {
        this(id, incarnation, directoryId, rack, endpoints, state, NodeRoles.COMBINED, 0, Demotion.NONE);
    }

    /// The broker epoch of this incarnation in Kafka's protocol. Never negative.
    public static long epoch(Uuid incarnation) {
        return incarnation.getMostSignificantBits() & Long.MAX_VALUE;
    }

    /// See [#epoch(Uuid)].
    public long epoch() {
        return epoch(incarnation);
    }

    /// A fenced node leads no partition and is in no ISR.
    public boolean isFenced() {
        return state == NodeState.FENCED;
    }

    public boolean isActive() {
        return state == NodeState.ACTIVE;
    }

    /// A demoted node copies its partitions, but leads and is in an ISR only where the others cannot do without it.
    public boolean isDemoted() {
        return demotion.isInForce();
    }

    /// Whether the cluster can count on this node where it has to: it is active, or only demoted.
    public boolean isServing() {
        return isActive() || (isDemoted() && !isFenced());
    }

    /// Whether a replica of this node that has caught up may join an ISR.
    ///
    /// @param hasEnoughInSync see [MinInSyncReplicas#isMetBy]
    public boolean mayJoinIsr(boolean hasEnoughInSync) {
        return hasEnoughInSync ? isActive() : isServing();
    }

    public Optional<Endpoint> endpoint(String listener) {
        return endpoints.stream().filter(e -> e.listener().equals(listener)).findFirst();
    }

    public Node withState(NodeState state) {
        return new Node(id, incarnation, directoryId, rack, endpoints, state, roles, heapBytes, demotion);
    }

    public Node withRoles(NodeRoles roles) {
        return new Node(id, incarnation, directoryId, rack, endpoints, state, roles, heapBytes, demotion);
    }

    public Node withHeap(long heapBytes) {
        return new Node(id, incarnation, directoryId, rack, endpoints, state, roles, heapBytes, demotion);
    }

    public Node withDemotion(Demotion demotion) {
        return new Node(id, incarnation, directoryId, rack, endpoints, state, roles, heapBytes, demotion);
    }
}
