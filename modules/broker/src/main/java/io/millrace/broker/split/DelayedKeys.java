package io.millrace.broker.split;

import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import io.millrace.wire.operation.DelayedRecordsOperation;

/// Keeps the splits of a parent open until it has got the moved keys that wait for `delivery.delay.ms`.
/// The records of its children wait as long. Longer delays of single records hold nothing; see [LateDeliveries].
/// Belongs to the partition's loop, for one leader epoch.
final class DelayedKeys {

    private final Shard shard;
    private final SplitRuntime runtime;
    private final PartitionId id;

    /// When the last moved key may have arrived. An earlier leader may have got one at any time.
    private long movedMs;

    /// The end of the log at the first check after that; -1 before. Delayed records wait for their transactions.
    private long movedEnd = -1;

    /// [Split#to] of the newest growth that was checked.
    private int count;

    private boolean isAsking;

    /// No record waits any more that was due before this time.
    private long sentUntilMs = Long.MIN_VALUE;

    private long answeredMs;

    DelayedKeys(Shard shard, SplitRuntime runtime, PartitionId id) {
        this.shard = shard;
        this.runtime = runtime;
        this.id = id;
    }

    void onMovedKeys() {
        movedMs = nowMs();
        movedEnd = -1;
    }

    /// Whether an open split may be sealed. Called at each tick.
    boolean areDelivered(Split split, Replica parent) {
        var settings = runtime.node().topicValues().apply(shard.image(), parent.topic());
        long delayMs = TopicPolicy.of(settings).defaultDelayMs();
        if (delayMs == 0) return true;
        if (split.to() > count) onMovedKeys();
        count = Math.max(count, split.to());
        if (movedEnd < 0) movedEnd = parent.logEndOffset();

        long quietMs = settings.get(TopicSettings.SPLIT_QUIET).toMillis();
        long deadlineMs = split.timeMs()
                + quietMs
                + settings.get(TopicSettings.SPLIT_TIMEOUT).toMillis();
        long dueMs = Math.min(movedMs, deadlineMs) + delayMs;
        // the last batches may have been on their way at the time of the answer
        if (sentUntilMs > dueMs) return nowMs() - answeredMs >= quietMs;
        if (nowMs() > dueMs && (movedMs > deadlineMs || parent.lastStableOffset() >= movedEnd)) ask(parent.topic());
        return false;
    }

    private void ask(String topic) {
        if (isAsking) return;
        isAsking = true;
        long askedMs = nowMs();
        var question = new DelayedRecordsOperation.Question(
                topic, id.topicId(), DelayedRecordsOperation.ALL_LOGS, new DelayedQuery.Count());
        runtime.delayed().answer(shard, question).thenAccept(answer -> {
            isAsking = false;
            if (!(answer instanceof DelayedAnswer.Counted waiting)) return;
            sentUntilMs = Math.min(askedMs, waiting.nextDueMs());
            answeredMs = nowMs();
        });
    }

    private long nowMs() {
        return runtime.node().clock().wallMs();
    }
}
