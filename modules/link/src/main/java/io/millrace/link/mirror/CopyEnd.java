package io.millrace.link.mirror;

import io.millrace.log.producer.ProducerView;
import io.millrace.metadata.image.MirrorPartition.Fork;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.link.CutTransaction;
import io.millrace.model.link.Trouble;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import io.millrace.request.ConcurrencyLimiter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a partition writable after a promotion or failover. Each step can be repeated by the next leader:
///
/// 1. The delayed records are taken over. Then the metadata gets the fork: the log end, and the transactions that
///    are open there.
/// 2. These transactions are aborted, and producers whose ids this cluster may have assigned too are forgotten.
/// 3. The metadata says that the copy is complete.
///
/// Invariant: a step is taken only while all in-sync replicas have exactly this log. So no later leader has
/// further batches of the source.
final class CopyEnd {

    private static final Logger LOG = LoggerFactory.getLogger(CopyEnd.class);

    private final LedMirror mirror;
    private final LagTracker lag;
    private final ConcurrencyLimiter replays;
    private @Nullable Task<Long> handover;
    private @Nullable Trouble trouble;

    /// @param replays limits how many logs of delayed records the loop reads at a time
    CopyEnd(LedMirror mirror, LagTracker lag, ConcurrencyLimiter replays) {
        this.mirror = mirror;
        this.lag = lag;
        this.replays = replays;
    }

    void step() {
        var fork = mirror.stored().fork();
        if (fork != null) {
            finish(mirror, lag, fork.delayedEnd());
            return;
        }
        if (!mirror.log().isSettled()) return;
        if (handover == null) handover = DelayedHandover.takeOver(mirror, replays);
        if (!handover.result().isDone()) return;
        if (handover.result().value() instanceof Result.Success<Long> delayedEnd) {
            finish(mirror, lag, delayedEnd.value());
        } else {
            trouble = Trouble.passing(handover.result().value().problem());
            handover = null;
        }
    }

    /// Why the last attempt to take over delayed records has failed; null if none has.
    @Nullable
    Trouble trouble() {
        return trouble;
    }

    /// @param delayedEnd see [Fork#delayedEnd]
    static void finish(LedMirror mirror, LagTracker lag, long delayedEnd) {
        if (!mirror.log().isSettled()) return;
        var stored = mirror.stored();
        var markers = missingMarkers(mirror);
        if (stored.fork() == null) {
            var forked = stored.withFork(fork(mirror, lag, delayedEnd));
            mirror.store(markers.isEmpty() ? forked.completed() : forked);
        } else if (markers.isEmpty()) {
            mirror.store(stored.completed());
        } else {
            LOG.info(
                    "mirror {} ends at offset {}; aborting {} open transactions",
                    mirror,
                    stored.fork().offset(),
                    mirror.log().openTransactions().size());
            markers.forEach(mirror.partition()::append);
        }
    }

    private static Fork fork(LedMirror mirror, LagTracker lag, long delayedEnd) {
        var open = mirror.log().openTransactions().stream()
                .limit(Fork.MAX_TRANSACTIONS)
                .map(producer -> new CutTransaction(producer.producerId(), producer.txnFirstOffset()))
                .toList();
        return new Fork(mirror.partition().logEndOffset(), open, lag.sourceEnd(), lag.contactMs(), delayedEnd);
    }

    private static List<RecordBatch> missingMarkers(LedMirror mirror) {
        long nowMs = mirror.cluster().clock().wallMs();
        var markers = new ArrayList<RecordBatch>();
        for (var producer : mirror.log().openTransactions()) markers.add(abortMarker(producer, nowMs));
        if (mayCollide(mirror)) markers.add(TransactionMarker.ofProducerReset(nowMs));
        return markers;
    }

    private static boolean mayCollide(LedMirror mirror) {
        return mirror.partition().producers().stream()
                .anyMatch(producer -> mirror.cluster().image().hasAssignedSharedId(producer.producerId()));
    }

    static RecordBatch abortMarker(ProducerView producer, long timestampMs) {
        return new TransactionMarker(false, Math.max(producer.coordinatorEpoch(), 0))
                .toBatch(producer.producerId(), producer.epoch(), timestampMs);
    }
}
