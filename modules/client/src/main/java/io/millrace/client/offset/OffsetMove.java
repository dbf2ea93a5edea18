package io.millrace.client.offset;

import java.util.Objects;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A change of the committed offset of a group in one partition.
///
/// @param from null if there was none
/// @param to   null if it is deleted
public record OffsetMove(
        TopicPartition partition,
        @Nullable OffsetAndMetadata from,
        @Nullable OffsetAndMetadata to) {

    /// Whether the group has this offset already.
    public boolean isNoOp() {
        return Objects.equals(from, to);
    }

    /// Null if the group had no offset.
    public @Nullable Long fromOffset() {
        return from == null ? null : Long.valueOf(from.offset());
    }

    /// Null if the offset is deleted.
    public @Nullable Long toOffset() {
        return to == null ? null : Long.valueOf(to.offset());
    }
}
