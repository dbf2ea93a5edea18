package io.millrace.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.schema.TopicSchemas;
import io.millrace.registry.Decoding;
import io.millrace.registry.schema.RecordPart;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Replaces keys and values with the text that `consume` prints for them.
///
/// @param decodings of the parts that are not printed as they are
/// @param schemas   null if no decoding needs the registry
/// @param note      tells the user why a record is printed as it is
record RecordDecoding(
        Map<RecordPart, Decoding> decodings, @Nullable TopicSchemas schemas, Consumer<String> note)
        implements AutoCloseable {

    ConsumerRecord<byte[], byte[]> decode(ConsumerRecord<byte[], byte[]> record) {
        var key = decode(RecordPart.KEY, record.key(), record.headers());
        var value = decode(RecordPart.VALUE, record.value(), record.headers());
        return new ConsumerRecord<>(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestamp(),
                record.timestampType(),
                key == null ? -1 : key.length,
                value == null ? -1 : value.length,
                key,
                value,
                record.headers(),
                record.leaderEpoch(),
                record.deliveryCount());
    }

    private byte @Nullable [] decode(RecordPart part, byte @Nullable [] data, Headers headers) {
        var decoding = decodings.get(part);
        if (data == null || decoding == null) return data;
        var header = headers.lastHeader(part.header());
        return decoding.decode(
                        ByteBuffer.wrap(data),
                        header == null ? null : Utils.wrapNullable(header.value()),
                        id -> Objects.requireNonNull(schemas).find(part, id, headers),
                        note)
                .map(text -> text.getBytes(UTF_8))
                .orElse(data);
    }

    @Override
    public void close() {
        if (schemas != null) schemas.close();
    }
}
