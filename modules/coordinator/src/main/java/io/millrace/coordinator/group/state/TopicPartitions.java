package io.millrace.coordinator.group.state;

import java.util.List;
import org.apache.kafka.common.Uuid;

/// Partitions of one topic, in a request.
///
/// @param topicId `Uuid.ZERO_UUID` if unknown
public record TopicPartitions(String topic, Uuid topicId, List<Integer> partitions) {}
