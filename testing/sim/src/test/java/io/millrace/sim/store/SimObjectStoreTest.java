package io.millrace.sim.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Failure.Kind;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.net.Loop;
import io.millrace.sim.host.Host;
import io.millrace.sim.host.HostProcess;
import io.millrace.sim.host.SimulationContext;
import io.millrace.store.Listing;
import io.millrace.store.ObjectBody;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each fault of the simulated store does what the scenarios rely on.
class SimObjectStoreTest {

    private static final byte[] BYTES = "some records".getBytes(UTF_8);

    private final SimulationContext simulation = new SimulationContext(new SplittableRandom(1), null);
    private final Host host = new Host(simulation, 1, new SplittableRandom(2));
    private final HostProcess process = host.startProcess(1);
    private final Loop loop = process.loops().getFirst();
    private final SimBucket bucket = new SimBucket();
    private final SimObjectStore store = new SimObjectStore(bucket, process);

    @Test
    void aRangeIsReadExactlyOrNotAtAll() {
        put("a", StoreFault.NONE);
        assertEquals(Result.of(ByteBuffer.wrap(BYTES, 5, 7)), await(store.get("a", 5, 7, loop)));
        assertEquals(Kind.INVALID, failure(store.get("a", 5, 8, loop)));
        assertEquals(Kind.NOT_FOUND, failure(store.get("b", 0, 1, loop)));
    }

    @Test
    void aLatePutTakesEffectAfterItsTimeoutAndTheDeathOfItsSender() {
        assertInstanceOf(Result.Failed.class, put("late", StoreFault.LATE));
        assertNull(bucket.peek("late"));
        host.kill();
        while (bucket.hasLateRequests()) simulation.eventQueue().step();
        assertArrayEquals(BYTES, bucket.peek("late"));
    }

    @Test
    void acknowledgementsAndFailuresMayBothBeFalse() {
        assertEquals(Result.of(true), put("ignored", StoreFault.IGNORED));
        assertNull(bucket.peek("ignored"));
        assertEquals(Result.of(true), put("truncated", StoreFault.TRUNCATED));
        assertTrue(Objects.requireNonNull(bucket.peek("truncated")).length < BYTES.length);
        assertNotEquals(Result.of(true), put("cut", StoreFault.CUT));
        assertArrayEquals(BYTES, bucket.peek("cut"));
    }

    @Test
    void aReadMayLieWithoutChangingTheObject() {
        put("a", StoreFault.NONE);
        bucket.setFaults(_ -> StoreFault.HIDDEN);
        assertEquals(Kind.NOT_FOUND, failure(store.getAll("a", 100, loop)));
        bucket.setFaults(_ -> StoreFault.CORRUPTED);
        assertEquals(Result.of(false), await(store.getAll("a", 100, loop)).map(ByteBuffer.wrap(BYTES)::equals));
        assertArrayEquals(BYTES, bucket.peek("a"));
    }

    @Test
    void shortPagesAddUpToAllFolders() {
        var folders = IntStream.range(10, 40).mapToObj(i -> "t/" + i + "/").toList();
        for (var folder : folders) List.of("a", "b").forEach(name -> put(folder + name, StoreFault.NONE));
        int pages = 0;
        for (int listing = 0; listing < 10; listing++) {
            var found = new ArrayList<String>();
            for (boolean hasMore = true; hasMore; pages++) {
                var result = await(store.listFolders("t/", found.isEmpty() ? "" : found.getLast(), loop));
                var page = ((Result.Success<Listing>) result).value();
                page.entries().forEach(entry -> found.add(entry.key()));
                hasMore = page.hasMore();
            }
            assertEquals(folders, found);
        }
        assertTrue(pages > 10, "some pages are short");
    }

    private Result<Boolean> put(String key, StoreFault fault) {
        bucket.setFaults(_ -> fault);
        return await(store.put(key, ObjectBody.of(BYTES), loop));
    }

    private <T> Kind failure(Task<T> request) {
        return ((Result.Failed<T>) await(request)).failure().kind();
    }

    private <T> Result<T> await(Task<T> task) {
        var promise = task.result();
        while (!promise.isDone()) assertTrue(simulation.eventQueue().step());
        return promise.value();
    }
}
