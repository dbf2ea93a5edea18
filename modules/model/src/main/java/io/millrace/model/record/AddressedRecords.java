package io.millrace.model.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Records that only one share group gets: its dead letters, sent back to their topic.
///
/// They are control records of a type that Kafka does not have, so every client passes over them. The key is
/// `version i16, type i16`. The value has the group and the key and value of the record, each after its length as
/// i32, which is -1 for null. Timestamp and headers are those of the record.
public final class AddressedRecords {
    private static final short VERSION = 0;
    private static final short TYPE = 20_000;
    private static final int KEY_BYTES = 4;
    private static final int FIELDS = 3;

    private AddressedRecords() {}

    /// The control record that carries `record` to `group`.
    public static LogRecord wrap(LogRecord record, String group) {
        var name = UTF_8.encode(group);
        var value = ByteBuffer.allocate(sizeOf(name) + sizeOf(record.key()) + sizeOf(record.value()));
        put(name, value);
        put(record.key(), value);
        put(record.value(), value);
        return new LogRecord(record.offset(), record.timestampMs(), key(), value.flip(), record.headers());
    }

    /// The record that a control record carries, over the same bytes; null if it has none for `group`.
    public static @Nullable LogRecord unwrap(LogRecord control, String group) {
        if (control.value() == null || !key().equals(control.key())) return null;
        var fields = control.value().duplicate();
        if (!UTF_8.encode(group).equals(take(fields))) return null;
        return new LogRecord(control.offset(), control.timestampMs(), take(fields), take(fields), control.headers());
    }

    /// The record that a control record of an addressed batch carries, for whichever group, over the same bytes.
    public static LogRecord content(LogRecord control) {
        var fields = Objects.requireNonNull(control.value()).duplicate();
        take(fields);
        return new LogRecord(control.offset(), control.timestampMs(), take(fields), take(fields), control.headers());
    }

    /// The group that a control record is for; null if it is not what [#wrap] makes. The other methods throw for
    /// such a record, so a leader appends none.
    public static @Nullable String groupOf(LogRecord control) {
        if (control.value() == null || !key().equals(control.key())) return null;
        var fields = control.value().duplicate();
        for (int i = 0; i < FIELDS; i++) if (!skip(fields)) return null;
        var name = fields.hasRemaining() ? null : take(control.value().duplicate());
        return name == null ? null : UTF_8.decode(name).toString();
    }

    /// False if there is no whole field.
    private static boolean skip(ByteBuffer fields) {
        if (fields.remaining() < Integer.BYTES) return false;
        int length = fields.getInt();
        if (length < -1 || length > fields.remaining()) return false;
        fields.position(fields.position() + Math.max(0, length));
        return true;
    }

    private static ByteBuffer key() {
        return ByteBuffer.allocate(KEY_BYTES).putShort(VERSION).putShort(TYPE).flip();
    }

    private static int sizeOf(@Nullable ByteBuffer field) {
        return Integer.BYTES + (field == null ? 0 : field.remaining());
    }

    private static void put(@Nullable ByteBuffer field, ByteBuffer out) {
        if (field == null) out.putInt(-1);
        else out.putInt(field.remaining()).put(field.duplicate());
    }

    private static @Nullable ByteBuffer take(ByteBuffer fields) {
        int length = fields.getInt();
        if (length < 0) return null;
        var field = fields.slice(fields.position(), length);
        fields.position(fields.position() + length);
        return field;
    }
}
