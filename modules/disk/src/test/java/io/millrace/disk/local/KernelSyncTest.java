package io.millrace.disk.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.disk.DiskFile;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.PendingSync;
import io.millrace.disk.TestClock;
import io.millrace.model.system.CompletionLoop;
import io.millrace.model.system.NioInternals;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Syncs in the real kernel, which signals a real `eventfd`.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KernelSyncTest {

    private static final class BlockingLoop implements CompletionLoop, AutoCloseable {
        final Queue<Runnable> listeners = new ArrayDeque<>();
        private final int descriptor;
        private final FileInputStream event;

        BlockingLoop() throws IOException {
            var internals = Objects.requireNonNull(NioInternals.INSTANCE);
            descriptor = internals.openEvent();
            event = new FileInputStream(internals.wrap(descriptor));
        }

        void awaitSignal() throws IOException {
            assertEquals(Long.BYTES, event.read(new byte[Long.BYTES]));
            dispatch();
        }

        void dispatch() {
            for (int i = listeners.size(); i > 0; i--) listeners.remove().run();
        }

        @Override
        public boolean takesCompletions() {
            return true;
        }

        @Override
        public int completionDescriptor() {
            return descriptor;
        }

        @Override
        public void onNextCompletion(Runnable listener) {
            listeners.add(listener);
        }

        @Override
        public void inNextIteration(Runnable task) {
            throw new AssertionError("a sync needs no iteration");
        }

        @Override
        public void close() throws IOException {
            event.close();
        }
    }

    @TempDir
    Path dir;

    private final AtomicInteger ends = new AtomicInteger();

    @BeforeEach
    void needsTheKernel() throws IOException {
        var probe = Files.write(dir.resolve("probe"), new byte[1]);
        assumeTrue(
                NioInternals.INSTANCE != null
                        && ParallelSync.sync(List.of(probe)).isEmpty(),
                "the system has no asynchronous syncs");
    }

    private static DiskFile openInMemory() throws IOException {
        var disk = new MemoryDisk(new TestClock());
        disk.createDirectories(Path.of("/data"));
        return disk.openToAppend(Path.of("/data/file"));
    }

    private DiskFile open() throws IOException {
        return new LocalDisk().openToAppend(dir.resolve("file"));
    }

    private PendingSync start(DiskFile file, CompletionLoop loop) throws IOException {
        file.write(ByteBuffer.allocate(4096), 0);
        return Objects.requireNonNull(KernelSync.start(file, loop, ends::incrementAndGet));
    }

    @Test
    void eachSyncEndsOnceDespiteSignalsOfOtherOperations() throws IOException {
        try (var loop = new BlockingLoop();
                var file = open()) {
            for (int count = 1; count <= 10; count++) {
                var sync = start(file, loop);
                if (count % 2 == 0) loop.dispatch();
                loop.awaitSignal();
                assertEquals(count, ends.get());
                assertEquals(0, loop.listeners.size());
                sync.await();
            }
        }
    }

    @Test
    void aSyncCanBeAwaitedWithoutItsLoop() throws IOException {
        try (var loop = new BlockingLoop();
                var file = open()) {
            start(file, loop).await();
            loop.awaitSignal();
            assertEquals(0, ends.get(), "the queue may belong to another sync by now");
            assertEquals(0, loop.listeners.size());
        }
    }

    @Test
    void aFileWithoutADescriptorIsRefused() throws IOException {
        try (var loop = new BlockingLoop();
                var file = open();
                var inMemory = openInMemory()) {
            assertNull(KernelSync.start(inMemory, loop, ends::incrementAndGet));
            assertEquals(0, loop.listeners.size());
            start(file, loop).await();
        }
    }
}
