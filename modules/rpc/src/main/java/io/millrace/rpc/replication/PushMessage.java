package io.millrace.rpc.replication;

import io.millrace.model.PurgePoint;
import io.millrace.net.OutboundFrame;
import io.millrace.net.OutboundFrame.FileRegion;
import io.millrace.rpc.RpcHeader;
import io.millrace.rpc.replication.PushedPartition.Ended;
import io.millrace.rpc.replication.PushedPartition.Records;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The frame in which a leader pushes records: a response with the correlation id -1.
///
/// ```
/// count 4 | entries ... | the records of all entries
///
/// subscription 8 | length of records 4 | end offset 8 | high watermark 8 | log start 8 | purge point 16
/// ```
///
/// The length is -1 for a subscription that has ended.
public final class PushMessage {

    /// The size of an entry without its records.
    public static final int ENTRY_BYTES = 8 + 4 + 8 + 8 + 8 + 16;

    private static final int ENDED = -1;

    /// Limits the number of frames in the window.
    private static final int MIN_WINDOW_BYTES = 4 << 10;

    private PushMessage() {}

    /// How much of the window a frame takes whose entries and records have this size.
    public static int windowBytes(int contentBytes) {
        return Math.max(contentBytes, MIN_WINDOW_BYTES);
    }

    /// The frame releases the records.
    public static OutboundFrame encode(List<PushedPartition<FileRegion>> partitions) {
        var head = ByteBuffer.allocate(3 * Integer.BYTES + partitions.size() * ENTRY_BYTES);
        head.putInt(0).putInt(RpcHeader.ONE_WAY_CORRELATION_ID).putInt(partitions.size());
        var parts = new ArrayList<OutboundFrame.Part>(1 + partitions.size());
        parts.add(new OutboundFrame.Bytes(head));
        int sizeBytes = head.capacity() - Integer.BYTES;
        for (var partition : partitions) {
            int next = head.position() + ENTRY_BYTES;
            head.putLong(partition.subscription());
            switch (partition) {
                case Ended<FileRegion> _ -> head.putInt(ENDED).position(next);
                case Records<FileRegion> pushed -> {
                    var records = pushed.records();
                    int length = records == null ? 0 : records.remainingBytes();
                    head.putInt(length)
                            .putLong(pushed.endOffset())
                            .putLong(pushed.highWatermark())
                            .putLong(pushed.logStartOffset())
                            .putLong(pushed.purgePoint().end())
                            .putLong(pushed.purgePoint().version());
                    if (records != null) parts.add(records);
                    sizeBytes += length;
                }
            }
        }
        head.putInt(0, sizeBytes).flip();
        return OutboundFrame.of(parts);
    }

    /// Reads what follows the correlation id. The records are views of `body`.
    ///
    /// @throws IllegalArgumentException when the lengths do not add up to its size
    public static List<PushedPartition<ByteBuffer>> decode(ByteBuffer body) {
        int count = body.remaining() < Integer.BYTES ? -1 : body.getInt();
        if (count < 0 || count > body.remaining() / ENTRY_BYTES) throw malformed();
        var partitions = new ArrayList<PushedPartition<ByteBuffer>>(count);
        int position = body.position() + count * ENTRY_BYTES;
        for (int i = 0; i < count; i++) {
            long subscription = body.getLong();
            int length = body.getInt();
            if (length < ENDED || length > body.limit() - position) throw malformed();
            var pushed = new Records<ByteBuffer>(
                    subscription,
                    length > 0 ? body.slice(position, length) : null,
                    body.getLong(),
                    body.getLong(),
                    body.getLong(),
                    new PurgePoint(body.getLong(), body.getLong()));
            partitions.add(length == ENDED ? new Ended<>(subscription) : pushed);
            position += Math.max(length, 0);
        }
        if (position != body.limit()) throw malformed();
        return partitions;
    }

    private static IllegalArgumentException malformed() {
        return new IllegalArgumentException("the lengths in a pushed frame do not match its size");
    }
}
