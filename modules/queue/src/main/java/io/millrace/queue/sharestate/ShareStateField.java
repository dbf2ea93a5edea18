package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.ShareState;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The whole state of a share group in a partition as a tagged field, for links. Kafka and older releases ignore
/// it.
///
/// A group in DescribeShareGroupOffsets asks for it, and the partitions of the response have it. In a partition of
/// AlterShareGroupOffsets from a node, it is added to the stored state ([ShareState#union]).
public final class ShareStateField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_025;

    private ShareStateField() {}

    /// Asks for the states of a group.
    public static void request(Message group) {
        group.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    public static boolean isRequested(Message group) {
        return find(group).isPresent();
    }

    /// Adds the field unless `state` is null, and returns `partition`.
    public static <M extends Message> M with(@Nullable ShareState state, M partition) {
        if (state != null)
            partition
                    .unknownTaggedFields()
                    .add(new RawTaggedField(TAG, Utils.toArray(ShareRecordCodec.encodeState(state.withoutLocks()))));
        return partition;
    }

    /// Null if the field is missing.
    ///
    /// @throws IllegalArgumentException if it is malformed
    public static @Nullable ShareState read(Message partition) {
        return find(partition)
                .map(field -> ShareRecordCodec.decodeState(ByteBuffer.wrap(field.data())))
                .orElse(null);
    }

    private static Optional<RawTaggedField> find(Message message) {
        return message.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG)
                .findFirst();
    }
}
