package io.millrace.client.produce;

import io.millrace.model.record.DueTime;
import io.millrace.model.record.HonouredHeaders;
import io.millrace.model.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A message to write.
///
/// @param key       null without one
/// @param value     null deletes the key in a compacted topic
/// @param partition null for the one that the key belongs to
/// @param timestamp in milliseconds; null for now
public record NewMessage(
        @Nullable ByteBuffer key,

        @Nullable ByteBuffer value,
        List<Header> headers,
        @Nullable Integer partition,
        @Nullable Long timestamp) {

    /// Lets the cancellations among the messages of a request apply wherever the usual clients put their keys. Not
    /// if the sender chooses a partition or a scope itself.
    public static List<NewMessage> cancellingByKey(List<NewMessage> messages) {
        if (messages.stream().anyMatch(message -> message.partition() != null)) return messages;
        return messages.stream().map(NewMessage::withScope).toList();
    }

    /// The message as far as [HonouredHeaders] looks at it; null if it has none of those headers.
    public @Nullable LogRecord withDeliveryHeaders() {
        if (headers.stream().noneMatch(header -> HonouredHeaders.isChecked(header.key()))) return null;
        var all = headers.stream()
                .map(header -> new LogRecord.Header(header.key(), Utils.wrapNullable(header.value())))
                .toList();
        return new LogRecord(-1, -1, key, null, all);
    }

    private NewMessage withScope() {
        if (!hasHeader(DueTime.CANCEL) || hasHeader(DueTime.CANCEL_SCOPE)) return this;
        var all = new ArrayList<>(headers);
        all.add(new RecordHeader(DueTime.CANCEL_SCOPE, DueTime.BY_KEY.getBytes(StandardCharsets.UTF_8)));
        return new NewMessage(key, value, all, partition, timestamp);
    }

    private boolean hasHeader(String name) {
        for (var header : headers) if (header.key().equals(name)) return true;
        return false;
    }
}
