package io.millrace.log.directory;

import java.nio.file.Path;
import org.apache.kafka.common.Uuid;

/// A partition that has a directory in a log directory.
///
/// @param topic     the topic's name when the directory was created
/// @param partition the partition's number
/// @param topicId   the topic's id, from the directory's `partition.metadata`
/// @param dir       the partition directory
public record StoredPartition(String topic, int partition, Uuid topicId, Path dir) {}
