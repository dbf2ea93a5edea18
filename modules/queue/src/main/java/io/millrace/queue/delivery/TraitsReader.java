package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.OrderedRecords;
import io.millrace.coordinator.delivery.RecordTraits;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at further records of a partition, if the order of deliveries depends on them. A file thread parses them,
/// because they may be compressed.
final class TraitsReader {

    private static final Logger LOG = LoggerFactory.getLogger(TraitsReader.class);

    /// How many more records than needed are taken from a batch.
    private static final int MAX_EXTRA_RECORDS = 1_000;

    /// How much is loaded into memory at a time, unless a single batch is larger. The next read continues there.
    private static final int MAX_READ_BYTES = 4 << 20;

    /// The delay if the file threads are busy.
    private static final long BUSY_DELAY_NS = 20_000_000;

    /// The records of some batches.
    ///
    /// @param end one past the last offset; -1 if the records cannot be read
    private record Found(List<RecordTraits> records, long end) {

        private static final Found NOTHING = new Found(List.of(), -1);
    }

    private final AcquiringRead.Source source;
    private final OrderedRecords ordered;
    private final DeliveryContext context;

    TraitsReader(AcquiringRead.Source source, OrderedRecords ordered, DeliveryContext context) {
        this.source = source;
        this.ordered = ordered;
        this.context = context;
    }

    /// Adds the next records to those that are known, as many as the limits allow. If there are none, the result
    /// says why; what is known can be delivered nevertheless.
    Promise<AcquireResult> readMissing() {
        long missing = ordered.missingCount(source.settings().limits());
        if (missing == 0) return Promise.completed(AcquireResult.NOTHING);
        int maxRecords = (int) Math.min(Integer.MAX_VALUE, missing + MAX_EXTRA_RECORDS);
        int estimatedBytes = source.visible().recordSize().estimateBytes((int) Math.min(Integer.MAX_VALUE, missing));
        return source.visible()
                .read(ordered.end(), Math.min(MAX_READ_BYTES, estimatedBytes))
                .flatMap(read -> switch (read) {
                    case VisibleRecords.Missing(var result) -> Promise.completed(result);
                    case VisibleRecords.Batches batches -> parse(batches, maxRecords);
                });
    }

    private Promise<AcquireResult> parse(VisibleRecords.Batches batches, int maxRecords) {
        long ttlMs = source.settings().ttlMs();
        long first = ordered.end();
        var parsing =
                context.coldReads().run(source.shard(), () -> read(batches, first, ttlMs, maxRecords), Found.NOTHING);
        if (parsing.isEmpty()) {
            batches.release();
            return Promise.completed(new AcquireResult.Nothing(BUSY_DELAY_NS));
        }
        return parsing.get().map(found -> {
            batches.release();
            if (found.end() < 0) return new AcquireResult.Refused(Errors.CORRUPT_MESSAGE);
            ordered.add(found.records(), found.end());
            return AcquireResult.NOTHING;
        });
    }

    /// Runs on a file thread.
    ///
    /// @param first      the first batch may begin before it
    /// @param maxRecords the rest is left out, because a small batch may have millions of records
    private Found read(VisibleRecords.Batches batches, long first, long ttlMs, int maxRecords) {
        try {
            var bytes = batches.readFully();
            var records = new ArrayList<RecordTraits>();
            long end = -1;
            int position = bytes.position();
            while (records.size() < maxRecords && bytes.limit() - position >= RecordBatch.HEADER_BYTES) {
                var batch = new RecordBatch(bytes, position);
                if (bytes.limit() - position < batch.sizeBytes()) break;
                var flaw = BatchParser.validateStored(batch);
                if (!flaw.isEmpty()) throw new IOException("corrupt batch: " + flaw);
                if (!batch.isControl() && !batches.isAborted(batch))
                    context.reader().read(batch, record -> {
                        if (record.offset() >= first && records.size() < maxRecords) records.add(traits(record, ttlMs));
                    });
                boolean isComplete = records.size() < maxRecords;
                end = isComplete ? batch.endOffset() : records.getLast().offset() + 1;
                position += batch.sizeBytes();
            }
            return new Found(records, end);
        } catch (IOException | MalformedRecords e) {
            LOG.warn("partition {} cannot be read from offset {}", source.partition(), first, e);
            return Found.NOTHING;
        }
    }

    private static RecordTraits traits(LogRecord record, long ttlMs) {
        return new RecordTraits(
                record.offset(),
                DeliveryHeaders.keyHash(record.key()),
                DeliveryHeaders.priority(record),
                DeliveryHeaders.expiresAtMs(record, ttlMs));
    }
}
