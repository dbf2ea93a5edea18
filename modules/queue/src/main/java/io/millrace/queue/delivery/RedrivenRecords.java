package io.millrace.queue.delivery;

import io.millrace.model.Promise;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.AddressedRecords;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader.MalformedRecords;
import io.millrace.model.record.TransactionMarker;
import io.millrace.replica.config.TopicConfig;
import io.millrace.wire.record.KafkaBatchCompressor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Turns the batches that redrives have written into ordinary batches for one share group. Left out are aborted
/// batches, records for other groups, and records that the group's view does not show.
final class RedrivenRecords {
    private static final Logger LOG = LoggerFactory.getLogger(RedrivenRecords.class);

    /// What a member gets at a batch whose transaction is open, or follows an open transaction.
    static final AcquireResult UNDECIDED = new AcquireResult.Nothing(100_000_000);

    /// When to try again if the file threads are busy.
    private static final long RETRY_DELAY_NS = 20_000_000;

    /// No further batch is converted when the result has this size.
    private static final int ENOUGH_BYTES = 512 << 10;

    private static final int MAX_RUN_BYTES = 1 << 20;

    private static final VisibleRecords.Result CORRUPT =
            new VisibleRecords.Missing(new AcquireResult.Refused(Errors.CORRUPT_MESSAGE));
    private static final VisibleRecords.Result LATER =
            new VisibleRecords.Missing(new AcquireResult.Nothing(RETRY_DELAY_NS));

    private final DeliverySource source;
    private final SliceReader slices;

    RedrivenRecords(DeliverySource source, SliceReader slices) {
        this.source = source;
        this.slices = slices;
    }

    /// Reads the redriven batches from `offset` on, as far as their transactions have ended.
    Promise<VisibleRecords.Result> read(long offset, int maxBytes) {
        return slices.readCommitted(offset, Math.min(maxBytes, ENOUGH_BYTES)).flatMap(read -> switch (read) {
            case SliceReader.Result.Missing(var result) ->
                Promise.completed(
                        new VisibleRecords.Missing(result.equals(AcquireResult.NOTHING) ? UNDECIDED : result));
            case SliceReader.Result.Found(var slice) -> {
                var batches = new VisibleRecords.InFile(slice);
                var converting = source.context().coldReads().run(source.shard(), () -> convert(batches), LATER);
                yield converting.orElseGet(() -> Promise.completed(LATER)).map(result -> {
                    batches.release();
                    return result;
                });
            }
        });
    }

    /// Runs on a file thread.
    private VisibleRecords.Result convert(VisibleRecords.InFile batches) {
        var out = new ByteArrayOutputStream();
        try {
            for (var batch : batches.readAll()) {
                if (!batch.isRedriven() || out.size() >= ENOUGH_BYTES) break;
                var flaw = BatchParser.validateStored(batch);
                if (!flaw.isEmpty()) throw new IOException("corrupt batch: " + flaw);
                var runs = new Runs(batch, out);
                if (!batches.isAborted(batch)) readVisible(batch, runs);
                runs.finish();
            }
        } catch (IOException | MalformedRecords e) {
            LOG.warn("partition {}: records that were sent back cannot be read", source.partition(), e);
            if (out.size() == 0) return CORRUPT;
        }
        return out.size() == 0 ? LATER : new VisibleRecords.InMemory(ByteBuffer.wrap(out.toByteArray()));
    }

    private void readVisible(RecordBatch batch, Runs runs) throws MalformedRecords {
        var filter = source.filter();
        source.context().reader().read(batch, stored -> {
            var record = batch.isControl()
                    ? AddressedRecords.unwrap(stored, source.key().group())
                    : stored;
            if (record != null && (filter == null || matches(filter, record))) runs.add(record);
        });
    }

    private static boolean matches(HeaderFilter filter, LogRecord record) {
        var values = filter.newValues();
        for (var header : record.headers()) {
            var name = StandardCharsets.UTF_8.encode(header.key());
            if (!values.find(name, 0, name.remaining())) continue;
            var value = header.value();
            if (value == null) values.setValue(name, 0, -1);
            else values.setValue(value, value.position(), value.remaining());
        }
        return filter.matches(values);
    }

    /// Writes a batch for each run of consecutive records, and a control batch if the last offsets have none.
    ///
    /// A small compressed batch may have large records, or very many. So a run ends when it has [#MAX_RUN_BYTES],
    /// and is compressed again if it makes the result large.
    private final class Runs {

        private final RecordBatch original;
        private final ByteArrayOutputStream out;
        private BatchBuilder run = new BatchBuilder();
        private long runBytes;
        private long firstOffset;
        private long endOffset = -1;

        Runs(RecordBatch original, ByteArrayOutputStream out) {
            this.original = original;
            this.out = out;
        }

        void add(LogRecord record) {
            if (record.offset() != endOffset) flush();
            if (run.isEmpty()) firstOffset = record.offset();
            run.add(record);
            runBytes += BatchBuilder.maxSizeOf(record);
            endOffset = record.offset() + 1;
            if (runBytes >= MAX_RUN_BYTES) flush();
        }

        void finish() {
            flush();
            if (endOffset == original.endOffset()) return;
            var end = TransactionMarker.ofNoTransaction(original.maxTimestampMs());
            end.setBaseOffsetAndEpoch(original.lastOffset(), original.partitionLeaderEpoch());
            write(end.bytes(), out);
        }

        private void flush() {
            if (run.isEmpty()) return;
            var batch = new RecordBatch(build(), 0);
            batch.setBaseOffsetAndEpoch(firstOffset, original.partitionLeaderEpoch());
            write(batch.bytes(), out);
            run = new BatchBuilder();
            runBytes = 0;
        }

        private ByteBuffer build() {
            int codec = original.codec();
            if (!original.isCompressed() || out.size() + runBytes <= 2L * MAX_RUN_BYTES) return run.build();
            try {
                var compressor = new KafkaBatchCompressor(source.context().reader());
                return run.compress(compressor, codec, TopicConfig.defaultLevel(codec))
                        .orElseGet(run::build);
            } catch (MalformedRecords e) {
                throw new IllegalStateException("a batch that was just built is malformed", e);
            }
        }
    }

    private static void write(ByteBuffer batch, ByteArrayOutputStream out) {
        out.write(batch.array(), batch.arrayOffset() + batch.position(), batch.remaining());
    }
}
