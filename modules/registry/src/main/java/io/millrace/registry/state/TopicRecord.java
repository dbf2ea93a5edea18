package io.millrace.registry.state;

import org.jspecify.annotations.Nullable;

/// A record of the topic `_schemas`.
///
/// @param key   JSON; compaction keeps the last record of each key
/// @param value JSON; null deletes the key
public record TopicRecord(String key, @Nullable String value) {}
