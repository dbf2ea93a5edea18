package io.millrace.sim.scenario;

import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Simulates an idempotent producer as Kafka's clients implement it: up to five batches are in flight, and
/// after a reconnect the unacknowledged ones are resent in order before anything else.
final class SimProducer {

    /// The maximum number of batches in flight, and of batches per producer that a broker remembers.
    private static final int MAX_IN_FLIGHT = 5;

    private static final int HASH_MULTIPLIER = 0x9E3779B9;

    /// A batch of this producer, and whether it was acknowledged.
    static final class SentBatch {
        private final byte[] bytes;
        private boolean isAcknowledged;

        private SentBatch(ByteBuffer batch) {
            bytes = new byte[batch.remaining()];
            batch.get(0, bytes);
        }

        /// A copy of the bytes for one request.
        ByteBuffer copyBytes() {
            return ByteBuffer.wrap(bytes.clone());
        }

        /// Whether `stored` is this batch, ignoring the base offset and leader epoch that the leader sets.
        boolean matches(ByteBuffer stored) {
            int stamped = RecordBatch.PREFIX_BYTES + Integer.BYTES;
            return stored.slice(stamped, stored.limit() - stamped)
                    .equals(ByteBuffer.wrap(bytes, stamped, bytes.length - stamped));
        }

        boolean isAcknowledged() {
            return isAcknowledged;
        }

        @Override
        public String toString() {
            return new RecordBatch(ByteBuffer.wrap(bytes), 0) + (isAcknowledged ? " (acknowledged)" : "");
        }
    }

    private final long id;
    private final RandomGenerator random;
    private final Deque<SentBatch> inFlight = new ArrayDeque<>();
    private final Deque<SentBatch> toResend = new ArrayDeque<>();

    /// The batches that the broker remembers, oldest first.
    private final List<SentBatch> remembered = new ArrayList<>();

    private int nextSequence;
    private int lastValue;

    SimProducer(long id, RandomGenerator random) {
        this.id = id;
        this.random = random;
        // an unknown producer may retry with any sequence; starting near the maximum tests the wrap-around
        this.nextSequence = random.nextInt(4) == 0 ? Integer.MAX_VALUE - random.nextInt(20) : 0;
    }

    /// The connection was lost, so all unacknowledged batches must be resent.
    void onReconnect() {
        toResend.clear();
        toResend.addAll(inFlight);
    }

    /// The next batch to send: one that must be resent, a repetition of an earlier one, or a new one.
    SentBatch next(long nowMs) {
        var resent = toResend.poll();
        if (resent != null) return resent;
        boolean mayBeFresh = inFlight.size() < MAX_IN_FLIGHT;
        boolean isFresh = mayBeFresh && (remembered.isEmpty() || random.nextInt(3) > 0);
        return isFresh ? newBatch(nowMs) : remembered.get(random.nextInt(remembered.size()));
    }

    private SentBatch newBatch(long nowMs) {
        int records = 1 + random.nextInt(4);
        int valueBytes = random.nextInt(30) == 0 ? 500 + random.nextInt(3_000) : random.nextInt(150);
        var builder = new BatchBuilder().producer(id, (short) 0, nextSequence);
        for (int i = 0; i < records; i++) builder.add(LogRecord.of(nowMs + i, null, value(valueBytes)));
        nextSequence = (int) ((nextSequence + (long) records) & Integer.MAX_VALUE);
        var sent = new SentBatch(builder.build());
        inFlight.add(sent);
        remembered.add(sent);
        if (remembered.size() > MAX_IN_FLIGHT) remembered.removeFirst();
        return sent;
    }

    private ByteBuffer value(int bytes) {
        var value = ByteBuffer.allocate(bytes + Integer.BYTES);
        int number = ++lastValue * HASH_MULTIPLIER;
        while (value.remaining() >= Integer.BYTES) value.putInt(number);
        return value.rewind();
    }

    /// The broker has acknowledged the batch.
    void onAcknowledged(SentBatch sent) {
        sent.isAcknowledged = true;
        inFlight.remove(sent);
        toResend.remove(sent);
    }

    /// Whether a batch is still to be resent after a reconnect.
    boolean mustResend() {
        return !toResend.isEmpty();
    }

    /// The oldest unacknowledged batch; null when there is none.
    @Nullable
    SentBatch oldestUnacknowledged() {
        return inFlight.peek();
    }
}
