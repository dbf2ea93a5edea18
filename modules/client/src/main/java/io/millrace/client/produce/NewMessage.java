package io.millrace.client.produce;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// A message to write.
///
/// @param key       null without one
/// @param value     null deletes the key in a compacted topic
/// @param partition null for the one that the key belongs to
/// @param timestamp in milliseconds; null for now
public record NewMessage(
        @Nullable ByteBuffer key,

        @Nullable ByteBuffer value,
        List<Header> headers,
        @Nullable Integer partition,
        @Nullable Long timestamp) {}
