package io.millrace.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.millrace.model.Promise;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConcurrencyLimiterTest {

    private final ConcurrencyLimiter limiter = new ConcurrencyLimiter(2);
    private final List<Promise<String>> running = new ArrayList<>();

    private Promise<String> submit() {
        return limiter.submit(
                () -> {
                    var work = new Promise<String>();
                    running.add(work);
                    return work;
                },
                () -> "closed");
    }

    @Test
    void aLimitedNumberRunsAndTheOthersFollowInOrder() {
        var all = new ArrayList<Promise<String>>();
        for (int i = 0; i < 4; i++) all.add(submit());
        assertEquals(2, running.size());
        running.get(1).complete("b");
        assertEquals(3, running.size());
        assertEquals("b", all.get(1).value());
        running.get(0).complete("a");
        running.get(2).complete("c");
        running.get(3).complete("d");
        assertEquals(
                List.of("a", "b", "c", "d"), all.stream().map(Promise::value).toList());
    }

    @Test
    void aLongQueueOfImmediateTasksDoesNotOverflowTheStack() {
        var first = submit();
        var second = submit();
        var all = new ArrayList<Promise<Integer>>();
        for (int i = 0; i < 100_000; i++) {
            int number = i;
            all.add(limiter.submit(() -> Promise.completed(number), () -> -1));
        }
        assertFalse(all.getFirst().isDone());
        running.getFirst().complete("go");
        assertEquals(99_999, all.getLast().value());
        assertEquals("go", first.value());
        assertFalse(second.isDone());
    }

    @Test
    void waitingTasksAreRefusedWhenTheLimiterIsClosed() {
        var started = submit();
        submit();
        var waiting = submit();
        limiter.close();
        assertEquals("closed", waiting.value());
        assertEquals("closed", submit().value());
        assertEquals(2, running.size());
        running.getFirst().complete("done");
        assertEquals("done", started.value());
    }
}
