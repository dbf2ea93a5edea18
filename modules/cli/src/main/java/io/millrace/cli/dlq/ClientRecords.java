package io.millrace.cli.dlq;

import io.millrace.model.record.LogRecord;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;

/// Translates records from those of Kafka's client.
final class ClientRecords {

    private ClientRecords() {}

    static LogRecord toLogRecord(ConsumerRecord<byte[], byte[]> record) {
        var headers = new ArrayList<LogRecord.Header>();
        for (var header : record.headers())
            headers.add(new LogRecord.Header(header.key(), Utils.wrapNullable(header.value())));
        return new LogRecord(
                record.offset(),
                record.timestamp(),
                Utils.wrapNullable(record.key()),
                Utils.wrapNullable(record.value()),
                List.copyOf(headers));
    }

    static List<Header> headers(List<LogRecord.Header> headers) {
        return headers.stream()
                .<Header>map(header -> new RecordHeader(header.key(), Utils.toNullableArray(header.value())))
                .toList();
    }
}
