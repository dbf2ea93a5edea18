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
public record Node(
        int id,
        Uuid incarnation,
        Uuid directoryId,
        String rack,
        List<Endpoint> endpoints,
        NodeState state,
        NodeRoles roles,
        long heapBytes) {

    public Node {
        endpoints = List.copyOf(endpoints);
    }

    /// A node with both roles.
    public Node(int id, Uuid incarnation, Uuid directoryId, String rack, List<Endpoint> endpoints, NodeState state) {
        this(id, incarnation, directoryId, rack, endpoints, state, NodeRoles.COMBINED, 0);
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

    public Optional<Endpoint> endpoint(String listener) {
        return endpoints.stream().filter(e -> e.listener().equals(listener)).findFirst();
    }

    public Node withState(NodeState state) {
        return new Node(id, incarnation, directoryId, rack, endpoints, state, roles, heapBytes);
    }

    public Node withRoles(NodeRoles roles) {
        return new Node(id, incarnation, directoryId, rack, endpoints, state, roles, heapBytes);
    }

    public Node withHeap(long heapBytes) {
        return new Node(id, incarnation, directoryId, rack, endpoints, state, roles, heapBytes);
    }
}
