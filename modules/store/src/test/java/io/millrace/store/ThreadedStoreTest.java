package io.millrace.store;

import static io.millrace.store.StoreCalls.assertFails;
import static io.millrace.store.StoreCalls.value;
import static io.millrace.store.StoreFailure.Kind.UNAVAILABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadedStoreTest {

    @TempDir
    Path directory;

    private final CountDownLatch mayRead = new CountDownLatch(1);
    private final Semaphore released = new Semaphore(0);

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

    @Test
    void stalledUploadsDelayNeitherReadsNorSmallWrites() {
        try (var store = StoreCalls.open("file://" + directory, Map.of(), Duration.ofMinutes(5))) {
            var uploads = IntStream.rangeClosed(0, ThreadedStore.READ_THREADS)
                    .mapToObj(i -> store.startPut("large", new StalledBody()))
                    .toList();
            value(store.put("small", "text"));
            assertEquals("text", value(store.text("small", 4)));
            assertTrue(uploads.stream().noneMatch(Promise::isDone));
            mayRead.countDown();
            store.await(Promise.allOf(uploads)).forEach(StoreCalls::value);
        }
    }

    @Test
    void aStalledRequestFailsAndKeepsItsBodyWhileItReads() throws InterruptedException {
        try (var store = StoreCalls.open("file://" + directory, Map.of(), Duration.ofSeconds(1))) {
            var uploads = IntStream.rangeClosed(0, ThreadedStore.UPLOAD_THREADS)
                    .mapToObj(i -> store.startPut("large", new StalledBody()))
                    .toList();
            for (var result : store.await(Promise.allOf(uploads)))
                assertFails(UNAVAILABLE, "not responded for 1 s", result);
            assertEquals(1, released.drainPermits(), "only the request that had no thread");
            mayRead.countDown();
            assertTrue(released.tryAcquire(ThreadedStore.UPLOAD_THREADS, 1, TimeUnit.MINUTES));
            assertEquals(List.of(), store.listAll(""));
        }
    }

    @Test
    void anUploadWaitsBehindSlowUploadsThatAdvance() {
        mayRead.countDown();
        var slow = new StalledBody() {
            @Override
            public long delayNs(int bytes) {
                return TimeUnit.MILLISECONDS.toNanos(800);
            }
        };
        try (var store = StoreCalls.open("file://" + directory, Map.of(), Duration.ofSeconds(3))) {
            var uploads = IntStream.rangeClosed(0, ThreadedStore.UPLOAD_THREADS)
                    .mapToObj(i ->
                            store.startPut("large" + i, i < ThreadedStore.UPLOAD_THREADS ? slow : new StalledBody()))
                    .toList();
            store.await(Promise.allOf(uploads)).forEach(StoreCalls::value);
        }
    }

    @Test
    void aClosedStoreFailsRequestsAndReleasesTheirBodies() {
        var store = StoreCalls.open("file://" + directory, Map.of(), Duration.ofMinutes(5));
        store.close();
        assertFails(UNAVAILABLE, "closed", store.put("large", new StalledBody()));
        assertEquals(1, released.availablePermits());
    }
}
