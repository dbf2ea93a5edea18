package io.millrace.metadata.image;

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
public record Node(int id, Uuid incarnation, Uuid directoryId, String rack, List<Endpoint> endpoints, NodeState state) {

    public Node {
        endpoints = List.copyOf(endpoints);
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
        return new Node(id, incarnation, directoryId, rack, endpoints, state);
    }
}
