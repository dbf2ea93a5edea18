package io.millrace.broker.split;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.TopicCommand;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.Split;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Replica;
import io.millrace.replica.Shard;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Seals the splits of one partition in one leader epoch, and opens them again for late batches. Belongs to the
/// partition's loop.
///
/// Invariant: a batch with moved keys is acknowledged only if no split of those keys is sealed before it, or
/// can be by a command that is on its way.
final class SplitLeader {

    private static final Logger LOG = LoggerFactory.getLogger(SplitLeader.class);

    /// A batch with moved keys.
    ///
    /// @param count        the number of partitions for which they were placed
    /// @param offset       of its first record; -1 if the batch was refused
    /// @param pauseNs      how long a quota holds up the next batch of its producer
    /// @param isOutOfOrder whether its producer has sent earlier records to a child
    record MovedKeys(ClientIdentity client, int count, long offset, long pauseNs, boolean isOutOfOrder) {}

    private record Waiting(MovedKeys batch, Promise<Boolean> mayAcknowledge) {}

    private final Shard shard;
    private final Quorum quorum;
    private final DelayedKeys delayed;
    private final PartitionId id;
    private final int epoch;

    /// Limited by the requests that connections may have in flight.
    private final List<Waiting> waiting = new ArrayList<>();

    /// By [Split#from], the first attempt to seal the newest version that was tried.
    private final Map<Integer, Split> proposed = new HashMap<>();

    private boolean isSubmitting;

    /// For how long producers could have sent moved keys, and have not.
    private long quietNs;

    /// Time counts as quiet only while the log is committed as fast as it grows.
    private long awaitedOffset;

    /// The end of the log after a third of the quiet time. Groups commit that far during the rest of it.
    private long splitOffset;

    SplitLeader(Shard shard, Quorum quorum, DelayedKeys delayed, PartitionId id, int epoch) {
        this.shard = shard;
        this.quorum = quorum;
        this.delayed = delayed;
        this.id = id;
        this.epoch = epoch;
    }

    /// Completes with whether the batch may be acknowledged. It may not if this node has lost the leadership.
    Promise<Boolean> onMovedKeys(MovedKeys batch) {
        hold(batch.pauseNs());
        delayed.onMovedKeys();
        var promise = new Promise<Boolean>();
        waiting.add(new Waiting(batch, promise));
        releaseWaiting();
        return promise;
    }

    /// The quiet time begins anew, after `pauseNs`.
    void hold(long pauseNs) {
        quietNs = Math.min(quietNs, -pauseNs);
    }

    /// Time is counted in ticks, so that a process that stood still does not take that for quiet.
    ///
    /// @param isOverdue whether producers have had `split.timeout.ms`
    void onTick(long tickNs, Duration quietTime, boolean isOverdue) {
        var replica = shard.replica(id.topicId(), id.index());
        if (replica == null || !takesRecords(replica)) {
            hold(0);
            return;
        }
        if (quietNs <= quietTime.toNanos() / 3 || isOverdue) splitOffset = replica.logEndOffset();
        if (replica.highWatermark() >= awaitedOffset) {
            quietNs += tickNs;
            awaitedOffset = replica.logEndOffset();
        }
        if (isSubmitting || !waiting.isEmpty()) return;
        for (var split : splits()) {
            if (split.isOpen() && !delayed.areDelivered(split, replica)) splitOffset = replica.logEndOffset();
            else if (isOverdue && !split.isFinal()) seal(split, Split.State.FINAL);
            else if (split.isOpen() && quietNs >= quietTime.toNanos()) seal(split, Split.State.SEALED);
        }
    }

    boolean isCurrent() {
        return shard.image()
                .partition(id)
                .filter(state -> state.leader() == shard.nodeId() && state.leaderEpoch() == epoch)
                .isPresent();
    }

    /// Answers the batches that the metadata covers, and opens splits for the others.
    void releaseWaiting() {
        for (var entry : List.copyOf(waiting)) {
            var missed = splits().stream()
                    .filter(split -> !covers(split, entry.batch()))
                    .findFirst();
            if (missed.isPresent() && isCurrent()) reopen(missed.get(), entry.batch());
            else if (waiting.remove(entry)) entry.mayAcknowledge().complete(missed.isEmpty());
        }
    }

    private boolean covers(Split split, MovedKeys batch) {
        if (split.isFinal() || split.from() < batch.count() || batch.offset() < 0) return true;
        if (batch.isOutOfOrder() && split.lateBatches() == 0) return false;
        var proposal = proposed.get(split.from());
        var sealed = proposal != null && proposal.version() > split.version() && isCurrent() ? proposal : split;
        return sealed.isOpen() || sealed.offset() > batch.offset();
    }

    private void reopen(Split split, MovedKeys batch) {
        if (isSubmitting) return;
        boolean isLate = !split.isOpen() || batch.isOutOfOrder();
        submit(isLate ? split.reopened() : split.with(Split.State.OPEN, Split.NO_OFFSET), () -> {
            if (isLate)
                LOG.warn(
                        "{}: client {} at {} has sent moved keys too late, at offset {}; groups that have the new"
                                + " partitions may get them out of order",
                        name(),
                        batch.client().clientId(),
                        batch.client().address(),
                        batch.offset());
        });
    }

    private void seal(Split split, Split.State state) {
        var next = split.with(state, split.isOpen() ? splitOffset : split.offset());
        proposed.merge(split.from(), next, (first, _) -> first.version() == next.version() ? first : next);
        submit(next, () -> {
            if (split.isOpen()) LOG.info("{}: split for {} partitions at offset {}", name(), next.to(), next.offset());
        });
    }

    /// What fails is decided again at the next tick.
    private void submit(Split next, Runnable onDone) {
        isSubmitting = true;
        quorum.submit(new TopicCommand.ChangeSplit(id.topicId(), epoch, next), shard.loop())
                .thenAccept(response -> shard.whenImageAt(quorum.image().index())
                        .thenAccept(_ -> {
                            isSubmitting = false;
                            if (!(response instanceof ControllerResponse.Done)) return;
                            onDone.run();
                            releaseWaiting();
                        }));
    }

    /// Producers that cannot write keep their batches, and send them later.
    private boolean takesRecords(Replica replica) {
        return replica.hasAllCommittedRecords()
                && replica.state().inSync().size()
                        >= MinInSyncReplicas.of(shard.image(), replica.topic(), replica.state());
    }

    private List<Split> splits() {
        return shard.image()
                .topic(id.topicId())
                .map(topic -> topic.splits().of(id.index()))
                .orElse(List.of());
    }

    private String name() {
        return "topic %s, partition %d"
                .formatted(shard.image().topic(id.topicId()).map(Topic::name).orElse(""), id.index());
    }
}
