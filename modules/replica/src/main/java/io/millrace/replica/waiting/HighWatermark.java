package io.millrace.replica.waiting;

import io.millrace.model.Promise;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import org.apache.kafka.common.protocol.Errors;

/// The high watermark of a partition, and the requests that wait for it to move: produce requests to be
/// acknowledged, and fetches.
///
/// What holds after every method:
/// 1. The offset never goes back.
/// 2. A promise of [#whenDurable] completes with its result only when its records are as durable as `acks`
///    requires. A refusal says that they are in the log.
public final class HighWatermark {

    private static final Refused TIMED_OUT =
            new Refused(Errors.REQUEST_TIMED_OUT, "the records were not replicated within the timeout").afterAppend();

    private final OffsetWaiters<AppendResult> durableWaiters;
    private final OffsetWaiters<AppendResult> commitWaiters;
    private final OneShotListeners listeners = new OneShotListeners();
    private long offset;

    /// @param offset the last known high watermark
    public HighWatermark(long offset) {
        this.offset = offset;
        this.durableWaiters = new OffsetWaiters<>(offset);
        this.commitWaiters = new OffsetWaiters<>(offset);
    }

    /// One past the last committed record.
    public long offset() {
        return offset;
    }

    /// Completes with `result` once the records before `end` are as durable as `acks` requires.
    ///
    /// @param acks       1: durable on this node; -1: committed; 0: completes at once
    /// @param deadlineNs when the produce request times out
    public Promise<AppendResult> whenDurable(long end, short acks, Appended result, long deadlineNs) {
        return switch (acks) {
            case 0 -> Promise.completed(result);
            case 1 -> durableWaiters.whenReached(end, result, deadlineNs);
            default -> commitWaiters.whenReached(end, result, deadlineNs);
        };
    }

    /// Records before `durableEnd` are durable on this node, and those before `committedEnd` are committed.
    public void raise(long durableEnd, long committedEnd) {
        boolean hasMoved = committedEnd > offset;
        if (hasMoved) offset = committedEnd;
        durableWaiters.advanceTo(durableEnd);
        commitWaiters.advanceTo(offset);
        if (hasMoved) listeners.notifyListeners();
    }

    /// Notified when the high watermark moves.
    public OneShotListeners listeners() {
        return listeners;
    }

    /// Refuses all waiting appends.
    public void refuseAll(Refused refusal) {
        durableWaiters.refuseAll(refusal.afterAppend());
        commitWaiters.refuseAll(refusal.afterAppend());
    }

    /// Refuses the appends that wait for commit (`acks=-1`).
    public void refuseCommitWaiters(Refused refusal) {
        commitWaiters.refuseAll(refusal.afterAppend());
    }

    /// Refuses the appends whose timeout has passed.
    public void expire(long nowNs) {
        durableWaiters.expire(nowNs, TIMED_OUT);
        commitWaiters.expire(nowNs, TIMED_OUT);
    }
}
