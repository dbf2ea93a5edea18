package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.RecordSizeLimits;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads and writes the consumer protocol's subscriptions and assignments, which classic groups treat as opaque
/// bytes. The server needs them where it assigns partitions to classic members.
///
/// Unreadable bytes are not an error: the result is null.
public final class ConsumerProtocolCodec {

    private static final int OWNED_PARTITIONS_SINCE = 1;
    private static final int GENERATION_SINCE = 2;
    private static final int RACK_SINCE = 3;

    private ConsumerProtocolCodec() {}

    /// A consumer's subscription.
    ///
    /// @param version of the consumer protocol that it uses, also for its assignment
    /// @param owned   partitions it owns, by topic
    /// @param rack    null if it has none
    public record Subscription(
            int version,
            Set<String> topics,
            Map<String, Set<Integer>> owned,
            @Nullable String rack) {}

    public static @Nullable Subscription parseSubscription(OpaqueBytes bytes) {
        var in = ByteBuffer.wrap(bytes.bytes());
        try {
            int version = in.getShort();
            if (version < 0) return null;
            var topics = new TreeSet<String>();
            for (int remaining = readCount(in); remaining > 0; remaining--) topics.add(readString(in));
            skipBytes(in);
            var owned = version >= OWNED_PARTITIONS_SINCE ? readPartitions(in) : Map.<String, Set<Integer>>of();
            if (version >= GENERATION_SINCE) in.getInt();
            var rack = version >= RACK_SINCE ? readNullableString(in) : null;
            return new Subscription(version, topics, owned, rack);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return null; // unreadable bytes
        }
    }

    /// The partitions that a leader assigned. Null if unreadable, or if there is user data: a custom client-side
    /// assignor is in use, which the server's assignors cannot replace.
    public static @Nullable Map<String, Set<Integer>> parseAssignment(OpaqueBytes bytes) {
        if (bytes.sizeBytes() == 0) return Map.of();
        var in = ByteBuffer.wrap(bytes.bytes());
        try {
            if (in.getShort() < 0) return null;
            var partitions = readPartitions(in);
            return in.getInt() > 0 ? null : partitions;
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return null; // unreadable bytes
        }
    }

    /// The partitions that a leader assigned, whatever its user data. Null if unreadable.
    public static @Nullable Map<String, Set<Integer>> parsePartitions(OpaqueBytes assignment) {
        var in = ByteBuffer.wrap(assignment.bytes());
        try {
            return in.getShort() < 0 ? null : readPartitions(in);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return null; // unreadable bytes
        }
    }

    /// A readable assignment with other partitions. Its version, its user data and all later fields stay.
    public static OpaqueBytes withPartitions(OpaqueBytes assignment, Map<String, Set<Integer>> partitions) {
        var in = ByteBuffer.wrap(assignment.bytes());
        int version = in.getShort();
        readPartitions(in);
        return encodeAssignment(version, partitions, in);
    }

    /// Encodes an assignment as a leader would.
    public static OpaqueBytes encodeAssignment(int version, Map<String, Set<Integer>> partitions) {
        var noUserData = ByteBuffer.allocate(Integer.BYTES).putInt(0, -1);
        return encodeAssignment(version, partitions, noUserData);
    }

    private static OpaqueBytes encodeAssignment(int version, Map<String, Set<Integer>> partitions, ByteBuffer rest) {
        int size = Short.BYTES + Integer.BYTES + rest.remaining();
        for (var topic : partitions.entrySet()) {
            int nameBytes = topic.getKey().getBytes(StandardCharsets.UTF_8).length;
            size += Short.BYTES
                    + nameBytes
                    + Integer.BYTES * (1 + topic.getValue().size());
        }
        var out = ByteBuffer.allocate(size).putShort((short) version).putInt(partitions.size());
        partitions.forEach((topic, numbers) -> {
            byte[] name = topic.getBytes(StandardCharsets.UTF_8);
            out.putShort((short) name.length).put(name).putInt(numbers.size());
            for (int number : numbers) out.putInt(number);
        });
        return OpaqueBytes.of(out.put(rest).array());
    }

    private static Map<String, Set<Integer>> readPartitions(ByteBuffer in) {
        var partitions = new LinkedHashMap<String, Set<Integer>>();
        for (int remaining = readCount(in); remaining > 0; remaining--) {
            var numbers = partitions.computeIfAbsent(readString(in), _ -> new TreeSet<>());
            for (int remainingNumbers = readCount(in); remainingNumbers > 0; remainingNumbers--)
                numbers.add(in.getInt());
        }
        return partitions;
    }

    private static int readCount(ByteBuffer in) {
        int count = in.getInt();
        if (count < 0 || count > in.remaining()) throw new IllegalArgumentException("count is out of range: " + count);
        return count;
    }

    private static String readString(ByteBuffer in) {
        var text = readNullableString(in);
        if (text == null) throw new IllegalArgumentException("string is null");
        return text;
    }

    private static @Nullable String readNullableString(ByteBuffer in) {
        int length = in.getShort();
        if (length < 0) return null;
        if (length > in.remaining()) throw new BufferUnderflowException();
        byte[] bytes = new byte[length];
        in.get(bytes);
        var text = new String(bytes, StandardCharsets.UTF_8);
        if (!RecordSizeLimits.fits(text)) throw new IllegalArgumentException("string is too long to store");
        return text;
    }

    private static void skipBytes(ByteBuffer in) {
        int length = in.getInt();
        if (length > in.remaining()) throw new BufferUnderflowException();
        if (length > 0) in.position(in.position() + length);
    }
}
