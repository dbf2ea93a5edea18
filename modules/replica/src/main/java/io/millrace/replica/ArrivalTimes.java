package io.millrace.replica;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.model.record.TimeToLive;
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

            var builder = builderLike(batch);
            codecs.reader().read(batch, record -> {
                boolean needsArrival = TimeToLive.needsArrival(record, ttlMs, nowMs);
                var own = record.detachedFrom(batch);
                builder.add(needsArrival ? TimeToLive.withArrival(own, nowMs) : own);
            });
            var plain = new RecordBatch(builder.build(), 0);
            // the node could not read it any more
            if (plain.sizeBytes() > config.maxDecompressedBytes())
                return new BatchValidator.Invalid(
                        Errors.MESSAGE_TOO_LARGE,
                        "with the times of their arrival, the records exceed max.decompressed.message.bytes");
            return new BatchValidator.Valid(
                    batch.isCompressed() ? compress(plain, batch.codec(), config, codecs) : plain);
        } catch (RecordReader.MalformedRecords e) {
            return new BatchValidator.Invalid(Errors.INVALID_RECORD, String.valueOf(e.getMessage()));
        }
    }

    private static BatchBuilder builderLike(RecordBatch batch) {
        var builder = new BatchBuilder().producer(batch.producerId(), batch.producerEpoch(), batch.baseSequence());
        if (batch.isRedriven()) return builder.redriven(batch.isAddressed());
        return batch.isTransactional() ? builder.transactional() : builder;
    }

    private static RecordBatch compress(RecordBatch plain, int codec, TopicConfig config, BatchCodecs codecs)
            throws RecordReader.MalformedRecords {
        int level = codec == config.codec() ? config.codecLevel() : TopicConfig.defaultLevel(codec);
        return codecs.compressor()
                .recompress(plain, codec, level)
                .map(bytes -> new RecordBatch(bytes, 0))
                .orElse(plain);
    }
}
