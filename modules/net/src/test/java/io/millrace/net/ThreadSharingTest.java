package io.millrace.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.model.Promise;
import io.millrace.model.system.NioInternals;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three loops with real threads and sockets. Time counts as load if the clock advances during an iteration, and
/// the loops stay on their threads while the clock stands still.
class ThreadSharingTest {

    private static final int LOOPS = 3;

    private final TestClock clock = new TestClock();
    private final TestMetrics metrics = new TestMetrics();
    private final EventLoopGroup loops = EventLoopGroup.startWithControlLoop(
            LOOPS,
            clock,
            new TestLimits().deadlines(Duration.ofDays(9), Duration.ofDays(9)).build(),
            metrics);

    @BeforeEach
    void needsDescriptors() {
        assumeTrue(NioInternals.INSTANCE != null, "selectors cannot watch each other here");
    }

    @AfterEach
    void close() {
        loops.close();
        for (int i = 0; i < LOOPS; i++)
            assertEquals(0, metrics.value("millrace_loop_failures_total", "loop", Integer.toString(i)));
    }

    private EventLoop loop(int index) {
        return (EventLoop) loops.get(index);
    }

    private static <T> T get(CompletableFuture<T> future) {
        return future.orTimeout(20, TimeUnit.SECONDS).join();
    }

    private <T> T call(int index, Supplier<T> task) {
        return get(CompletableFuture.supplyAsync(task, loop(index)));
    }

    private Thread threadOf(int index) {
        return call(index, Thread::currentThread);
    }

    private List<Thread> threads() {
        return IntStream.range(0, LOOPS).mapToObj(this::threadOf).distinct().toList();
    }

    /// Asks in a later iteration of the host, which has measured the load by then.
    private boolean isLight() {
        var result = new CompletableFuture<Boolean>();
        loop(0).execute(() -> loop(0).schedule(0, () -> result.complete(loop(0).takesCompletions())));
        return get(result);
    }

    private void share() {
        TestServer.await("light load", () -> {
            clock.advanceMs(1_000);
            return isLight();
        });
        TestServer.await("one thread", () -> threads().size() == 1);
    }

    private void separate(int busyLoop) {
        get(CompletableFuture.runAsync(() -> clock.advanceMs(10_000), loop(busyLoop)));
        assertFalse(isLight());
        assertEquals(LOOPS, threads().size());
    }

    /// An echoing connection of loop 1.
    private TestServer.Peer connectToGuest() throws IOException {
        var address = loops.listen(TestServer.ANY, "test", new FrameHandler() {
                    @Override
                    public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
                        assertEquals(1, connection.loop().index());
                        return TestServer.echo(frame);
                    }

                    @Override
                    public void onClosed(Connection connection) {}
                })
                .address();
        new TestServer.Peer(address, 0).close();
        return new TestServer.Peer(address, 64 << 10);
    }

    @Test
    void idleLoopsComeToShareTheFirstThreadWithoutTheControlLoop() {
        var own = threads();
        assertEquals(LOOPS, own.size());
        share();
        assertEquals(List.of(own.getFirst()), threads());
        assertFalse(own.contains(threadOf(loops.control().index())));
        assertTrue(call(1, () -> loop(1).inEventLoop() && !loop(0).inEventLoop()));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void loadOnAnyLoopGivesEachLoopItsThreadBack(int busyLoop) {
        var own = threads();
        share();
        separate(busyLoop);
        assertEquals(own, threads());
        assertFalse(call(1, loop(1)::takesCompletions));
    }

    /// If only the periodic checks of the host noticed the socket, this would hang for many minutes.
    @Test
    @Timeout(60)
    void aBorrowedLoopServesItsSockets() throws IOException {
        share();
        try (var peer = connectToGuest()) {
            for (int i = 0; i < 500; i++) {
                peer.send(i);
                assertEquals(i, peer.receiveNumber());
            }
        }
        assertEquals(1, threads().size());
    }

    @Test
    void aBorrowedLoopContinuesABlockedWrite() throws IOException {
        share();
        var large = new byte[7 << 20];
        new Random(1).nextBytes(large);
        try (var peer = connectToGuest()) {
            peer.send(large);
            TestServer.await("the first bytes", () -> metrics.value("millrace_net_sent_bytes_total") > 0);
            for (int iteration = 0; iteration < 10; iteration++) assertTrue(isLight());
            assertArrayEquals(large, peer.receive());
        }
    }

    @Test
    void aTimerOfABorrowedLoopWakesTheHost() {
        share();
        var host = threadOf(0);
        var fired = new CompletableFuture<Thread>();
        call(1, () -> loop(1).schedule(5_000_000, () -> fired.complete(Thread.currentThread())));
        TestServer.await("the timer", () -> {
            clock.advanceNs(100_000);
            return fired.isDone();
        });
        assertEquals(host, get(fired));
    }

    @Test
    void aCompletionOfABorrowedLoopWakesTheHost() throws IOException {
        share();
        var completed = new CompletableFuture<Thread>();
        int descriptor = call(1, () -> {
            assertTrue(loop(1).takesCompletions());
            loop(1).onNextCompletion(() -> completed.complete(Thread.currentThread()));
            return loop(1).completionDescriptor();
        });
        // not closed, because the descriptor belongs to the loop
        var event = new FileOutputStream(
                Objects.requireNonNull(NioInternals.INSTANCE).wrap(descriptor));
        event.write(ByteBuffer.allocate(Long.BYTES).putLong(1).array());
        var completing = get(completed);
        assertEquals(threadOf(0), completing);
    }

    /// `LockSupport.park` may return for no reason, or for a permit that a contended lock has left.
    @Test
    void aSpuriousWakeUpDoesNotTakeALoopBack() {
        var own = threads();
        share();
        for (int i = 0; i < 1_000; i++) {
            LockSupport.unpark(own.get(1));
            assertEquals(own.getFirst(), threadOf(1));
        }
    }

    /// Only one task is under way at a time, so no later task makes up for a lost wake-up.
    @Test
    void tasksOfOtherThreadsAndLoopsWakeABorrowedLoop() {
        share();
        for (int i = 0; i < 1_000; i++) {
            var arrived = new CompletableFuture<Boolean>();
            var target = loop(i / LOOPS % LOOPS);
            loop(i % LOOPS).execute(() -> target.execute(() -> arrived.complete(target.inEventLoop())));
            assertTrue(get(arrived));
        }
    }

    @Test
    void tasksRunOnceInOrderAndAloneWhileTheirLoopChangesThreads() throws IOException {
        var finished = new AtomicInteger();
        int submitted = 0;
        try (var peer = connectToGuest()) {
            for (int round = 0; round < 100; round++) {
                TestServer.await("light load", () -> {
                    clock.advanceMs(1_000);
                    return isLight();
                });
                peer.send(round);
                for (int i = 0; i < 20; i++) {
                    int number = submitted++;
                    loop(1).execute(() -> {
                        assertEquals(number, finished.get());
                        for (int spin = 0; spin < 1_000; spin++) Thread.onSpinWait();
                        assertTrue(loop(1).inEventLoop());
                        finished.incrementAndGet();
                    });
                    if (i == round % 20) loop(0).execute(() -> clock.advanceMs(10_000));
                }
                assertEquals(round, peer.receiveNumber());
                assertEquals(submitted, call(1, finished::get));
                assertFalse(isLight());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aBlockedThreadGivesTheOtherLoopsBack(int blockedLoop) {
        var own = threads();
        share();
        var disk = new Semaphore(0);
        loop(blockedLoop).execute(disk::acquireUninterruptibly);
        var behind = CompletableFuture.supplyAsync(disk::hasQueuedThreads, loop(blockedLoop));
        try {
            TestServer.await("the blocked task", disk::hasQueuedThreads);
            var other = CompletableFuture.supplyAsync(Thread::currentThread, loop(2));
            assertFalse(loops.disconnectIfBlocked(Duration.ofSeconds(5)));
            clock.advanceMs(5_001);
            assertTrue(loops.disconnectIfBlocked(Duration.ofSeconds(5)));
            assertEquals(own.get(2), get(other));
            assertFalse(behind.isDone(), "no second thread enters the blocked loop");
        } finally {
            disk.release();
        }
        assertFalse(get(behind));
        share();
    }

    @Test
    void closingRunsQueuedTasksAndEndsAllThreads() throws IOException {
        var own = threads();
        share();
        var finished = new AtomicInteger();
        try (var peer = connectToGuest()) {
            peer.send(1);
            assertEquals(1, peer.receiveNumber());
            for (int i = 0; i < 3_000; i++) loop(i % LOOPS).execute(finished::incrementAndGet);
            loops.close();
            assertTrue(peer.isEnded());
        }
        assertEquals(3_000, finished.get());
        for (var thread : own) assertFalse(thread.isAlive(), thread::getName);
    }

    @Test
    void aTaskAfterASleepRunsWhenThatHasEnded() {
        share();
        var ranNs = new CompletableFuture<Long>();
        long startNs = clock.monotonicNs();
        get(CompletableFuture.runAsync(
                () -> loop(1).afterSleep(500_000, () -> ranNs.complete(clock.monotonicNs())), loop(1)));
        assertTrue(call(1, loop(1)::defersInput));

        clock.advanceMs(1);

        assertEquals(startNs + 1_000_000, get(ranNs));
        assertFalse(call(1, loop(1)::defersInput));
    }
}
