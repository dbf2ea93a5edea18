package io.millrace.metadata.image;

/// A partition by topic name, as in a client's request; it may not exist.
public record TopicPartitionRef(String topic, int partition) {}
