package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The records of one partition that a share group has begun to process, from the start offset to the end
/// offset.
///
/// What holds after every method:
/// 1. At most one member has a record, until it acknowledges the record or its lock expires.
/// 2. Every record before the start offset is in a final state, or is deleted.
/// 3. No record from the end offset on was ever delivered.
/// 4. What [#takeChanges] has returned, together with everything before, is the state. Only who has which record
///    is not stored.
///
/// Times are in milliseconds on a clock that does not go back.
public final class InFlightRecords {

    /// There is nothing to deliver now.
    public static final long NONE = -1;

    /// While there are so many runs of records in the same state, no record is delivered for the first time.
    static final int MAX_RUNS = 10_000;

    private final RecordRuns runs;
    private boolean isChanged;

    /// The records that have ended without success since the last [#takeDeadCount].
    private long deadCount;

    /// Without a stored state.
    ///
    /// @param startOffset the first record to deliver
    public InFlightRecords(long startOffset) {
        runs = new RecordRuns(startOffset);
        isChanged = true;
    }

    /// The state as it was stored.
    ///
    /// @param logEnd one past the last record in the log. Later offsets are ignored: their records were lost,
    ///               and others will get them.
    public InFlightRecords(long startOffset, List<StateBatch> stored, long logEnd) {
        runs = new RecordRuns(Math.min(startOffset, logEnd));
        isChanged = startOffset > logEnd;
        for (var batch : stored) {
            long first = Math.max(runs.end(), batch.offsets().first());
            long end = Math.min(logEnd, batch.offsets().end());
            if (first >= end) continue;
            runs.append(new RecordRun(runs.end(), first, DeliveryStatus.NEW, false));
            var status = batch.state() == DeliveryState.ACQUIRED
                    ? DeliveryStatus.available(batch.deliveryCount(), 0)
                    : new DeliveryStatus(batch.state(), batch.deliveryCount(), null, 0);
            runs.append(new RecordRun(first, end, status, false));
        }
        removeFinal();
    }

    /// Every record before it is final.
    public long startOffset() {
        return runs.start();
    }

    /// No record from here on was delivered.
    public long endOffset() {
        return runs.end();
    }

    /// How many records were delivered and are not final.
    public long unfinishedCount() {
        return runs.unfinishedCount();
    }

    /// The first offset from which records can be delivered; [#NONE] if the limits do not allow more. There need
    /// not be a record yet.
    public long nextOffset(DeliveryLimits limits, long nowMs) {
        for (int index = 0; index < runs.size(); index++) {
            var run = runs.get(index);
            if (run.status().isAvailableAt(nowMs)) return run.first();
        }
        return freeLocks(limits) > 0 ? runs.end() : NONE;
    }

    /// How many records may be delivered for the first time.
    long freeLocks(DeliveryLimits limits) {
        return runs.size() >= MAX_RUNS ? 0 : limits.maxRecordLocks() - runs.unfinishedCount();
    }

    /// The first records between `first` and `end` that can be delivered, in the same state; null if there are
    /// none.
    @Nullable
    RecordRun findAvailable(long first, long end, long nowMs) {
        for (int index = runs.indexOf(first); index < runs.size(); index++) {
            var run = runs.get(index);
            if (run.first() >= end) return null;
            if (run.status().isAvailableAt(nowMs))
                return run.part(Math.max(first, run.first()), Math.min(end, run.end()));
        }
        long firstNew = Math.max(first, runs.end());
        return firstNew < end ? new RecordRun(firstNew, end, DeliveryStatus.NEW, false) : null;
    }

    /// Gives available records to a member.
    void acquire(long first, long end, String member, long untilMs) {
        extendTo(end);
        runs.change(first, end, run -> run.movedTo(run.status().acquiredBy(member, untilMs)));
    }

    /// The log has no records between these offsets that could be delivered: there are none, or they are
    /// transaction markers or aborted, or the view of the group does not show them.
    void skip(long first, long end) {
        extendTo(end);
        long from = Math.max(first, runs.start());
        runs.change(from, end, run -> {
            if (!run.status().isAvailableAt(Long.MAX_VALUE)) return run;
            isChanged = true;
            return run.changedTo(DeliveryStatus.NO_RECORD);
        });
        removeFinal();
    }

    /// The records up to `end` are known now, and can be delivered.
    void extendTo(long end) {
        if (end > runs.end()) runs.append(new RecordRun(runs.end(), end, DeliveryStatus.NEW, false));
    }

    /// Applies what a member did with records. If it does not have one of them, nothing is applied.
    ///
    /// @return `NONE`, or Kafka's error. Records before the start offset cause none, because they are final.
    public Errors acknowledge(
            String member, List<Acknowledgement> acknowledgements, DeliveryLimits limits, long nowMs) {
        var refusal = check(member, acknowledgements, limits);
        if (refusal != Errors.NONE) return refusal;
        for (var acknowledgement : acknowledgements) {
            var offsets = acknowledgement.offsets();
            long first = Math.max(offsets.first(), runs.start());
            var type = acknowledgement.type();
            if (type == AcknowledgeType.RENEW) {
                long untilMs = nowMs + limits.lockDurationMs();
                runs.change(
                        first, offsets.end(), run -> run.movedTo(run.status().renewed(untilMs)));
            } else {
                runs.change(first, offsets.end(), run -> run.changedTo(after(run, type, limits, nowMs)));
                isChanged = true;
            }
        }
        removeFinal();
        return Errors.NONE;
    }

    private Errors check(String member, List<Acknowledgement> acknowledgements, DeliveryLimits limits) {
        long previousEnd = 0;
        for (var acknowledgement : acknowledgements) {
            var offsets = acknowledgement.offsets();
            if (offsets.end() <= runs.start()) continue;
            if (offsets.end() > runs.end()) return Errors.INVALID_REQUEST;
            if (offsets.first() < previousEnd) return Errors.INVALID_RECORD_STATE;
            if (acknowledgement.type() == AcknowledgeType.RENEW && !limits.mayRenew())
                return Errors.INVALID_RECORD_STATE;
            if (!hasAll(member, offsets)) return Errors.INVALID_RECORD_STATE;
            previousEnd = offsets.end();
        }
        return Errors.NONE;
    }

    private boolean hasAll(String member, OffsetRange offsets) {
        for (int index = runs.indexOf(offsets.first()); index < runs.size(); index++) {
            var run = runs.get(index);
            if (run.first() >= offsets.end()) break;
            if (!run.status().isHeldBy(member)) return false;
        }
        return true;
    }

    private DeliveryStatus after(RecordRun run, AcknowledgeType type, DeliveryLimits limits, long nowMs) {
        var status = run.status();
        return switch (type) {
            case ACCEPT -> status.acknowledged();
            case GAP -> status.archived();
            case REJECT -> dead(run, DeadReason.REJECTED, limits);
            case RELEASE -> released(run, limits.backoff().readyMs(status.deliveryCount(), nowMs), limits);
            case RENEW -> throw new IllegalArgumentException("a renewal does not change the state");
        };
    }

    /// A delivery without success: the last one archives the record.
    ///
    /// @param fromMs when it can be delivered again
    private DeliveryStatus released(RecordRun run, long fromMs, DeliveryLimits limits) {
        int deliveries = run.status().deliveryCount();
        return deliveries >= limits.maxDeliveries()
                ? dead(run, DeadReason.DELIVERED_TOO_OFTEN, limits)
                : DeliveryStatus.available(deliveries, fromMs);
    }

    private DeliveryStatus dead(RecordRun run, DeadReason reason, DeliveryLimits limits) {
        deadCount += run.count();
        return limits.hasDeadLetters()
                ? run.status().archiving(reason)
                : run.status().archived();
    }

    /// How many records were rejected, have expired or were delivered too often since the last call.
    public long takeDeadCount() {
        long count = deadCount;
        deadCount = 0;
        return count;
    }

    /// The time to live of an available record is over.
    void expire(long offset, DeliveryLimits limits) {
        runs.change(offset, offset + 1, run -> run.changedTo(dead(run, DeadReason.EXPIRED, limits)));
        isChanged = true;
    }

    /// The first records that have to be written to the dead-letter topic, in order.
    ///
    /// @param max of ranges
    public List<DeadRecords> nextDead(int max) {
        var dead = new ArrayList<DeadRecords>();
        for (int index = 0; index < runs.size() && dead.size() < max; index++) {
            var run = runs.get(index);
            var status = run.status();
            if (status.state() != DeliveryState.ARCHIVING) continue;
            var reason = status.reason() == null ? DeadReason.UNKNOWN : status.reason();
            dead.add(new DeadRecords(new OffsetRange(run.first(), run.end()), status.deliveryCount(), reason));
        }
        return List.copyOf(dead);
    }

    /// Records are in the dead-letter topic now.
    public void archiveDead(OffsetRange offsets) {
        long first = Math.max(offsets.first(), runs.start());
        runs.change(
                first,
                offsets.end(),
                run -> run.status().state() == DeliveryState.ARCHIVING
                        ? run.changedTo(run.status().archived())
                        : run);
        onChanged();
    }

    /// Releases the records that members have had for too long. Returns how many.
    public long expireLocks(DeliveryLimits limits, long nowMs) {
        return releaseIf(
                status -> status.timeMs() <= nowMs,
                status -> limits.backoff().readyMs(status.deliveryCount(), nowMs),
                limits);
    }

    /// Whether a member has any record.
    public boolean hasAny(String member) {
        for (int index = 0; index < runs.size(); index++)
            if (runs.get(index).status().isHeldBy(member)) return true;
        return false;
    }

    /// Releases everything that a member has. Others can get it at once, because the member has perhaps not begun
    /// to process it.
    public void release(String member, DeliveryLimits limits) {
        releaseIf(status -> status.isHeldBy(member), _ -> 0, limits);
    }

    /// @param fromMs when a released record can be delivered again
    /// @return the number of records
    private long releaseIf(
            Predicate<DeliveryStatus> condition, ToLongFunction<DeliveryStatus> fromMs, DeliveryLimits limits) {
        long[] count = {0};
        runs.changeAll(run -> {
            var status = run.status();
            if (!status.isAcquired() || !condition.test(status)) return run;
            isChanged = true;
            count[0] += run.count();
            return run.changedTo(released(run, fromMs.applyAsLong(status), limits));
        });
        removeFinal();
        return count[0];
    }

    /// The records before `offset` are deleted.
    public void advanceStart(long offset) {
        if (offset <= runs.start()) return;
        runs.removeBefore(offset);
        onChanged();
    }

    /// When the next lock expires, or the next record can be delivered again; `Long.MAX_VALUE` if nothing changes
    /// by time.
    public long nextTimeMs(long nowMs) {
        long next = Long.MAX_VALUE;
        for (int index = 0; index < runs.size(); index++) {
            var status = runs.get(index).status();
            if (status.isAcquired() || (status.state() == DeliveryState.AVAILABLE && status.timeMs() > nowMs))
                next = Math.min(next, status.timeMs());
        }
        return next;
    }

    /// The states of the records.
    RecordRuns runs() {
        return runs;
    }

    private void onChanged() {
        isChanged = true;
        removeFinal();
    }

    void removeFinal() {
        if (runs.removeFinal()) isChanged = true;
    }

    /// Whether there is something to store.
    public boolean hasChanges() {
        return isChanged;
    }

    /// Returns what has changed since the last call.
    public ChangedState takeChanges() {
        var batches = new ArrayList<StateBatch>();
        long complete = 0;
        for (int index = 0; index < runs.size(); index++) {
            var run = runs.get(index);
            if (run.status().isFinal()) complete += run.count();
            if (run.isChanged()) batches.add(run.toStateBatch());
        }
        runs.changeAll(RecordRun::stored);
        isChanged = false;
        return new ChangedState(runs.start(), (int) Math.min(Integer.MAX_VALUE, complete), batches);
    }

    /// What was taken has not been stored: the next [#takeChanges] returns the whole state.
    public void markAllChanged() {
        runs.changeAll(run -> new RecordRun(run.first(), run.end(), run.status(), true));
        isChanged = true;
    }
}
