package io.millrace.sim.scenario;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/// Creates random batches as producers send them: mostly small, some spanning many disk sectors, and no two
/// with the same bytes. Some have no producer id; the others have consecutive sequences.
final class RandomBatches {

    private static final int PRODUCER_COUNT = 3;
    private static final int MAX_CLOCK_SKEW_MS = 3_600_000;
    private static final int HASH_MULTIPLIER = 0x9E3779B9;

    private final RandomGenerator random;
    private final long[] producerNumbers = new long[PRODUCER_COUNT];
    private long lastProducerNumber;
    private int lastValue;

    RandomBatches(RandomGenerator random) {
        this.random = random;
        for (int i = 0; i < PRODUCER_COUNT; i++) producerNumbers[i] = ++lastProducerNumber;
    }

    /// Creates a batch that can be appended next.
    RecordBatch next(ExpectedLog expected, long nowMs) {
        int records = 1 + random.nextInt(4);
        int bytes = random.nextInt(30) == 0 ? 500 + random.nextInt(3_000) : random.nextInt(150);
        var builder = new BatchBuilder();
        int producer = random.nextInt(PRODUCER_COUNT + 1) - 1;
        if (producer >= 0) setProducer(builder, expected, producer);
        // the clocks of producers differ
        long timeMs = nowMs + (random.nextInt(4) == 0 ? random.nextInt(MAX_CLOCK_SKEW_MS) : 0);
        for (int i = 0; i < records; i++) builder.add(LogRecord.of(timeMs + i, null, value(bytes)));
        return new RecordBatch(builder.build(), 0);
    }

    /// If the last batch of a producer was removed from the log, its state may have been dropped as well. Then
    /// a new producer id takes over.
    private void setProducer(BatchBuilder builder, ExpectedLog expected, int producer) {
        var newest = expected.lastBatchOf(producerId(producer, expected));
        if (newest == null || newest.baseOffset < expected.startOffset) {
            producerNumbers[producer] = ++lastProducerNumber;
            builder.producer(producerId(producer, expected), (short) 0, 0);
        } else if (random.nextInt(25) == 0) {
            builder.producer(newest.producerId, (short) (newest.producerEpoch() + 1), 0);
        } else {
            builder.producer(newest.producerId, newest.producerEpoch(), newest.lastSequence() + 1);
        }
    }

    private long producerId(int producer, ExpectedLog expected) {
        return producerNumbers[producer] * 100 + expected.partition;
    }

    private ByteBuffer value(int bytes) {
        var value = ByteBuffer.allocate(bytes + Integer.BYTES);
        int number = ++lastValue * HASH_MULTIPLIER;
        while (value.remaining() >= Integer.BYTES) value.putInt(number);
        return value.rewind();
    }
}
