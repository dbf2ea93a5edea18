package io.millrace.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class TaskTest {

    @Test
    void aMillionStepsThatCompleteAtOnceNeedNoStack() {
        var count = new AtomicInteger();
        var result = Task.whileTrue(() -> count.incrementAndGet() < 1_000_000, Task::done);
        assertEquals(Result.of(true), result.result().value());
        assertEquals(1_000_000, count.get());
    }

    @Test
    void theFirstFailureEndsALoop() {
        var second = new Task<Boolean>();
        var started = new ArrayList<Integer>();
        var result = Task.forEach(List.of(1, 2, 3), item -> {
            started.add(item);
            return item == 2 ? second : Task.done();
        });
        assertFalse(result.result().isDone());
        second.complete(Result.failed(Failure.Kind.UNAVAILABLE, "down"));
        assertEquals(second.result().value(), result.result().value());
        assertEquals(List.of(1, 2), started);
    }

    @Test
    void allOfWaitsForEveryTaskAfterAFailure() {
        var slow = new Task<Integer>();
        var all = Task.allOf(List.of(Task.<Integer>failed("first"), slow)).result();
        assertFalse(all.isDone());
        slow.complete(Result.failed("second"));
        assertEquals("first", all.value().problem());
    }

    @Test
    void collectGivesUpOnlyWhenAllRequestsOfARoundFail() {
        var asked = new AtomicInteger();
        var all = Task.collect(
                Collections.nCopies(200, ""),
                _ -> asked.incrementAndGet() == 2 ? Task.done() : Task.failed("down " + asked));
        assertEquals("down 1", all.result().value().problem());
        assertEquals(128, asked.get());
    }

    @Test
    void anExceptionIsAFailureOnlyAfterAGuardedTask() {
        var answer = new Task<String>().guarded(_ -> new Failure(Failure.Kind.UNAVAILABLE, "unusable"));
        var parsed = Task.collect(List.of(answer, Task.of("1")), task -> task)
                .map(texts -> Integer.valueOf(texts.getFirst()));
        answer.complete(Result.of("x"));
        assertEquals(Result.failed("unusable"), parsed.result().value());
        assertThrows(NumberFormatException.class, () -> Task.of("x").map(Integer::valueOf));
    }
}
