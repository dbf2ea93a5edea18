package io.millrace.wire;

import io.millrace.model.DeletedUnread;
import io.millrace.model.OffsetRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;

/// A [DeletedUnread] as a tagged field: three numbers, and two for each range, as i64.
///
/// It is in the records of both coordinators, in the requests about share states, and in the partitions of
/// DescribeShareGroupOffsets. The partitions of OffsetFetch have it if the request has the empty field. Kafka and
/// older releases skip it.
public final class DeletedUnreadField {
    private static final int BYTES = 3 * Long.BYTES;
    private static final int RANGE_BYTES = 2 * Long.BYTES;

    private DeletedUnreadField() {}

    /// Adds the field, and returns `message`.
    public static <M extends Message> M with(DeletedUnread deleted, M message) {
        return PrivateTag.DELETED_UNREAD.add(toBytes(deleted), message);
    }

    /// Empty if the field is missing.
    public static Optional<DeletedUnread> read(Message message) {
        return PrivateTag.DELETED_UNREAD.find(message, BYTES).map(DeletedUnreadField::parse);
    }

    /// From the tagged fields of a record, where a missing field stands for `NONE`.
    public static DeletedUnread read(Map<Integer, ByteBuffer> tags) {
        var field = tags.get(PrivateTag.DELETED_UNREAD.number());
        return field == null || field.remaining() < BYTES ? DeletedUnread.NONE : parse(field);
    }

    public static byte[] toBytes(DeletedUnread deleted) {
        var bytes = ByteBuffer.allocate(BYTES + deleted.ranges().size() * RANGE_BYTES)
                .putLong(deleted.passed())
                .putLong(deleted.logStart())
                .putLong(deleted.noticedMs());
        for (var range : deleted.ranges()) bytes.putLong(range.first()).putLong(range.end());
        return bytes.array();
    }

    private static DeletedUnread parse(ByteBuffer field) {
        return new DeletedUnread(field.getLong(), field.getLong(), field.getLong(), ranges(field));
    }

    private static List<OffsetRange> ranges(ByteBuffer field) {
        var ranges = new ArrayList<OffsetRange>();
        while (field.remaining() >= RANGE_BYTES && ranges.size() < DeletedUnread.MAX_RANGES)
            ranges.add(new OffsetRange(field.getLong(), field.getLong()));
        return List.copyOf(ranges);
    }
}
