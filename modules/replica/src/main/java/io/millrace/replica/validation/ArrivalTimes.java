package io.millrace.replica.validation;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.TimeToLive;
import io.millrace.replica.config.TopicConfig;
import java.nio.ByteBuffer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.Errors;

/// Writes the time of their arrival into the records of a batch whose timestamps are too far from it, so that
/// their [TimeToLive] does not depend on the clock of their producer. Thread-safe.
final class ArrivalTimes {
    /// A batch is built again in memory. With more records it is refused as too large, and producers then split
    /// it.
    private static final int MAX_RECORDS = 100_000;

    private ArrivalTimes() {}

    /// Whether the records of a batch expire, and have the timestamps of their producer.
    static boolean applyTo(RecordBatch batch, TopicConfig config) {
        return config.ttlMs() >= 0 && !config.isLogAppendTime();
    }

    /// `valid` itself if no record needs the time. Otherwise the batch is built again, and may exceed
    /// `max.message.bytes` by the size of the headers: its producer could not know that.
    static BatchValidator.Result add(BatchValidator.Valid valid, TopicConfig config, BatchCodecs codecs, long nowMs) {
        var batch = valid.batch();
        long ttlMs = config.ttlMs();
        try {
            boolean[] isNeeded = {false};
            codecs.reader().read(batch, record -> isNeeded[0] |= TimeToLive.needsArrival(record, ttlMs, nowMs));
            if (!isNeeded[0]) return valid;
            if (batch.recordCount() > MAX_RECORDS)
                return new BatchValidator.Invalid(
                        Errors.MESSAGE_TOO_LARGE,
                        "with delivery.ttl.ms, a batch whose timestamps are not the current time has at most %d records"
                                .formatted(MAX_RECORDS));

            var stamping = new Stamping(ttlMs, nowMs);
            var stamped = batch.isCompressed()
                    ? recompress(batch, stamping, config, codecs)
                    : rebuild(batch, stamping, codecs);
            // the node could not read it any more
            if (stamping.sizeBytes > config.maxDecompressedBytes())
                return new BatchValidator.Invalid(
                        Errors.MESSAGE_TOO_LARGE,
                        "with the times of their arrival, the records exceed max.decompressed.message.bytes");
            return new BatchValidator.Valid(new RecordBatch(stamped, 0));
        } catch (RecordReader.MalformedRecords e) {
            return new BatchValidator.Invalid(Errors.INVALID_RECORD, String.valueOf(e.getMessage()));
        }
    }

    private static BatchBuilder builderLike(RecordBatch batch) {
        var builder = new BatchBuilder().producer(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
        if (batch.isRedriven()) return builder.redriven(batch.isAddressed());
        return batch.isTransactional() ? builder.transactional() : builder;
    }

    private static ByteBuffer rebuild(RecordBatch batch, Stamping stamping, BatchCodecs codecs)
            throws RecordReader.MalformedRecords {
        var builder = builderLike(batch);
        codecs.reader().read(batch, record -> builder.add(stamping.apply(record.copy())));
        return builder.build();
    }

    /// The records of a small batch may be too large to be kept in memory.
    private static ByteBuffer recompress(RecordBatch batch, Stamping stamping, TopicConfig config, BatchCodecs codecs)
            throws RecordReader.MalformedRecords {
        int codec = batch.codec();
        int level = codec == config.codec() ? config.codecLevel() : TopicConfig.defaultLevel(codec);
        var compressed = codecs.compressor().recompress(batch, codec, level, stamping);
        return compressed.isPresent() ? compressed.get() : rebuild(batch, stamping, codecs);
    }

    /// Adds the time to the records of a batch that need it, and measures the batch without compression.
    private static final class Stamping implements UnaryOperator<LogRecord> {

        private final long ttlMs;
        private final long nowMs;
        private long baseTimestampMs;
        private int count;
        private long sizeBytes = RecordBatch.HEADER_BYTES;

        Stamping(long ttlMs, long nowMs) {
            this.ttlMs = ttlMs;
            this.nowMs = nowMs;
        }

        @Override
        public LogRecord apply(LogRecord record) {
            var stamped =
                    TimeToLive.needsArrival(record, ttlMs, nowMs) ? TimeToLive.withArrival(record, nowMs) : record;
            if (count == 0) baseTimestampMs = record.timestampMs();
            sizeBytes += BatchBuilder.sizeOf(stamped, count++, baseTimestampMs);
            return stamped;
        }
    }
}
