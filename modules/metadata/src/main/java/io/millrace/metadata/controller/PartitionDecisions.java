package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse.AlteredIsr;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The decisions about the partitions of one command: their new states, and the response.
final class PartitionDecisions {

    /// Decides about one partition.
    interface Rule {
        Decision decide(Topic topic, PartitionState state);
    }

    /// @param next the same state if nothing changes
    record Decision(Errors code, PartitionState next) {}

    private final ClusterImage image;
    private final List<MetadataRecord> records = new ArrayList<>();
    private final List<AlteredIsr> results = new ArrayList<>();

    PartitionDecisions(ClusterImage image) {
        this.image = image;
    }

    /// Applies `rule` to a partition, if it exists.
    void add(PartitionId id, Rule rule) {
        var topic = image.topic(id.topicId()).orElse(null);
        var state = topic == null ? null : topic.partition(id.index()).orElse(null);
        if (topic == null || state == null) {
            var code = topic == null ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION;
            results.add(new AlteredIsr(id, code, null));
            return;
        }
        var decision = rule.decide(topic, state);
        var next = decision.next();
        if (!next.equals(state)) records.add(new PartitionChanged(id.topicId(), id.index(), next));
        results.add(new AlteredIsr(id, decision.code(), next));
    }

    ControllerResult result() {
        return new ControllerResult(records, new IsrAltered(results));
    }
}
