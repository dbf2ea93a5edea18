package io.millrace.rpc.replication;

import io.millrace.model.PartitionId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// The body of `PeerApi.STREAM_REPORT`: all that a follower tells the leader on a [ReplicationStream].
///
/// @param receivedFrames how many pushed frames it has processed since its last report
public record FollowerReport(int receivedFrames, List<Change> changes) {

    private static final byte SUBSCRIBE = 0;
    private static final byte PROGRESS = 1;
    private static final byte UNSUBSCRIBE = 2;

    /// The kind and the subscription.
    private static final int CHANGE_HEADER_BYTES = 1 + 8;

    /// News of one subscription.
    public sealed interface Change {

        /// Chosen by the follower, and never used again on the stream.
        long subscription();
    }

    /// Asks for the records from a position on. The leader answers at once, even without records.
    public record Subscribe(long subscription, FetchPosition position) implements Change {}

    /// What the follower has on its disk.
    ///
    /// @param durableEnd one past its last durable record; -1 if that is not reported
    public record Progress(long subscription, long durableEnd, long logStartOffset) implements Change {}

    /// The follower ignores what is still pushed for this subscription.
    public record Unsubscribe(long subscription) implements Change {}

    /// The encoded size.
    public int sizeBytes() {
        int bytes = Integer.BYTES;
        for (var change : changes) {
            bytes += CHANGE_HEADER_BYTES
                    + switch (change) {
                        case Subscribe _ -> 4 * Long.BYTES + 4 * Integer.BYTES;
                        case Progress _ -> 2 * Long.BYTES;
                        case Unsubscribe _ -> 0;
                    };
        }
        return bytes;
    }

    /// Writes the report at the position of `out`, and returns `out`.
    public ByteBuffer encode(ByteBuffer out) {
        out.putInt(receivedFrames);
        for (var change : changes) {
            out.putLong(change.subscription());
            switch (change) {
                case Subscribe(long _, var position) -> encodePosition(position, out.put(SUBSCRIBE));
                case Progress(long _, long end, long start) ->
                    out.put(PROGRESS).putLong(end).putLong(start);
                case Unsubscribe _ -> out.put(UNSUBSCRIBE);
            }
        }
        return out;
    }

    private static void encodePosition(FetchPosition position, ByteBuffer out) {
        var topic = position.partition().topicId();
        out.putLong(topic.getMostSignificantBits())
                .putLong(topic.getLeastSignificantBits())
                .putInt(position.partition().index())
                .putLong(position.offset())
                .putLong(position.logStartOffset())
                .putInt(position.leaderEpoch())
                .putInt(position.lastEpoch())
                .putInt(position.maxBytes());
    }

    /// Reads all that remains of `in`.
    ///
    /// @throws IllegalArgumentException when it is malformed
    public static FollowerReport decode(ByteBuffer in) {
        try {
            int receivedFrames = in.getInt();
            var changes = new ArrayList<Change>();
            while (in.hasRemaining()) changes.add(decodeChange(in));
            return new FollowerReport(receivedFrames, changes);
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the report of a follower is truncated", e);
        }
    }

    private static Change decodeChange(ByteBuffer in) {
        long subscription = in.getLong();
        byte kind = in.get();
        return switch (kind) {
            case SUBSCRIBE -> new Subscribe(subscription, decodePosition(in));
            case PROGRESS -> new Progress(subscription, in.getLong(), in.getLong());
            case UNSUBSCRIBE -> new Unsubscribe(subscription);
            default -> throw new IllegalArgumentException("unknown kind of change in a follower's report: " + kind);
        };
    }

    private static FetchPosition decodePosition(ByteBuffer in) {
        var partition = new PartitionId(new Uuid(in.getLong(), in.getLong()), in.getInt());
        return new FetchPosition(partition, in.getLong(), in.getLong(), in.getInt(), in.getInt(), in.getInt());
    }
}
