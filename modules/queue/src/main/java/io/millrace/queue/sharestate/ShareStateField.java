package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The whole state of a share group in a partition as a tagged field, for links and backups. Kafka and older
/// releases ignore it.
///
/// A group in DescribeShareGroupOffsets asks for it, and the partitions of the response have it. In a partition of
/// AlterShareGroupOffsets from a node, it is added to the stored state ([ShareState#union]).
public final class ShareStateField {

    private ShareStateField() {}

    /// Asks for the states of a group.
    public static void request(Message group) {
        PrivateTag.SHARE_STATE.add(group);
    }

    public static boolean isRequested(Message group) {
        return PrivateTag.SHARE_STATE.isIn(group);
    }

    /// Adds the field unless `state` is null, and returns `partition`.
    public static <M extends Message> M with(@Nullable ShareState state, M partition) {
        if (state != null) PrivateTag.SHARE_STATE.add(Utils.toArray(encode(state)), partition);
        return partition;
    }

    /// Null if the field is missing.
    ///
    /// @throws IllegalArgumentException if it is malformed
    public static @Nullable ShareState read(Message partition) {
        return PrivateTag.SHARE_STATE
                .find(partition)
                .map(ShareStateField::decode)
                .orElse(null);
    }

    /// The contents of the field.
    public static ByteBuffer encode(ShareState state) {
        return ShareRecordCodec.encodeState(state.withoutLocks());
    }

    /// @throws IllegalArgumentException if the contents are malformed
    public static ShareState decode(ByteBuffer contents) {
        return ShareRecordCodec.decodeState(contents);
    }
}
