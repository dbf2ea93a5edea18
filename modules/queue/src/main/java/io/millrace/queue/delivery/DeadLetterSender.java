package io.millrace.queue.delivery;

import io.millrace.coordinator.delivery.InFlightRecords;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.Topic;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.RetryDelay;
import io.millrace.queue.sharestate.DeadLetters.DeadRecords;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the records that a group could not process to its dead-letter topic, and archives them when they are
/// there. Errors are retried, so a record is not lost if the topic cannot be written for a while. Belongs to the
/// loop of the partition.
final class DeadLetterSender {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterSender.class);

    /// The most ranges of records that are sent at once.
    private static final int MAX_RANGES = 1_000;

    private static final RetryDelay RETRY_DELAY = new RetryDelay(100, 10_000);
    private static final int FAILURES_UNTIL_STALLED = 5;
    private static final int FAILURES_UNTIL_LOGGED = 7;

    private final SharePartition key;
    private final InFlightRecords records;
    private final StoredStateWriter writer;
    private final Shard shard;
    private final DeliveryContext context;
    private final Runnable onArchived;
    private int failures;
    private boolean isSending;
    private boolean isClosed;

    /// @param onArchived runs when records were archived
    DeadLetterSender(
            SharePartition key,
            InFlightRecords records,
            StoredStateWriter writer,
            Shard shard,
            DeliveryContext context,
            Runnable onArchived) {
        this.key = key;
        this.records = records;
        this.writer = writer;
        this.shard = shard;
        this.context = context;
        this.onArchived = onArchived;
    }

    /// Sends what has to be sent. What becomes dead meanwhile is sent after that.
    void send() {
        if (isSending || isClosed) return;
        var dead = records.nextDead(MAX_RANGES).stream()
                .map(range -> new DeadRecords(range.offsets(), range.deliveryCount(), range.message()))
                .toList();
        if (dead.isEmpty()) return;
        isSending = true;
        // unless it is stored that they are dead, the next leader could let a worker accept them
        writer.store()
                .flatMap(code -> code == Errors.NONE
                        ? context.deadLetters().write(shard, key, dead, end -> archive(dead, end))
                        : Promise.completed(code))
                .thenAccept(code -> onSent(dead, code));
    }

    /// The records before `end` are in the dead-letter topic.
    private void archive(List<DeadRecords> dead, long end) {
        if (isClosed) return;
        for (var range : dead) {
            var offsets = range.offsets();
            if (offsets.first() >= end) break;
            records.archiveDead(new OffsetRange(offsets.first(), Math.min(end, offsets.end())));
        }
        onArchived.run();
    }

    private void onSent(List<DeadRecords> dead, Errors code) {
        if (isClosed) return;
        if (code != Errors.NONE) {
            shard.loop().schedule(RETRY_DELAY.afterNs(++failures), this::sendNext);
            if (failures == FAILURES_UNTIL_LOGGED) logFailure(code);
            return;
        }
        failures = 0;
        isSending = false;
        archive(dead, Long.MAX_VALUE);
        Shards.execute(shard, this::send);
    }

    /// Nothing is sent before the pause after a failure is over, however many records are acknowledged meanwhile.
    private void sendNext() {
        isSending = false;
        send();
    }

    /// Once, when it has failed for some seconds.
    private void logFailure(Errors code) {
        if (code == Errors.POLICY_VIOLATION) return; // the writer has logged what is wrong with the topic
        LOG.warn(
                "partition {}-{}: records of share group {} cannot be written to its dead-letter topic, and wait: {}",
                shard.image().readableTopic(key.topicId()).map(Topic::name).orElse("(deleted)"),
                key.partition(),
                key.group(),
                code.message());
    }

    /// Whether writes have failed for a few seconds.
    boolean isFailing() {
        return failures >= FAILURES_UNTIL_STALLED && records.deadCount() > 0;
    }

    boolean isIdle() {
        return !isSending && records.deadCount() == 0;
    }

    void close() {
        isClosed = true;
    }
}
