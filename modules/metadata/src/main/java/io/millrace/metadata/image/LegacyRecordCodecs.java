package io.millrace.metadata.image;

import io.millrace.metadata.image.MetadataRecord.NodeRegistered;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.layout.FieldReader;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Decodes old versions of metadata records, as release 0.1 wrote them. Data directories from that release still
/// contain them.
final class LegacyRecordCodecs {

    private LegacyRecordCodecs() {}

    /// @param type as in [MetadataRecordCodec], of a record type that has several versions
    static MetadataRecord read(int type, FieldReader in) {
        return switch (type) {
            case 2 -> new NodeRegistered(node(in));
            case 4 -> new PartitionCreated(in.uuid(), in.unsignedNumber(), state(in));
            case 5 -> new PartitionChanged(in.uuid(), in.unsignedNumber(), state(in));
            default -> throw new AssertionError("records of type " + type + " have only one version");
        };
    }

    /// Version 1 has no data directory id.
    private static Node node(FieldReader in) {
        int id = in.number();
        var incarnation = in.uuid();
        var rack = in.text();
        var endpoints = in.list(() -> ValueCodecs.endpoint(in));
        var state = in.flag() ? NodeState.FENCED : NodeState.ACTIVE;
        return new Node(id, incarnation, Uuid.ZERO_UUID, rack, endpoints, state);
    }

    /// Version 1 has no eligible leaders.
    private static PartitionState state(FieldReader in) {
        return new PartitionState(
                ValueCodecs.ids(in), ValueCodecs.ids(in), List.of(), in.number(), in.number(), in.number());
    }
}
