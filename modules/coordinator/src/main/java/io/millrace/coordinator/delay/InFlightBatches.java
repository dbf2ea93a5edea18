package io.millrace.coordinator.delay;

import io.millrace.coordinator.delay.InFlightBatch.State;
import io.millrace.model.RetryDelay;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The batches that are being delivered to one partition, in their order, and the producer that writes them.
///
/// They are sent without waiting for each other. The partition takes the batches of a producer only in sequence. So
/// after a failure, the first one is sent alone, as soon as no other is being written.
///
/// A partition that does not know a producer may take any of its batches as the first. So until it has confirmed a
/// batch, each is sent alone.
final class InFlightBatches {

    /// A partition recognizes so many batches of a producer if they are sent again.
    private static final int MAX_BATCHES = 5;

    private static final RetryDelay RETRY_DELAY = new RetryDelay(20, 5_000);

    private final List<InFlightBatch> batches = new ArrayList<>();
    private long producerId = -1;
    private int nextSequence;

    /// The producer that the partition knows, since it has confirmed a batch; -1 for none.
    private long knownProducerId = -1;

    /// Whether only the first batch may be sent.
    private boolean isRetrying;

    private long pausedUntilMs;
    private int failures;

    boolean isEmpty() {
        return batches.isEmpty();
    }

    List<InFlightBatch> all() {
        return batches;
    }

    void add(InFlightBatch batch) {
        batches.add(batch);
    }

    void remove(InFlightBatch batch) {
        batches.remove(batch);
    }

    /// Whether records may be delivered in another batch.
    ///
    /// @param mayOverlap see [DelaySchedule#allowOverlaps]
    boolean takesMore(boolean mayOverlap) {
        return !isRetrying && (batches.isEmpty() || (mayOverlap && !isFull()));
    }

    /// Whether the first batch has to be in the partition before another one is decided.
    boolean isFull() {
        return batches.size() >= MAX_BATCHES;
    }

    /// This batch and those before it.
    List<InFlightBatch> upTo(InFlightBatch last) {
        return List.copyOf(batches.subList(0, batches.indexOf(last) + 1));
    }

    /// The batch that has this record as its first; null for none.
    @Nullable
    InFlightBatch find(long firstRecord) {
        for (var batch : batches) if (batch.firstRecord() == firstRecord) return batch;
        return null;
    }

    boolean isFirst(InFlightBatch batch) {
        return !batches.isEmpty() && batches.getFirst().equals(batch);
    }

    /// The batches to send now.
    List<InFlightBatch> sendable() {
        if (batches.isEmpty()) return List.of();
        var first = batches.getFirst();
        if (isRetrying || first.producerId() != knownProducerId) {
            boolean canSend = first.state == State.COMMITTED && !isSending();
            return canSend ? List.of(first) : List.of();
        }
        var found = new ArrayList<InFlightBatch>();
        for (var batch : batches) {
            if (batch.state == State.DECIDED || batch.producerId() != knownProducerId) break;
            if (batch.state == State.COMMITTED) found.add(batch);
        }
        return found;
    }

    private boolean isSending() {
        return batches.stream().anyMatch(batch -> batch.state == State.SENT);
    }

    /// From now on, the first batch is sent alone until it is delivered.
    void beginRetry() {
        isRetrying = true;
    }

    /// This batch is committed in the partition, and was removed.
    void onDelivered(InFlightBatch batch) {
        knownProducerId = batch.producerId();
        if (!isSending()) isRetrying = false;
        failures = 0;
        pausedUntilMs = 0;
    }

    /// The first batch could not be written.
    ///
    /// @return how many attempts have failed in turn
    int pause(long nowMs) {
        pausedUntilMs = nowMs + RETRY_DELAY.afterMs(++failures);
        return failures;
    }

    void endPause() {
        pausedUntilMs = 0;
    }

    /// Nothing is delivered before this time, because the last attempt has failed.
    long pausedUntilMs() {
        return pausedUntilMs;
    }

    boolean hasProducer() {
        return producerId >= 0;
    }

    /// From now on, another producer writes new batches.
    void setProducer(long newProducerId) {
        producerId = newProducerId;
        nextSequence = 0;
    }

    /// Called from time to time: a partition forgets a producer that pauses.
    void forgetIdleProducer() {
        if (batches.isEmpty()) knownProducerId = -1;
    }

    long producerId() {
        return producerId;
    }

    /// The sequence number for the next batch of so many records.
    int takeSequences(int count) {
        int first = nextSequence;
        nextSequence = (int) ((nextSequence + (long) count) & Integer.MAX_VALUE);
        return first;
    }
}
