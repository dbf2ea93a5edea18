package io.millrace.cli.group;

import java.util.Objects;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// A change of the committed offset of a group in one partition.
///
/// @param from null if there was none
/// @param to   null if it is deleted
record OffsetMove(
        TopicPartition partition,
        @Nullable OffsetAndMetadata from,
        @Nullable OffsetAndMetadata to) {

    boolean isNoOp() {
        return Objects.equals(from, to);
    }

    @Nullable
    Long fromOffset() {
        return from == null ? null : Long.valueOf(from.offset());
    }

    @Nullable
    Long toOffset() {
        return to == null ? null : Long.valueOf(to.offset());
    }
}
