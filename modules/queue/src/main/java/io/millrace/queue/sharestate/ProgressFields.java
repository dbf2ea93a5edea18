package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Pause;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.model.DeletedUnread;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/// The [Progress] of a state and the [Pause] of a batch as tagged fields, in requests and in the records of
/// `__share_group_state`. Kafka and older releases skip them. A missing field stands for `NONE`.
///
/// A progress is `skippedEnd` as i64, followed by [OffsetSet#toBytes]. A pause is its two times as i64.
/// Deleted records are in a [DeletedUnreadField].
final class ProgressFields {

    private ProgressFields() {}

    static byte[] toBytes(Progress progress) {
        var finished = progress.finished().toBytes();
        return ByteBuffer.allocate(Long.BYTES + finished.length)
                .putLong(progress.skippedEnd())
                .put(finished)
                .array();
    }

    static byte[] toBytes(Pause pause) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(pause.untilMs())
                .putLong(pause.maxMs())
                .array();
    }

    /// @throws IllegalArgumentException if the field is malformed
    static Progress progress(Message message) {
        return progress(in(message), DeletedUnreadField.read(message).orElse(DeletedUnread.NONE));
    }

    /// @throws IllegalArgumentException if the field is malformed
    static Progress progress(@Nullable ByteBuffer field, DeletedUnread deleted) {
        if (field == null) return Progress.NONE;
        long skippedEnd = require(field, Long.BYTES).getLong();
        return new Progress(OffsetSet.fromBytes(field), skippedEnd, deleted);
    }

    /// @throws IllegalArgumentException if the field is malformed
    static Pause pause(@Nullable ByteBuffer field) {
        return field == null
                ? Pause.NONE
                : new Pause(require(field, 2 * Long.BYTES).getLong(), field.getLong());
    }

    static ByteBuffer require(ByteBuffer field, int bytes) {
        if (field.remaining() < bytes)
            throw new IllegalArgumentException("a field has only " + field.remaining() + " bytes");
        return field;
    }

    /// Adds the field to a part of a request or response, and returns that part.
    static <M extends Message> M with(Progress progress, M message) {
        if (!progress.equals(Progress.NONE)) PrivateTag.PROGRESS.add(toBytes(progress), message);
        if (!progress.deleted().equals(DeletedUnread.NONE)) DeletedUnreadField.with(progress.deleted(), message);
        return message;
    }

    /// The same for a batch.
    static <M extends Message> M with(Pause pause, M batch) {
        if (!pause.equals(Pause.NONE)) PrivateTag.PROGRESS.add(toBytes(pause), batch);
        return batch;
    }

    /// The field in a part of a request or response; null if there is none.
    static @Nullable ByteBuffer in(Message message) {
        return PrivateTag.PROGRESS.find(message).orElse(null);
    }
}
