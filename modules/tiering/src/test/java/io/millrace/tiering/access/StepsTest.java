package io.millrace.tiering.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.store.Listing;
import io.millrace.store.StoreFailure;
import io.millrace.store.StoreResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class StepsTest {

    @Test
    void aMillionStepsThatCompleteAtOnceNeedNoStack() {
        var count = new AtomicInteger();
        var result = Steps.whileTrue(() -> count.incrementAndGet() < 1_000_000, Steps::done);
        assertEquals(StoreResult.of(true), result.value());
        assertEquals(1_000_000, count.get());
    }

    @Test
    void theFirstFailureEndsALoop() {
        var second = new Promise<StoreResult<Boolean>>();
        var started = new ArrayList<Integer>();
        var result = Steps.forEach(List.of(1, 2, 3), item -> {
            started.add(item);
            return item == 2 ? second : Steps.done();
        });
        assertFalse(result.isDone());
        second.complete(StoreResult.failed(StoreFailure.Kind.UNAVAILABLE, "down"));
        assertEquals(second.value(), result.value());
        assertEquals(List.of(1, 2), started);
    }

    @Test
    void aListingThatRepeatsItselfEnds() {
        var page = new Listing(List.of(new Listing.Entry("a", 1)), true);
        var result = Steps.forEachPage(_ -> Promise.completed(StoreResult.of(page)), _ -> Steps.done());
        assertInstanceOf(StoreResult.Failed.class, result.value());
    }

    @Test
    void workWaitsForItsPermitsInOrderAndTooMuchWorkRunsAlone() {
        var permits = new Permits(10);
        var running = new ArrayList<Promise<Boolean>>();
        for (int weight : List.of(6, 99, 1)) {
            permits.run(weight, () -> {
                running.add(new Promise<>());
                return running.getLast();
            });
        }
        assertEquals(1, running.size());
        assertFalse(permits.hasRoomFor(1));
        running.get(0).complete(true);
        assertEquals(2, running.size());
        running.get(1).complete(true);
        assertEquals(3, running.size());
        assertTrue(permits.hasRoomFor(9));
    }
}
