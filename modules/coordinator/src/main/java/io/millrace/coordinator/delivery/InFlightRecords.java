package io.millrace.coordinator.delivery;

import io.millrace.coordinator.delivery.DeliveryStatus.Acquired;
import io.millrace.coordinator.delivery.DeliveryStatus.Dead;
import io.millrace.coordinator.delivery.DeliveryStatus.Paused;
import io.millrace.coordinator.delivery.DeliveryStatus.Ready;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.model.DeletedUnread;
import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The records of one partition that a share group has begun to process, from the start offset to the end
/// offset.
///
/// What holds after every method:
/// 1. At most one member has a record, until it acknowledges the record or its lock expires.
/// 2. Every record before the start offset is finished, or is deleted.
/// 3. No record from the end offset on was ever delivered.
/// 4. What [#takeChanges] has returned, together with everything before, is the state.
/// 5. A lease is never told that it has accepted a record which is a dead letter.
///
/// Times are in milliseconds on a clock that does not go back.
public final class InFlightRecords {
    /// There is nothing to deliver now.
    public static final long NONE = -1;

    /// While there are so many runs of unfinished records, no record is delivered for the first time.
    static final int MAX_RUNS = 20_000;

    /// While the finished records take so much, the end offset stays. That is enough for 8 million scattered
    /// records.
    static final int MAX_FINISHED_BYTES = 1 << 20;

    /// The same if they are stored as batches.
    static final int MAX_FINISHED_RANGES = 5_000;

    /// With more runs, pauses are rounded up so that they end together.
    private static final int MAX_RUNS_WITH_EXACT_PAUSES = 1_000;

    /// While so many records wait for the dead-letter topic, the errors of further records are not kept.
    private static final int MAX_DEAD_WITH_ERRORS = 10_000;

    private static final String PAST_RETENTION = "it is past the retention of its topic";

    private final RecordRuns runs;
    private final UnstoredChanges changes;
    private final DeadLetterHistory deadLetters;

    private final InheritedLocks inherited = new InheritedLocks();

    private RecordObserver observer = RecordObserver.NONE;
    private DeletedUnread deleted;
    private long end;
    private boolean isStoredAsBatches;

    /// No lock expires before it.
    private long nextExpiryMs = Long.MAX_VALUE;

    /// The records that have ended without success since the last [#takeDeadCount].
    private long newDeadCount;

    /// Without a stored state.
    ///
    /// @param startOffset the first record to deliver
    public InFlightRecords(long startOffset) {
        this(ShareState.initial(0, 0, startOffset), new Moment(0, 0));
        changes.onStartChanged();
    }

    /// The state as it was stored.
    public InFlightRecords(ShareState stored, Moment now) {
        var finished = stored.progress().finished();
        for (var batch : stored.batches())
            if (batch.state().isFinal())
                finished =
                        finished.with(batch.offsets().first(), batch.offsets().end());
        runs = new RecordRuns(stored.startOffset(), finished);
        changes = new UnstoredChanges(runs);
        deadLetters = new DeadLetterHistory(runs.start(), runs.finished());
        end = stored.endOffset();
        deleted = stored.progress().deleted();
        if (runs.start() > stored.startOffset()) changes.onStartChanged();
        for (var batch : stored.batches()) {
            long first = Math.max(runs.start(), batch.offsets().first());
            var status = DeliveryStatus.of(batch, now);
            if (batch.state().isFinal() || first >= batch.offsets().end() || status.equals(Ready.NEW)) continue;
            runs.set(first, batch.offsets().end(), status, false);
            if (status instanceof Dead) deadLetters.add(first, batch.offsets().end());
            if (status instanceof Acquired acquired) {
                inherited.add(acquired.member(), batch.offsets());
                noteLock(acquired);
            }
        }
    }

    /// Every record before it is finished.
    public long startOffset() {
        return runs.start();
    }

    /// No record from here on was delivered.
    public long endOffset() {
        return Math.max(end, runs.start());
    }

    /// The first offset from `offset` on that is not finished.
    public long nextUnfinished(long offset) {
        return runs.nextUnfinished(offset);
    }

    /// The first record that was never delivered. It need not exist yet.
    public long firstNewOffset() {
        return runs.firstNew();
    }

    /// How many records members have.
    public long acquiredCount() {
        return runs.acquiredCount();
    }

    /// How many records wait for their retry.
    public long pausedCount() {
        return runs.pausedCount();
    }

    /// How many records have to be written to the dead-letter topic.
    public long deadCount() {
        return runs.deadCount();
    }

    /// How many offsets before `logEnd` are not finished.
    public long unfinishedCount(long logEnd) {
        return Math.max(0, logEnd - runs.start() - runs.finished().count(0, logEnd));
    }

    /// Says whether the store has a batch for each range of finished records, so that there may be fewer ranges.
    public void setStoredAsBatches(boolean isStoredAsBatches) {
        this.isStoredAsBatches = isStoredAsBatches;
    }

    public boolean isStoredAsBatches() {
        return isStoredAsBatches;
    }

    /// Whether the size of the state allows to deliver records for the first time.
    boolean mayBegin() {
        return runs.size() < MAX_RUNS;
    }

    /// Whether the size of the state allows a later end offset.
    public boolean mayExtend() {
        var finished = runs.finished();
        return mayBegin()
                && finished.maxBytes() < MAX_FINISHED_BYTES
                && !(isStoredAsBatches && finished.ranges().size() >= MAX_FINISHED_RANGES);
    }

    /// How many more records members may get.
    public long freeLocks(DeliveryLimits limits) {
        return limits.maxRecordLocks() - runs.acquiredCount();
    }

    /// The first offset from which records can be delivered; [#NONE] if the limits do not allow more. There need
    /// not be a record yet.
    public long nextOffset(DeliveryLimits limits, long nowMs) {
        endPauses(nowMs);
        if (freeLocks(limits) <= 0) return NONE;
        long firstNew = runs.firstNew();
        boolean hasNew = firstNew < endOffset() ? mayBegin() : mayExtend();
        var retry = findRetry(0);
        if (retry == null) return hasNew ? firstNew : NONE;
        return hasNew ? Math.min(firstNew, retry.first()) : retry.first();
    }

    InheritedLocks inherited() {
        return inherited;
    }

    /// Whether any record can be delivered again now.
    boolean hasRetries() {
        return runs.readyCount() > 0;
    }

    /// The first consecutive records from `first` on that can be delivered again; null if there are none.
    @Nullable
    RecordRun findRetry(long first) {
        return runs.findRetry(first);
    }

    /// The first consecutive records between `first` and `to` that can be delivered, in the same state; null if
    /// there are none.
    @Nullable
    RecordRun findAvailable(long first, long to) {
        return runs.find(first, to, status -> status instanceof Ready);
    }

    /// The state of a record; null if it is finished.
    @Nullable
    DeliveryStatus statusOf(long offset) {
        var run = runs.find(offset, offset + 1, _ -> true);
        return run == null ? null : run.status();
    }

    /// Gives available records to a member.
    void acquire(long first, long to, String member, long nowMs, long lockMs) {
        extendTo(to);
        forEach(
                first,
                to,
                status -> status instanceof Ready,
                run -> change(
                        run, new Acquired(run.status().deliveryCount() + 1, member, nowMs + lockMs, lockMs), false));
        observer.onUnavailable(first, to);
    }

    /// The log has no records between these offsets that could be delivered: there are none, or they are
    /// transaction markers or aborted, or the view of the group does not show them.
    public void skip(long first, long to) {
        extendTo(to);
        forEach(first, to, DeliveryStatus::isWaiting, run -> finish(run.first(), run.end()));
    }

    /// The records up to `offset` are known now, and can be delivered.
    void extendTo(long offset) {
        end = Math.max(end, offset);
    }

    /// Applies what a member did with records. If it does not have one of them, nothing is applied.
    ///
    /// @return `NONE`, or Kafka's error. Records before the start offset cause none, unless a dead letter
    ///         is accepted.
    public Errors acknowledge(
            String member, List<Acknowledgement> acknowledgements, DeliveryLimits limits, long nowMs) {
        return acknowledge(member, acknowledgements, limits, nowMs, false);
    }

    /// The same for the holder of a lease, who repeats a request that got no response. So finished records cause
    /// an error only if they are renewed, or are accepted and may be dead letters.
    public Errors acknowledgeLease(
            String lease, List<Acknowledgement> acknowledgements, DeliveryLimits limits, long nowMs) {
        return acknowledge(lease, acknowledgements, limits, nowMs, true);
    }

    private Errors acknowledge(
            String member, List<Acknowledgement> all, DeliveryLimits limits, long nowMs, boolean isLease) {
        long previousEnd = 0;
        for (var acknowledgement : all) {
            var offsets = acknowledgement.offsets();
            if (acknowledgement.type() == AcknowledgeType.ACCEPT && isTooLateToAccept(offsets, isLease))
                return Errors.INVALID_RECORD_STATE;
            if (offsets.end() <= runs.start() && !isLease) continue;
            // the next leader may know nothing of the records that were leased last
            if (offsets.end() > endOffset()) return isLease ? Errors.INVALID_RECORD_STATE : Errors.INVALID_REQUEST;
            if (offsets.first() < previousEnd || !mayAcknowledge(member, acknowledgement, limits, isLease))
                return Errors.INVALID_RECORD_STATE;
            previousEnd = offsets.end();
        }
        for (var each : all)
            forEach(each.offsets().first(), each.offsets().end(), _ -> true, run -> apply(each, run, limits, nowMs));
        return Errors.NONE;
    }

    private boolean isTooLateToAccept(OffsetRange offsets, boolean isLease) {
        return deadLetters.hasAny(offsets) || (isLease && !deadLetters.knowsAll(offsets, runs));
    }

    private boolean mayAcknowledge(
            String member, Acknowledgement acknowledgement, DeliveryLimits limits, boolean isLease) {
        var offsets = acknowledgement.offsets();
        boolean isRenewal = acknowledgement.type() == AcknowledgeType.RENEW;
        if (isRenewal && (!limits.mayRenew() || (isLease && offsets.first() < runs.start()))) return false;
        if ((isRenewal || !isLease) && runs.finished().nextPresent(offsets.first()) < offsets.end()) return false;
        boolean mayBeDead = isLease && !isRenewal && acknowledgement.type() != AcknowledgeType.ACCEPT;
        return runs.find(
                        offsets.first(),
                        offsets.end(),
                        status -> !status.isHeldBy(member) && !(mayBeDead && status instanceof Dead))
                == null;
    }

    private void apply(Acknowledgement what, RecordRun run, DeliveryLimits limits, long nowMs) {
        if (!(run.status() instanceof Acquired held)) return;
        switch (what.type()) {
            case ACCEPT, GAP -> finish(run.first(), run.end());
            case REJECT -> kill(run, DeadReason.REJECTED, what.error(), limits);
            case RELEASE -> release(run, limits.backoff(), what.error(), limits, nowMs);
            case RENEW -> {
                long lockMs = what.keepsLockLength() ? held.lengthMs() : limits.lockDurationMs();
                change(run, new Acquired(held.deliveryCount(), held.member(), nowMs + lockMs, lockMs), true);
            }
        }
    }

    /// A delivery without success: after the last delivery the records are dead.
    private void release(RecordRun run, RetryBackoff backoff, String error, DeliveryLimits limits, long nowMs) {
        int deliveries = run.status().deliveryCount();
        long pauseMs = backoff.pauseMs(deliveries);
        if (deliveries >= limits.maxDeliveries()) kill(run, DeadReason.DELIVERED_TOO_OFTEN, error, limits);
        else if (pauseMs == 0) change(run, new Ready(deliveries), true);
        else if (runs.size() < MAX_RUNS_WITH_EXACT_PAUSES) change(run, new Paused(deliveries, nowMs + pauseMs), true);
        else change(run, new Paused(deliveries, RetryBackoff.roundedEndMs(pauseMs, nowMs)), true);
    }

    private void kill(RecordRun run, DeadReason reason, String error, DeliveryLimits limits) {
        newDeadCount += run.count();
        if (!limits.hasDeadLetters()) {
            finish(run.first(), run.end());
            return;
        }
        deadLetters.add(run.first(), run.end());
        inherited.onEnded(run.first(), run.end());
        var kept = runs.deadCount() < MAX_DEAD_WITH_ERRORS ? error : "";
        change(run, new Dead(run.status().deliveryCount(), reason, kept), true);
    }

    /// @param isUrgent whether the change has to be stored soon
    private void change(RecordRun run, DeliveryStatus status, boolean isUrgent) {
        runs.set(run.first(), run.end(), status, true);
        changes.onChanged(run.first(), run.end(), isUrgent);
        if (status instanceof Dead) observer.onEnded(run.first(), run.end());
        else if (status instanceof Ready) observer.onAvailable(run.first(), run.end());
        else if (status instanceof Acquired acquired) noteLock(acquired);
    }

    private void finish(long first, long to) {
        runs.finish(first, to);
        changes.onFinished(first, to);
        observer.onEnded(first, to);
        inherited.onEnded(first, to);
    }

    private void noteLock(Acquired acquired) {
        nextExpiryMs = Math.min(nextExpiryMs, acquired.untilMs());
    }

    /// Runs `action`, which may change them, for all consecutive records in a wanted state.
    private void forEach(long first, long to, Predicate<DeliveryStatus> isWanted, Consumer<RecordRun> action) {
        for (var run = runs.find(first, to, isWanted); run != null; run = runs.find(run.end(), to, isWanted))
            action.accept(run);
    }

    /// How many records were rejected, have expired or were delivered too often since the last call.
    public long takeDeadCount() {
        long count = newDeadCount;
        newDeadCount = 0;
        return count;
    }

    /// The time to live of these records is over. Members keep those that they have.
    void expire(long first, long to, DeliveryLimits limits) {
        forEach(first, to, DeliveryStatus::isWaiting, run -> kill(run, DeadReason.EXPIRED, "", limits));
    }

    /// The topic's retention is over for the records before `to`. Members keep those that they have.
    public void expireByRetention(long to, DeliveryLimits limits) {
        if (to <= runs.start()) return;
        extendTo(to);
        forEach(
                runs.start(),
                to,
                DeliveryStatus::isWaiting,
                run -> kill(run, DeadReason.EXPIRED, PAST_RETENTION, limits));
    }

    /// The first records that have to be written to the dead-letter topic, in order.
    ///
    /// @param max of ranges
    public List<DeadRecords> nextDead(int max) {
        var found = new ArrayList<DeadRecords>();
        for (long offset = 0, left = runs.deadCount(); left > 0 && found.size() < max; ) {
            var run = runs.find(offset, endOffset(), status -> status instanceof Dead);
            if (run == null || !(run.status() instanceof Dead(int deliveries, var reason, var error))) break;
            found.add(new DeadRecords(run.offsets(), deliveries, reason, error));
            offset = run.end();
            left -= run.count();
        }
        return List.copyOf(found);
    }

    /// Records are in the dead-letter topic now.
    public void archiveDead(OffsetRange offsets) {
        forEach(
                offsets.first(),
                offsets.end(),
                status -> status instanceof Dead,
                run -> finish(run.first(), run.end()));
    }

    /// Releases the records that members have had for too long, and ends the pauses that are over. Returns how
    /// many records were released. A delivery by an earlier leader does not count, since its acknowledgement may
    /// have been lost with that leader.
    public long expireLocks(DeliveryLimits limits, long nowMs) {
        long before = runs.acquiredCount();
        if (nextExpiryMs <= nowMs) {
            nextExpiryMs = Long.MAX_VALUE;
            for (var run : List.copyOf(runs.all())) {
                if (!(run.status() instanceof Acquired acquired)) continue;
                if (acquired.untilMs() > nowMs) noteLock(acquired);
                else if (inherited.contains(acquired.member(), run.first())) takeBack(run);
                else release(run, limits.backoff(), "", limits, nowMs);
            }
        }
        endPauses(nowMs);
        return before - runs.acquiredCount();
    }

    /// Makes the records available whose pause is over.
    void endPauses(long nowMs) {
        while (runs.pausedCount() > 0 && runs.nextPauseEndMs() <= nowMs) {
            var run = runs.nextPaused();
            change(run, new Ready(run.status().deliveryCount()), false);
        }
    }

    /// No lock expires and no pause ends before this time; `Long.MAX_VALUE` if nothing changes by time.
    public long nextTimeMs() {
        return Math.min(nextExpiryMs, runs.nextPauseEndMs());
    }

    /// Whether a member has any record.
    public boolean hasAny(String member) {
        return runs.acquiredCount() > 0
                && runs.all().stream().anyMatch(run -> run.status().isHeldBy(member));
    }

    /// Releases everything that a member has.
    ///
    /// @param hasClosed whether the member has ended its session, and not failed. Then there is no pause after a
    ///                  first delivery, because its client fetches records before the application asks for them
    public void release(String member, boolean hasClosed, DeliveryLimits limits, long nowMs) {
        for (var run : List.copyOf(runs.all())) {
            if (!run.status().isHeldBy(member)) continue;
            boolean isInnocent = hasClosed && run.status().deliveryCount() == 1;
            release(run, isInnocent ? RetryBackoff.NONE : limits.backoff(), "", limits, nowMs);
        }
    }

    /// Makes the records available at once that an earlier leader has given to a member, which now fetches here:
    /// Kafka's clients acknowledge records only in the session in which they got them.
    public void releaseEarlier(String member) {
        if (inherited.removeHolder(member)) takeBack(member, new OffsetRange(0, endOffset()));
    }

    /// Makes records of a member available at once, because it cannot finish them through no fault of its own.
    /// That delivery does not count.
    public void takeBack(String member, OffsetRange offsets) {
        forEach(offsets.first(), offsets.end(), status -> status.isHeldBy(member), this::takeBack);
    }

    private void takeBack(RecordRun run) {
        change(run, new Ready(run.status().deliveryCount() - 1), true);
    }

    /// Lets all locks of a member last so much longer. Returns whether it has any.
    public boolean extendLocks(String member, long addedMs) {
        if (runs.acquiredCount() == 0) return false;
        var held =
                runs.all().stream().filter(run -> run.status().isHeldBy(member)).toList();
        for (var run : held)
            if (run.status() instanceof Acquired(int deliveries, var _, long untilMs, long lengthMs))
                change(run, new Acquired(deliveries, member, untilMs + addedMs, lengthMs), true);
        return !held.isEmpty();
    }

    /// The records before `offset` are deleted.
    public void advanceStart(long offset) {
        if (offset > runs.start()) finish(runs.start(), offset);
    }

    /// The same, and the unfinished records among them count as [#deleted].
    ///
    /// @param onRequest the offsets that are known to be deleted by DeleteRecords
    public void advanceStart(long offset, OffsetRange onRequest, long wallMs) {
        for (var range : runs.finished().absent(runs.start(), offset))
            deleted = deleted.afterPassing(range, onRequest, wallMs);
        advanceStart(offset);
    }

    public DeletedUnread deleted() {
        return deleted;
    }

    /// Replaces the observer.
    public void setObserver(RecordObserver observer) {
        this.observer = observer;
    }

    /// Whether there is something to store.
    public boolean hasChanges() {
        return changes.isDue();
    }

    /// Returns what has changed since the last call.
    public ChangedState takeChanges(Moment now) {
        observer.onChangesTaken();
        inherited.onChangesTaken();
        return changes.take(now);
    }

    /// All changes that were taken are stored.
    public void onChangesStored() {
        observer.onChangesStored();
        inherited.onChangesStored();
    }

    /// What was taken has not been stored: the next [#takeChanges] returns the whole state.
    public void markAllChanged() {
        changes.onAllChanged();
    }
}
