package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.RecordTraits;
import io.millrace.model.DeliveryCounts;
import io.millrace.model.IgnoredHeader;
import io.millrace.model.Promise;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.TimeToLive;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads which records a share group has in a part of a partition, and what their delivery depends on. A file
/// thread parses them, because they may be compressed.
final class TraitsReader {
    private static final Logger LOG = LoggerFactory.getLogger(TraitsReader.class);

    /// The rest is left for the next read, because a small batch may have millions of records.
    private static final int MAX_RECORDS = 20_000;

    /// How much is loaded into memory at a time, unless a single batch is larger.
    private static final int MAX_READ_BYTES = 1 << 20;

    /// The delay if the file threads are busy.
    private static final long BUSY_DELAY_NS = 20_000_000;

    private static final int SAMPLE_RECORDS = 500;
    private static final int SAMPLE_BYTES = 16 << 10;

    sealed interface Result {}

    /// @param end         one past the last offset that was looked at
    /// @param firstTimeMs when the first record has arrived; [DeliveryCounts#NO_TIME] if there is none
    record Found(List<RecordTraits> records, long end, long firstTimeMs) implements Result {}

    /// @param result what a member gets instead
    record Missing(AcquireResult result) implements Result {}

    private static final Result CORRUPT = new Missing(new AcquireResult.Refused(Errors.CORRUPT_MESSAGE));

    private static final Result BUSY = new Missing(new AcquireResult.Nothing(BUSY_DELAY_NS));

    private final DeliverySource source;

    TraitsReader(DeliverySource source) {
        this.source = source;
    }

    /// The records from `first` on.
    Promise<Result> read(long first) {
        return read(first, MAX_RECORDS, MAX_READ_BYTES);
    }

    /// The same, but only one record.
    Promise<Result> readOne(long first) {
        return read(first, 1, 1);
    }

    /// Reads some records only for the [HeaderMonitor].
    void sample(long first) {
        var _ = read(first, SAMPLE_RECORDS, SAMPLE_BYTES);
    }

    private Promise<Result> read(long first, int maxRecords, int maxBytes) {
        return source.visible().read(first, maxBytes).flatMap(read -> switch (read) {
            case VisibleRecords.Missing(var result) -> Promise.completed(new Missing(result));
            case VisibleRecords.Batches batches -> {
                var parser = new Parser(first, maxRecords);
                var parsing = source.context()
                        .coldReads()
                        .run(source.shard(), () -> parser.parse(batches), BUSY)
                        .orElseGet(() -> {
                            batches.release();
                            return Promise.completed(BUSY);
                        });
                yield parsing.map(result -> {
                    source.headers().onSeen(parser.ignored);
                    return result;
                });
            }
        });
    }

    /// Runs on a file thread.
    private final class Parser {
        private final int maxRecords;
        private final DeliverySettings settings = source.settings();
        private final long wallMs = source.context().clock().wallMs();
        private final Set<IgnoredHeader> ignored = EnumSet.noneOf(IgnoredHeader.class);
        private final List<RecordTraits> records = new ArrayList<>();
        private long firstTimeMs = DeliveryCounts.NO_TIME;
        private long end;

        /// @param first the first batch may begin before it
        private Parser(long first, int maxRecords) {
            this.end = first;
            this.maxRecords = maxRecords;
        }

        private Result parse(VisibleRecords.Batches batches) {
            long first = end;
            try {
                for (var batch : batches.readAll()) {
                    if (isFull() || batch.isRedriven()) break;
                    var flaw = BatchParser.validateStored(batch);
                    if (!flaw.isEmpty()) throw new IOException("corrupt batch: " + flaw);
                    if (!batch.isControl() && !batches.isAborted(batch)) parse(batch);
                    if (!isFull()) end = Math.max(end, batch.endOffset());
                }
            } catch (IOException e) {
                LOG.warn("partition {} cannot be read at offset {}", source.partition(), end, e);
            } finally {
                // here, because nothing waits for a sample: its loop may have stopped
                batches.release();
            }
            return end > first ? new Found(records, end, firstTimeMs) : CORRUPT;
        }

        /// A batch that is too large when it is decompressed, or malformed, must not stop the group. Members may
        /// be able to read it, so its records are delivered as if they had no key and no headers.
        private void parse(RecordBatch batch) {
            try {
                source.context().reader().read(batch, this::add);
            } catch (MalformedRecords e) {
                LOG.warn(
                        "partition {}: the batch at offset {} is delivered without regard to keys and headers: {}",
                        source.partition(),
                        batch.baseOffset(),
                        e.getMessage());
                for (end = Math.max(end, batch.baseOffset()); end < batch.endOffset() && !isFull(); end++)
                    records.add(new RecordTraits(end, RecordTraits.NO_KEY, 0, Long.MAX_VALUE));
            }
        }

        private void add(LogRecord record) {
            if (record.offset() < end || isFull()) return;
            if (records.isEmpty()) firstTimeMs = TimeToLive.arrivalMs(record);
            records.add(new RecordTraits(
                    record.offset(),
                    DeliveryHeaders.keyHash(record.key()),
                    DeliveryHeaders.priority(record),
                    DeliveryHeaders.expiresAtMs(record, settings),
                    settings.holdsDelayed() ? DeliveryHeaders.dueAtMs(record, wallMs) : RecordTraits.DUE));
            DeliveryHeaders.findIgnored(record, settings, wallMs, ignored);
            end = record.offset() + 1;
        }

        private boolean isFull() {
            return records.size() >= maxRecords;
        }
    }
}
