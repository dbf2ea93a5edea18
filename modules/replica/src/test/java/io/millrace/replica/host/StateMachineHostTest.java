package io.millrace.replica.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Promise;
import io.millrace.model.statemachine.BackgroundTask;
import io.millrace.replica.host.CountingStateMachine.Call;
import io.millrace.replica.host.CountingStateMachine.Count;
import io.millrace.replica.host.CountingStateMachine.CountIn;
import io.millrace.replica.host.CountingStateMachine.CountWithTask;
import io.millrace.replica.host.CountingStateMachine.Counted;
import io.millrace.replica.host.CountingStateMachine.Event;
import io.millrace.replica.host.CountingStateMachine.Fail;
import io.millrace.replica.host.CountingStateMachine.GetCount;
import io.millrace.replica.host.CountingStateMachine.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class StateMachineHostTest {

    /// A log in memory that can be made to refuse and to fail.
    private static final class MemoryLog implements StateMachineLog<Event> {
        private final List<List<Event>> batches = new ArrayList<>();
        private final List<Integer> decided = new ArrayList<>();
        private Errors answering = Errors.NONE;
        private Errors writing = Errors.NONE;
        private boolean broken;
        private int wanted;
        private int applied;
        private int givenUp;
        private long appendBytes;

        @Override
        public long lastAppendBytes() {
            return appendBytes;
        }

        @Override
        public Errors checkAvailable() {
            return answering;
        }

        @Override
        public long nowMs() {
            return 0;
        }

        @Override
        public Errors checkWrite() {
            return writing;
        }

        @Override
        public long append(List<List<Event>> decisions) throws IOException {
            if (broken) throw new IOException("the disk is gone");
            batches.add(decisions.stream().flatMap(List::stream).toList());
            decisions.forEach(decision -> decided.add(decision.size()));
            return endOffset();
        }

        @Override
        public long endOffset() {
            return batches.stream().mapToInt(List::size).sum();
        }

        @Override
        public void onFlushNeeded() {
            wanted++;
        }

        @Override
        public void onHostFailed() {
            givenUp++;
        }

        @Override
        public void onBrokenInvariant(String violation) {
            throw new AssertionError(violation);
        }

        @Override
        public void onApplied(Event record) {
            if (broken) throw new IllegalStateException("the listener failed");
            applied++;
        }
    }

    private final ManualLoop loop = new ManualLoop();
    private final MemoryLog log = new MemoryLog();
    private final CountingStateMachine counter = new CountingStateMachine();
    private final StateMachineHost<CountingStateMachine.Command, Event, String> host =
            new StateMachineHost<>(counter, log, loop, loop, Errors::name, Duration.ofSeconds(5), this::run);

    private final List<BackgroundTask<CountingStateMachine.Command>> tasks = new ArrayList<>();
    private final Promise<CountingStateMachine.Command> taskDone = new Promise<>();

    private Promise<CountingStateMachine.Command> run(BackgroundTask<CountingStateMachine.Command> task) {
        tasks.add(task);
        return taskDone;
    }

    private void open() {
        host.onReplayed(new CountingStateMachine.Loaded(), log.endOffset());
    }

    @Test
    void aLoopIterationIsOneBatchAndItsAnswersWaitForTheCommit() throws IOException {
        open();
        var first = host.submit(Count::new);
        var second = host.submit(Count::new);
        assertEquals(1, log.wanted);
        assertEquals(List.of(), log.batches);

        host.flush();
        assertEquals(List.of(List.of(new Counted(), new Counted())), log.batches);
        host.onHighWatermark(1);
        assertFalse(first.isDone(), "a batch is committed as a whole");
        host.onHighWatermark(2);
        assertEquals("1", first.value());
        assertEquals("2", second.value());
        assertEquals(2, log.applied);
    }

    @Test
    void manyResponsesThatLeadToFurtherRequestsDoNotOverflowTheStack() throws IOException {
        open();
        var last = new ArrayList<Promise<String>>();
        for (int i = 0; i < 50_000; i++)
            last.add(host.submit(Count::new).flatMap(_ -> host.submit(CountingStateMachine.GetCount::new)));
        host.flush();
        host.onHighWatermark(log.endOffset());
        assertEquals("50000", last.getLast().value());
    }

    @Test
    void theLogGetsTheRecordsOfEachDecision() throws IOException {
        open();
        host.execute(new CountingStateMachine.TaskDone(3));
        host.submit(Wait::new);
        host.submit(Count::new);
        host.flush();
        assertEquals(List.of(3, 1), log.decided);
    }

    @Test
    void aBackgroundTaskStartsWhenItsDecisionIsCommitted() throws IOException {
        open();
        host.submit(CountWithTask::new);
        host.flush();
        assertEquals(List.of(), tasks);
        host.onHighWatermark(1);
        assertEquals(List.of(new CountingStateMachine.CountTask(1)), tasks);

        taskDone.complete(new CountingStateMachine.TaskDone(4));
        assertEquals(5, counter.count);
    }

    @Test
    void theOutcomeOfABackgroundTaskIsIgnoredAfterClose() throws IOException {
        open();
        host.submit(CountWithTask::new);
        host.flush();
        host.onHighWatermark(1);
        host.submit(CountWithTask::new);
        host.close(Errors.NOT_COORDINATOR);
        host.onHighWatermark(2);
        taskDone.complete(new CountingStateMachine.TaskDone(4));
        assertEquals(1, tasks.size());
        assertEquals(2, counter.count);
    }

    @Test
    void aReadWaitsForTheCommitOfWhatItHasSeen() throws IOException {
        open();
        assertEquals("0", host.submit(GetCount::new).value(), "everything is committed");
        host.submit(Count::new);
        var sameTurn = host.submit(GetCount::new);
        host.flush();
        var nextTurn = host.submit(GetCount::new);
        assertFalse(sameTurn.isDone());
        assertFalse(nextTurn.isDone());
        host.onHighWatermark(1);
        assertEquals("1", sameTurn.value());
        assertEquals("1", nextTurn.value());
    }

    @Test
    void readsAreAnsweredWhileNothingCanBeWritten() {
        open();
        log.writing = Errors.NOT_ENOUGH_REPLICAS;
        assertEquals("NOT_ENOUGH_REPLICAS", host.submit(Count::new).value());
        assertEquals(0, counter.count);
        assertEquals("0", host.submit(GetCount::new).value());
        assertEquals(0, host.pendingCount());
    }

    @Test
    void requestsAreRefusedWhileLoadingAndWithoutLeadership() {
        assertEquals("COORDINATOR_LOAD_IN_PROGRESS", host.submit(GetCount::new).value());
        open();
        log.answering = Errors.NOT_COORDINATOR;
        assertEquals("NOT_COORDINATOR", host.submit(GetCount::new).value());
    }

    @Test
    void replayedRecordsAreApplied() {
        host.replay(new Counted());
        host.replay(new Counted());
        open();
        assertEquals("2", host.submit(GetCount::new).value());
        assertEquals(0, log.wanted);
        assertThrows(IllegalStateException.class, () -> host.replay(new Counted()));
    }

    @Test
    void anAnswerThatIsNotCommittedInTimeBecomesARefusal() throws IOException {
        open();
        var first = host.submit(Count::new);
        host.flush();
        loop.advanceTime(3_000);
        var second = host.submit(Count::new);
        host.flush();
        loop.advanceTime(2_000);
        assertEquals("REQUEST_TIMED_OUT", first.value());
        assertFalse(second.isDone());
        host.onHighWatermark(2);
        assertEquals("2", second.value());
    }

    @Test
    void aLargeWriteHasLongerToCommitAndSoHaveTheResponsesBehindIt() throws IOException {
        open();
        log.appendBytes = 30 << 20;
        var large = host.submit(Count::new);
        host.flush();
        log.appendBytes = 0;
        var behind = host.submit(Count::new);
        host.flush();
        loop.advanceTime(24_000);
        assertFalse(large.isDone() || behind.isDone());
        loop.advanceTime(1_000);
        assertEquals("REQUEST_TIMED_OUT", large.value());
        assertEquals("REQUEST_TIMED_OUT", behind.value());
    }

    @Test
    void timersBecomeCommandsAndTryAgainWhileNothingCanBeWritten() throws IOException {
        open();
        assertEquals("later", host.submit(token -> new CountIn(token, 1_000)).value());
        log.writing = Errors.NOT_ENOUGH_REPLICAS;
        loop.advanceTime(1_000);
        assertEquals(0, counter.count);
        log.writing = Errors.NONE;
        loop.advanceTime(500);
        assertEquals(1, counter.count);
        host.flush();
        assertEquals(1, log.endOffset());
        loop.advanceTime(10_000);
        assertEquals(1, counter.count);
    }

    /// A group member whose heartbeats are refused must not time out.
    @Test
    void timersDoNotFireWhileTheHostCannotAnswer() {
        open();
        assertEquals("later", host.submit(token -> new CountIn(token, 1_000)).value());
        log.answering = Errors.COORDINATOR_NOT_AVAILABLE;
        loop.advanceTime(10_000);
        assertEquals(0, counter.count);
        log.answering = Errors.NONE;
        loop.advanceTime(1_000);
        assertEquals(0, counter.count, "members have time for another heartbeat");
        loop.advanceTime(2_000);
        assertEquals(1, counter.count);
    }

    @Test
    void aDeferredReplyCompletesItsRequest() {
        open();
        var waiting = host.submit(Wait::new);
        assertFalse(waiting.isDone());
        assertEquals("done", host.submit(Call::new).value());
        assertEquals("called", waiting.value());
    }

    @Test
    void aContinuationMayAskAgain() throws IOException {
        open();
        var again = new ArrayList<String>();
        host.submit(Count::new).thenAccept(_ -> host.submit(Count::new).thenAccept(again::add));
        host.flush();
        host.onHighWatermark(1);
        assertEquals(2, log.wanted);
        host.flush();
        host.onHighWatermark(2);
        assertEquals(List.of("2"), again);
    }

    @Test
    void closingTheHostAnswersAllRequests() throws IOException {
        open();
        var waiting = host.submit(Wait::new);
        var held = host.submit(Count::new);
        host.flush();
        var unwritten = host.submit(Count::new);
        host.submit(token -> new CountIn(token, 10));

        host.close(Errors.NOT_COORDINATOR);
        for (var each : List.of(waiting, held, unwritten)) assertEquals("NOT_COORDINATOR", each.value());
        assertEquals("NOT_COORDINATOR", host.submit(GetCount::new).value());
        host.flush();
        loop.advanceTime(10_000);
        assertEquals(1, log.endOffset(), "what was not written then is not written later");
        assertEquals(0, host.pendingCount());
    }

    /// A reply also depends on records that others wrote to the log, and waits for their commit.
    @Test
    void aReplyWaitsForTheCommitOfRecordsThatOthersWrote() {
        open();
        log.batches.add(List.of(new Counted()));
        host.applyExternal(new Counted());
        var reply = host.submit(GetCount::new);
        assertFalse(reply.isDone());
        assertEquals(0, log.wanted, "it is written already");
        host.onHighWatermark(1);
        assertEquals("1", reply.value());
        host.close(Errors.NOT_COORDINATOR);
        host.applyExternal(new Counted());
        assertEquals(1, counter.count);
    }

    @Test
    void aFailedWriteClosesTheHost() {
        open();
        var lost = host.submit(Count::new);
        log.broken = true;
        assertThrows(IOException.class, host::flush);
        assertEquals("NOT_COORDINATOR", lost.value());
        assertEquals("NOT_COORDINATOR", host.submit(GetCount::new).value());
        assertEquals(1, log.givenUp);
    }

    @Test
    void aHostThatFailsToApplyARecordIsClosed() {
        open();
        log.broken = true;
        assertThrows(IllegalStateException.class, () -> host.submit(Count::new));
        assertEquals("NOT_COORDINATOR", host.submit(GetCount::new).value());
        assertEquals(1, log.givenUp);
    }

    @Test
    void aMachineThatFailsToDecideHasChangedNothing() {
        open();
        assertThrows(IllegalStateException.class, () -> host.submit(Fail::new));
        assertEquals(0, host.pendingCount());
        assertTrue(host.submit(GetCount::new).isDone());
    }
}
