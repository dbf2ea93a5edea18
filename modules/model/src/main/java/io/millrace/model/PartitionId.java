package io.millrace.model;

import org.apache.kafka.common.Uuid;

/// Identifies a partition by topic id and partition number. A topic that is deleted and created again under the
/// same name has another id.
///
/// @param topicId the topic's id, never `Uuid.ZERO_UUID`
/// @param index   the partition's number in the topic, from 0
public record PartitionId(Uuid topicId, int index) {

    public PartitionId {
        if (index < 0) throw new IllegalArgumentException("partition number is negative: " + index);
    }

    @Override
    public String toString() {
        return topicId + "-" + index;
    }
}
