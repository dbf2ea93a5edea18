package io.millrace.replica.waiting;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.OffsetRange;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.AppendResult.Refused;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class OffsetWaitersTest {

    private static final long NEVER = Long.MAX_VALUE / 2;

    private final OffsetWaiters<AppendResult> waiters = new OffsetWaiters<>(10);

    @Test
    void anOffsetThatIsReachedCompletesAtOnce() {
        assertTrue(waiters.whenReached(10, appended(9, 10), NEVER).isDone());
        assertFalse(waiters.whenReached(11, appended(10, 11), NEVER).isDone());
    }

    @Test
    void promisesCompleteInTheOrderOfTheirOffsets() {
        var completed = new ArrayList<Long>();
        for (long end : new long[] {12, 20, 15, 15, 30, 11}) {
            waiters.whenReached(end, appended(0, end), NEVER).thenAccept(result -> completed.add(end));
        }

        waiters.advanceTo(14);
        assertEquals(List.of(11L, 12L), completed);
        waiters.advanceTo(14);
        waiters.advanceTo(29);
        assertEquals(List.of(11L, 12L, 15L, 15L, 20L), completed);
    }

    @Test
    void theOffsetMayGoBack() {
        waiters.advanceTo(20);
        waiters.advanceTo(12);
        var waiting = waiters.whenReached(15, appended(14, 15), NEVER);
        assertFalse(waiting.isDone());
        waiters.advanceTo(15);
        assertTrue(waiting.isDone());
    }

    @Test
    void aDuplicateBatchIsNotAnsweredBeforeItsOriginal() {
        var original = waiters.whenReached(20, appended(15, 20), NEVER);
        waiters.whenReached(30, appended(20, 30), NEVER);

        var repeated = waiters.whenReached(20, appended(15, 20), NEVER);
        waiters.advanceTo(19);
        assertFalse(original.isDone() || repeated.isDone());
        waiters.advanceTo(20);

        assertEquals(original.value(), repeated.value());
    }

    @Test
    void refuseAllCompletesEveryPromise() {
        var waiting = waiters.whenReached(20, appended(15, 20), NEVER);
        var refusal = new Refused(Errors.NOT_LEADER_OR_FOLLOWER, "moved");

        waiters.refuseAll(refusal);

        assertEquals(refusal, waiting.value());
    }

    private static Appended appended(long first, long end) {
        return new Appended(new OffsetRange(first, end), -1, 0);
    }

    @Test
    void onlyExpiredPromisesAreRefused() {
        var late = waiters.whenReached(20, appended(15, 20), 500);
        var patient = waiters.whenReached(30, appended(20, 30), 900);
        var refusal = new Refused(Errors.REQUEST_TIMED_OUT, "it takes too long");
        waiters.expire(499, refusal);
        assertFalse(late.isDone());

        waiters.expire(500, refusal);
        assertEquals(refusal, late.value());
        assertFalse(patient.isDone());
        waiters.advanceTo(30);
        assertEquals(appended(20, 30), patient.value());
    }
}
