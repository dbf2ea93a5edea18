package io.millrace.store;

import static io.millrace.model.Failure.Kind.UNAVAILABLE;
import static io.millrace.store.StoreCalls.assertFails;
import static io.millrace.store.StoreCalls.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadedStoreTest {

    @TempDir
    Path directory;

    private final CountDownLatch mayRead = new CountDownLatch(1);
    private final Semaphore released = new Semaphore(0);
    private final Semaphore reads = new Semaphore(0);
    private final Semaphore clockReadings = new Semaphore(0);
    private final AtomicLong nowNs = new AtomicLong();

    /// A large body on a disk that does not respond until `mayRead`.
    private class StalledBody implements ObjectBody {
        private final ObjectBody bytes = ObjectBody.of(new byte[ThreadedStore.MAX_SMALL_BYTES + 1]);

        @Override
        public long sizeBytes() {
            return bytes.sizeBytes();
        }

        @Override
        public int crc32c() {
            return bytes.crc32c();
        }

        @Override
        public void read(ByteBuffer target, long positionBytes) throws IOException {
            reads.release();
            try {
                mayRead.await();
            } catch (InterruptedException e) {
                throw new AssertionError("an interrupt would close the file", e);
            }
            bytes.read(target, positionBytes);
        }

        @Override
        public void release() {
            released.release();
        }
    }

    private StoreCalls open(Duration stallLimit) {
        return StoreCalls.open("file://" + directory, Map.of(), stallLimit, () -> {
            clockReadings.release();
            return nowNs.get();
        });
    }

    private static void await(Semaphore events, int count) throws InterruptedException {
        assertTrue(events.tryAcquire(count, 1, TimeUnit.MINUTES));
    }

    @Test
    void stalledUploadsDelayNeitherReadsNorSmallWrites() {
        try (var store = open(Duration.ofMinutes(5))) {
            var uploads = IntStream.rangeClosed(0, ThreadedStore.READ_THREADS)
                    .mapToObj(i -> store.startPut("large", new StalledBody()))
                    .toList();
            value(store.put("small", "text"));
            assertEquals("text", value(store.text("small", 4)));
            assertTrue(uploads.stream().noneMatch(upload -> upload.result().isDone()));
            mayRead.countDown();
            store.awaitAll(uploads).forEach(StoreCalls::value);
        }
    }

    @Test
    void aStalledRequestFailsAndKeepsItsBodyWhileItReads() throws InterruptedException {
        try (var store = open(Duration.ofSeconds(1))) {
            var uploads = IntStream.rangeClosed(0, ThreadedStore.UPLOAD_THREADS)
                    .mapToObj(i -> store.startPut("large", new StalledBody()))
                    .toList();
            await(reads, ThreadedStore.UPLOAD_THREADS);
            nowNs.set(TimeUnit.SECONDS.toNanos(1));
            for (var result : store.awaitAll(uploads)) assertFails(UNAVAILABLE, "not responded for 1 s", result);
            assertEquals(1, released.drainPermits(), "only the request that had no thread");
            mayRead.countDown();
            await(released, ThreadedStore.UPLOAD_THREADS);
            assertEquals(List.of(), store.listAll(""));
        }
    }

    @Test
    void anUploadWaitsBehindSlowUploadsThatAdvance() throws InterruptedException {
        mayRead.countDown();
        var waits = new Semaphore(0);
        var gates = Stream.generate(() -> new Semaphore(0))
                .limit(ThreadedStore.UPLOAD_THREADS)
                .toList();
        try (var store = open(Duration.ofMillis(10))) {
            var uploads = gates.stream()
                    .map(gate -> store.startPut("slow" + gates.indexOf(gate), slowBody(gate, waits)))
                    .toList();
            var last = store.startPut("last", new StalledBody());
            await(waits, gates.size());
            nowNs.set(TimeUnit.MILLISECONDS.toNanos(6));
            gates.forEach(Semaphore::release);
            await(waits, gates.size());
            nowNs.set(TimeUnit.MILLISECONDS.toNanos(12));
            clockReadings.drainPermits();
            await(clockReadings, 10 * gates.size()); // the timer has checked each request
            gates.getFirst().release(Integer.MAX_VALUE);
            value(store.await(last));
            gates.stream().skip(1).forEach(gate -> gate.release(Integer.MAX_VALUE));
            store.awaitAll(uploads).forEach(StoreCalls::value);
        }
    }

    /// Before each of its parts, it signals `waits` and needs a permit of `gate`.
    private ObjectBody slowBody(Semaphore gate, Semaphore waits) {
        return new StalledBody() {
            @Override
            public long delayNs(int bytes) {
                waits.release();
                gate.acquireUninterruptibly();
                return 0;
            }
        };
    }

    @Test
    void aClosedStoreFailsRequestsAndReleasesTheirBodies() {
        var store = open(Duration.ofMinutes(5));
        store.close();
        assertFails(UNAVAILABLE, "closed", store.put("large", new StalledBody()));
        assertEquals(1, released.availablePermits());
    }
}
