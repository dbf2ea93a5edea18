package io.millrace.cli.records;

import io.millrace.cli.command.ByteSizeFormat;
import io.millrace.cli.command.CommandException;
import io.millrace.cli.command.CountFormat;
import io.millrace.cli.command.ErrorExplanation;
import io.millrace.cli.query.TopicQueries;
import io.millrace.json.Json;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Sends records through a producer, and counts the acknowledged and the failed ones.
///
/// The producer's buffer memory limits the records in flight. Acknowledgements are queued until the next call, so
/// that they are printed by one thread at a time. Two threads may call: the one that sends, and the shutdown hook.
public final class RecordSender {

    /// An acknowledged record.
    ///
    /// @param offset -1 if unknown, with acks=0
    public record Sent(int partition, long offset, long timestampMs) {}

    /// How long records in flight may still take after an interrupt.
    private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(1);

    private final Producer<byte[], byte[]> producer;
    private final RecordRateLimiter rateLimiter;
    private final boolean keepGoing;
    private final Consumer<Sent> onSent;
    private final long startNs = System.nanoTime();
    private final ConcurrentLinkedQueue<Sent> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicReference<@Nullable Exception> firstFailure = new AtomicReference<>();

    /// No more records are accepted. Set by the shutdown hook without the lock, which the sending thread may hold.
    private volatile boolean isStopped;

    private boolean isFinished;
    private volatile boolean isTimedOut;
    private long accepted;
    private long sent;
    private long sentBytes;

    /// @param onSent called for each acknowledged record, by a thread that calls this object
    public RecordSender(
            Producer<byte[], byte[]> producer,
            RecordRateLimiter rateLimiter,
            boolean keepGoing,
            Consumer<Sent> onSent) {
        this.producer = producer;
        this.rateLimiter = rateLimiter;
        this.keepGoing = keepGoing;
        this.onSent = onSent;
    }

    boolean shouldContinue() {
        return !isStopped && (keepGoing || failed.get() == 0);
    }

    synchronized long accepted() {
        return accepted;
    }

    long failed() {
        return failed.get();
    }

    public void send(ProducerRecord<byte[], byte[]> record) {
        rateLimiter.await();
        sendNow(record);
    }

    private synchronized void sendNow(ProducerRecord<byte[], byte[]> record) {
        if (isStopped) return;
        accepted++;
        sentBytes += sizeOf(record.key()) + sizeOf(record.value());
        try {
            var error = missingPartition(record);
            if (error == null) {
                var _ = producer.send(record, this::onCompletion);
            } else {
                onCompletion(null, error);
            }
        } catch (KafkaException | IllegalStateException e) {
            // IllegalStateException: the shutdown hook has closed the producer.
            onCompletion(null, e);
        }
        reportAcknowledged();
    }

    /// The error if the topic does not have the record's partition. The producer itself would wait for the
    /// partition until its timeout. Its metadata may be some minutes old, so partitions added since then are
    /// rejected, too.
    private @Nullable CommandException missingPartition(ProducerRecord<byte[], byte[]> record) {
        if (record.partition() == null) return null;
        int count = producer.partitionsFor(record.topic()).size();
        return record.partition() < count
                ? null
                : TopicQueries.partitionNotFound(record.topic(), record.partition(), count);
    }

    private static long sizeOf(byte @Nullable [] part) {
        return part == null ? 0 : part.length;
    }

    /// Called when a record is acknowledged or has failed, usually on the I/O thread of the producer.
    private void onCompletion(@Nullable RecordMetadata metadata, @Nullable Exception error) {
        if (error != null || metadata == null) {
            failed.incrementAndGet();
            firstFailure.compareAndSet(null, error);
        } else {
            acknowledged.add(new Sent(
                    metadata.partition(), metadata.hasOffset() ? metadata.offset() : -1, metadata.timestamp()));
        }
    }

    private void reportAcknowledged() {
        for (var next = acknowledged.poll(); next != null; next = acknowledged.poll()) {
            sent++;
            onSent.accept(next);
        }
    }

    /// Whether records have failed because they were not acknowledged in time.
    boolean hasFailedForTime() {
        return firstFailure.get() instanceof TimeoutException;
    }

    /// The error if the first failed record was refused because the user lacks a right; else null.
    @Nullable
    AuthorizationException refusal() {
        var failure = firstFailure.get();
        if (failure instanceof AuthorizationException refusal) return refusal;
        // so the producer reports records that it gets after the refusal
        return failure != null && failure.getCause() instanceof AuthorizationException refusal ? refusal : null;
    }

    /// Accepts no more records, and waits until all accepted ones are acknowledged or have failed.
    ///
    /// The delivery timeout of a producer does not apply while it requests a producer id, which it retries
    /// forever. So records still in flight after `timeout` count as failed, too.
    ///
    /// @return false if another call has done this before
    public synchronized boolean finish(Duration timeout) {
        if (isFinished) return false;
        isFinished = true;
        isStopped = true;
        if (!flush(timeout)) {
            isTimedOut = true;
            firstFailure.compareAndSet(null, new TimeoutException("not acknowledged in time"));
            producer.close(Duration.ZERO);
        }
        reportAcknowledged();
        return true;
    }

    private boolean flush(Duration timeout) {
        try {
            return Thread.ofVirtual().name("flush").start(producer::flush).join(timeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Whether [#finish] has timed out.
    boolean isTimedOut() {
        return isTimedOut;
    }

    /// Stops sending after Ctrl-C; records in flight get one more second. Takes no lock: the thread that holds it
    /// may be waiting for the producer, and closing the producer ends that wait.
    public void interrupt() {
        isStopped = true;
        firstFailure.compareAndSet(null, new KafkaException("stopped before it was acknowledged"));
        producer.close(INTERRUPT_TIMEOUT);
    }

    /// The summary as a JSON object.
    synchronized Map<String, @Nullable Object> summaryAsJson(String topic) {
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return Json.object("topic", topic, "sent", sent, "failed", failed(), "bytes", sentBytes, "seconds", seconds);
    }

    /// The summary for the user: `sent 3 records (12 B) to orders in 0.10 s`.
    public synchronized String summary(String topic) {
        double seconds = (System.nanoTime() - startNs) / 1e9;
        var size = failed() == 0 ? " (" + ByteSizeFormat.format(sentBytes) + ")" : "";
        var records = CountFormat.format(sent, "record");
        var text = new StringBuilder(
                String.format(Locale.ROOT, "sent %s%s to %s in %.2f s", records, size, topic, seconds));
        if (failed() > 0) {
            text.append("; ")
                    .append(CountFormat.format(failed(), "record"))
                    .append(" failed: ")
                    .append(firstReason(topic));
        }
        return text.toString();
    }

    private String firstReason(String topic) {
        if (refusal() != null) return "not allowed to write to " + topic;
        var failure = firstFailure.get();
        return failure == null ? "unknown" : ErrorExplanation.messageOf(failure);
    }
}
