package io.millrace.replica.host;

import io.millrace.model.Clock;
import io.millrace.model.Promise;
import io.millrace.model.statemachine.BackgroundTask;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Ephemeral;
import io.millrace.model.statemachine.StateMachine;
import io.millrace.net.Loop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;

/// Runs one state machine on one partition: decides a command, applies and writes its records, and responds once
/// everything that the response depends on is committed.
///
/// What holds between two calls:
/// 1. The machine has applied exactly the records of the log, then those in `unwritten`, decision by decision.
///    Besides, it has applied ephemeral ones, which are not written.
/// 2. A request waits in `awaitingReply` until the machine replies, and then in `awaitingCommit` until the high
///    watermark reaches what was the log end offset when the reply was decided. A reply without records waits
///    likewise, since it may depend on state that is not committed yet.
/// 3. Every request gets exactly one response, at the latest when the host is closed.
///
/// There is no rollback. A command whose records cannot be written now is refused before anything is applied;
/// deciding changes nothing. When a write fails or the leadership is lost, the host is closed and discarded, and
/// the next leader replays the log into a new state machine.
///
/// Life cycle: [#replay] every record, [#onReplayed] once, then [#submit] and [#execute] with a [#flush] at the
/// end of each event loop iteration that wrote something, and [#applyExternal] for records that others wrote, then
/// [#close]. Belongs to the loop of the partition.
///
/// @param <C> command
/// @param <R> record
/// @param <A> response
public final class StateMachineHost<C, R, A> {

    /// The most requests that may wait for the machine, or for a commit; further ones get a retriable error.
    private static final int MAX_PENDING = 100_000;

    /// The most decisions that may wait for the end of the event loop iteration.
    private static final int MAX_UNWRITTEN = 100_000;

    /// Delay before a command is tried again that could not be written.
    private static final long RETRY_DELAY_MS = 500;

    /// How long timers are suspended after the host can respond again. Clients retry after a second at most, so
    /// their heartbeats arrive within this time.
    private static final long HEARTBEAT_GRACE_MS = 2_000;

    /// A response waits a second longer for each so many bytes that were written with it. Otherwise a large group
    /// with slow replicas would time out, rebalance, and write the same again, for ever.
    private static final long BYTES_PER_EXTRA_SECOND = 1 << 20;

    /// With the default timeout, the response still comes before Kafka's clients give up after 30 s.
    private static final long MAX_EXTRA_SECONDS = 20;

    private static final long NOT_WRITTEN = Long.MAX_VALUE;

    private final StateMachine<C, R, A> machine;
    private final StateMachineLog<R> log;
    private final Loop loop;
    private final Clock clock;
    private final Function<Errors, A> refusal;
    private final long commitTimeoutNs;
    private final TaskExecutor<C> taskExecutor;
    private final TimerTable<C> timers;
    private final Map<Long, Promise<A>> awaitingReply = new LinkedHashMap<>();
    private final ArrayDeque<PendingReply<A>> awaitingCommit = new ArrayDeque<>();
    private final ArrayDeque<PendingTask<C>> pendingTasks = new ArrayDeque<>();

    /// The durable records of each decision since the last [#flush].
    private final List<List<R>> unwritten = new ArrayList<>();

    /// Why requests are refused; `NONE` while they are accepted.
    private Errors refusalCode = Errors.COORDINATOR_LOAD_IN_PROGRESS;
    private boolean isClosed;
    private boolean isDeadlineScheduled;
    private boolean isReleasing;

    /// When the host last found that it could not respond.
    private long unavailableAtNs;

    private long highWatermark;
    private long nextToken;
    private long nextRetryId;

    /// A response that waits until the log is committed up to `commitOffset`.
    private static final class PendingReply<A> {
        private final Promise<A> promise;
        private final A response;
        private long deadlineNs;
        private long commitOffset;

        private PendingReply(Promise<A> promise, A response, long deadlineNs, long commitOffset) {
            this.promise = promise;
            this.response = response;
            this.deadlineNs = deadlineNs;
            this.commitOffset = commitOffset;
        }
    }

    /// A background task that waits until the decision that started it is committed.
    private static final class PendingTask<C> {
        private final BackgroundTask<C> task;
        private long commitOffset;

        private PendingTask(BackgroundTask<C> task, long commitOffset) {
            this.task = task;
            this.commitOffset = commitOffset;
        }
    }

    /// @param refusal       converts an error code to a response
    /// @param commitTimeout how long a response waits for the commit of a small write; then the request gets
    ///                      `REQUEST_TIMED_OUT`, though the command may still take effect
    /// @param taskExecutor  runs the machine's background tasks
    public StateMachineHost(
            StateMachine<C, R, A> machine,
            StateMachineLog<R> log,
            Loop loop,
            Clock clock,
            Function<Errors, A> refusal,
            Duration commitTimeout,
            TaskExecutor<C> taskExecutor) {
        this.machine = machine;
        this.log = log;
        this.loop = loop;
        this.clock = clock;
        this.refusal = refusal;
        this.commitTimeoutNs = commitTimeout.toNanos();
        this.taskExecutor = taskExecutor;
        this.timers = new TimerTable<>(loop, clock, this::onTimer);
        this.unavailableAtNs = clock.monotonicNs() - TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_GRACE_MS);
    }

    /// Passes a request to the state machine. The promise completes on this loop, with the machine's response or a
    /// refusal.
    ///
    /// @param commandFor creates the command, given the token that its reply will name
    public Promise<A> submit(LongFunction<C> commandFor) {
        var code = checkRequest();
        if (code != Errors.NONE) return Promise.completed(refusal.apply(code));

        long token = nextToken++;
        var promise = new Promise<A>();
        awaitingReply.put(token, promise);
        boolean isDecided = false;
        try {
            code = decideAndApply(commandFor.apply(token));
            isDecided = true;
        } finally {
            if (!isDecided) awaitingReply.remove(token);
        }
        if (code != Errors.NONE) {
            awaitingReply.remove(token);
            return Promise.completed(refusal.apply(code));
        }
        releaseCommitted();
        return promise;
    }

    /// Passes a command to the state machine without waiting for a response. It is retried while nothing can be
    /// written.
    public void execute(C command) {
        if (!isClosed) execute("retry " + nextRetryId++, command);
    }

    /// Applies one record of the log, in log order, before [#onReplayed].
    public void replay(R record) {
        if (refusalCode != Errors.COORDINATOR_LOAD_IN_PROGRESS)
            throw new IllegalStateException("already opened or closed");
        machine.apply(record);
    }

    /// The log is replayed: requests are accepted from here on.
    ///
    /// @param loadedCommand notifies the machine
    /// @param highWatermark the partition's high watermark
    public void onReplayed(C loadedCommand, long highWatermark) {
        if (refusalCode != Errors.COORDINATOR_LOAD_IN_PROGRESS)
            throw new IllegalStateException("already opened or closed");
        refusalCode = Errors.NONE;
        this.highWatermark = highWatermark;
        execute(loadedCommand);
    }

    /// Writes the decisions of this event loop iteration.
    ///
    /// @throws IOException the disk failed; the host is closed, and pending requests get `NOT_COORDINATOR`
    public void flush() throws IOException {
        if (unwritten.isEmpty()) return;
        boolean isWritten = false;
        try {
            long end = log.append(List.copyOf(unwritten));
            unwritten.clear();
            long extraSeconds = Math.min(MAX_EXTRA_SECONDS, log.lastAppendBytes() / BYTES_PER_EXTRA_SECOND);
            for (var each = awaitingCommit.descendingIterator(); each.hasNext(); ) {
                var reply = each.next();
                if (reply.commitOffset != NOT_WRITTEN) break;
                reply.commitOffset = end;
                reply.deadlineNs += TimeUnit.SECONDS.toNanos(extraSeconds);
            }
            for (var task : pendingTasks) if (task.commitOffset == NOT_WRITTEN) task.commitOffset = end;
            isWritten = true;
        } finally {
            if (!isWritten) fail();
        }
        releaseCommitted();
    }

    /// Applies a record that was appended to the log by others, behind every decision of this host: a transaction
    /// marker. It is not written again.
    public void applyExternal(R record) {
        if (!unwritten.isEmpty()) onBrokenInvariant("a marker precedes " + unwritten.size() + " unwritten decisions");
        if (isClosed) return;
        boolean isApplied = false;
        try {
            machine.apply(record);
            isApplied = true;
        } finally {
            if (!isApplied) fail();
        }
    }

    /// The log is committed up to `offset`: releases the responses that depend on nothing newer.
    public void onHighWatermark(long offset) {
        highWatermark = Math.max(highWatermark, offset);
        releaseCommitted();
    }

    /// Closes the host: all pending and future requests are refused with `code`.
    ///
    /// @param code `NOT_COORDINATOR` when another node leads now
    public void close(Errors code) {
        if (isClosed) return;
        isClosed = true;
        refusalCode = code;
        timers.clear();
        unwritten.clear();
        pendingTasks.clear();
        var waiting = new ArrayList<Promise<A>>(awaitingCommit.size() + awaitingReply.size());
        awaitingCommit.forEach(reply -> waiting.add(reply.promise));
        waiting.addAll(awaitingReply.values());
        awaitingCommit.clear();
        awaitingReply.clear();
        waiting.forEach(promise -> promise.complete(refusal.apply(code)));
    }

    /// Closes the host because the applied state and the log may differ.
    private void fail() {
        close(Errors.NOT_COORDINATOR);
        log.onHostFailed();
    }

    private void onBrokenInvariant(String violation) {
        close(Errors.NOT_COORDINATOR);
        log.onBrokenInvariant(violation);
    }

    /// The number of requests that wait for a response.
    public int pendingCount() {
        return awaitingReply.size() + awaitingCommit.size();
    }

    private Errors checkRequest() {
        if (refusalCode != Errors.NONE) return refusalCode;
        if (awaitingReply.size() >= MAX_PENDING || awaitingCommit.size() >= MAX_PENDING)
            return Errors.COORDINATOR_NOT_AVAILABLE;
        return checkAvailable();
    }

    private Errors checkAvailable() {
        var code = log.checkAvailable();
        if (code != Errors.NONE) unavailableAtNs = clock.monotonicNs();
        return code;
    }

    /// Timers do not fire while the host cannot respond, nor for [#HEARTBEAT_GRACE_MS] afterwards. Otherwise
    /// members would time out because their heartbeats were refused.
    private void onTimer(String key, C command) {
        if (isClosed) return;
        boolean isUnavailable = checkAvailable() != Errors.NONE;
        long sinceMs = TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - unavailableAtNs);
        if (isUnavailable) timers.set(key, RETRY_DELAY_MS, command);
        else if (sinceMs < HEARTBEAT_GRACE_MS) timers.set(key, HEARTBEAT_GRACE_MS - sinceMs, command);
        else execute(key, command);
    }

    /// A retry uses the key of its timer, so that resetting or cancelling the timer also affects the retry.
    private void execute(String key, C command) {
        if (decideAndApply(command) == Errors.NONE) {
            releaseCommitted();
        } else {
            timers.set(key, RETRY_DELAY_MS, command);
        }
    }

    /// Decides a command and applies its records.
    ///
    /// @return `NONE`, or the error because of which nothing has changed
    private Errors decideAndApply(C command) {
        if (!loop.inEventLoop()) {
            var violation = command.getClass().getSimpleName() + " is not on the event loop of its partition";
            loop.execute(() -> onBrokenInvariant(violation));
            return Errors.NOT_COORDINATOR;
        }
        var decision = machine.decide(command, log.nowMs());
        var durable = withoutEphemeral(decision.records());
        if (!durable.isEmpty()) {
            var code = unwritten.size() < MAX_UNWRITTEN ? log.checkWrite() : Errors.COORDINATOR_NOT_AVAILABLE;
            if (code != Errors.NONE) return code;
        }
        boolean isApplied = false;
        try {
            for (var record : decision.records()) {
                machine.apply(record);
                log.onApplied(record);
            }
            isApplied = true;
        } finally {
            if (!isApplied) fail();
        }
        if (!durable.isEmpty()) {
            unwritten.add(durable);
            if (unwritten.size() == 1) log.onFlushNeeded();
        }
        for (var effect : decision.effects()) if (!isClosed) performEffect(effect);
        return Errors.NONE;
    }

    private static <R> List<R> withoutEphemeral(List<R> records) {
        var durable = new ArrayList<R>(records.size());
        for (var record : records) if (!(record instanceof Ephemeral)) durable.add(record);
        return durable;
    }

    private void performEffect(Effect<C, A> effect) {
        switch (effect) {
            case Effect.Reply<C, A> reply -> holdReply(reply.token(), reply.response());
            case Effect.SetTimer<C, A> timer -> timers.set(timer.key(), timer.delayMs(), timer.command());
            case Effect.CancelTimer<C, A> timer -> timers.cancel(timer.key());
            case Effect.RunTask<C, A> start -> pendingTasks.add(new PendingTask<>(start.task(), logEndOffset()));
        }
    }

    private void holdReply(long token, A response) {
        var promise = awaitingReply.remove(token);
        if (promise == null) {
            onBrokenInvariant("a second reply to " + token + ": " + response);
            return;
        }
        long deadlineNs = clock.monotonicNs() + commitTimeoutNs;
        awaitingCommit.add(new PendingReply<>(promise, response, deadlineNs, logEndOffset()));
    }

    /// The log end offset after everything decided so far, or [#NOT_WRITTEN].
    private long logEndOffset() {
        return unwritten.isEmpty() ? log.endOffset() : NOT_WRITTEN;
    }

    /// A response may lead to a further request, which calls this method again. That call leaves the responses to
    /// the running loop, so that thousands of them cannot overflow the stack.
    private void releaseCommitted() {
        if (isReleasing) return;
        isReleasing = true;
        try {
            while (!awaitingCommit.isEmpty() && awaitingCommit.peek().commitOffset <= highWatermark) {
                var next = awaitingCommit.poll();
                next.promise.complete(next.response);
            }
        } finally {
            isReleasing = false;
        }
        while (!pendingTasks.isEmpty() && pendingTasks.peek().commitOffset <= highWatermark) {
            taskExecutor.run(pendingTasks.poll().task).thenAccept(this::execute);
        }
        if (!awaitingCommit.isEmpty() && !isDeadlineScheduled)
            scheduleDeadline(awaitingCommit.peek().deadlineNs - clock.monotonicNs());
    }

    private void scheduleDeadline(long delayNs) {
        isDeadlineScheduled = true;
        loop.schedule(delayNs, () -> {
            isDeadlineScheduled = false;
            long nowNs = clock.monotonicNs();
            while (!awaitingCommit.isEmpty() && awaitingCommit.peek().deadlineNs - nowNs <= 0) {
                awaitingCommit.poll().promise.complete(refusal.apply(Errors.REQUEST_TIMED_OUT));
            }
            releaseCommitted();
        });
    }
}
