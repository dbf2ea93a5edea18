package io.millrace.coordinator.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.ProducerIdRanges;
import io.millrace.model.statemachine.Effect;
import io.millrace.model.statemachine.Ephemeral;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;

/// Hosts a [TxnStateMachine] in memory for tests: with its log, timers on a manual clock, and markers that are
/// written on demand.
///
/// Every decision is made twice, and a third time by a state machine that only applies the records: all must be
/// equal.
final class TxnStateMachineHost {

    static final String ID = "payments";
    static final int TIMEOUT_MS = 60_000;

    /// Creates a command from its token and a new producer id.
    interface CommandFactory {
        TxnCommand with(long token, long freshId);
    }

    record Timer(long atMs, long order, TxnCommand command) {}

    private final AtomicLong firstProducerId = new AtomicLong();
    final TxnStateMachine stateMachine = newStateMachine();
    private final TxnStateMachine replayedMachine = newStateMachine();
    final List<TxnRecord> log = new ArrayList<>();
    final Map<String, Timer> timers = new HashMap<>();

    /// Marker tasks that have not run yet.
    final List<WriteMarkersTask> tasks = new ArrayList<>();

    /// Callbacks of pending requests, by token.
    private final Map<Long, Consumer<TxnResponse>> callbacks = new HashMap<>();

    private long nowMs = 1_700_000_000_000L;
    private long order;
    private long nextId = 1_000;

    private TxnStateMachine newStateMachine() {
        return new TxnStateMachine(
                TxnCoordinatorConfig.defaults(), Long.MAX_VALUE, MemoryAccount.UNLIMITED, firstProducerId::get);
    }

    void onFullOutage() {
        nextId += ProducerIdRanges.firstId("c");
        firstProducerId.set(nextId);
    }

    long nowMs() {
        return nowMs;
    }

    /// Sends a command whose response may come later; repeats it with a new producer id if one is needed.
    void send(CommandFactory command, Consumer<TxnResponse> then) {
        send(command, TxnCommand.NO_PRODUCER_ID, first -> {
            if (first instanceof TxnResponse.NeedsProducerId) send(command, nextId++, then);
            else then.accept(first);
        });
    }

    private void send(CommandFactory command, long freshId, Consumer<TxnResponse> then) {
        long token = order++;
        callbacks.put(token, then);
        submit(command.with(token, freshId));
    }

    /// Sends a command and waits for its response, at most for the EndTxn timeout.
    TxnResponse call(CommandFactory command) {
        var responses = new ArrayList<TxnResponse>();
        send(command, responses::add);
        if (responses.isEmpty()) advance(EndTxnRules.MARKERS_TIMEOUT_MS);
        assertEquals(1, responses.size(), "answers");
        return responses.getFirst();
    }

    void submit(TxnCommand command) {
        var decision = stateMachine.decide(command, nowMs);
        assertEquals(decision, stateMachine.decide(command, nowMs), "deciding changed something");
        assertEquals(
                decision,
                replayedMachine.decide(command, nowMs),
                "a state machine that only applied the records decides otherwise");
        for (var record : decision.records()) {
            stateMachine.apply(record);
            replayedMachine.apply(record);
            if (!(record instanceof Ephemeral)) log.add(record);
        }
        for (var effect : decision.effects()) runEffect(effect);
    }

    private void runEffect(Effect<TxnCommand, TxnResponse> effect) {
        switch (effect) {
            case Effect.Reply<TxnCommand, TxnResponse> reply -> {
                var then = callbacks.remove(reply.token());
                assertNotNull(then, "answered twice");
                then.accept(reply.response());
            }
            case Effect.SetTimer<TxnCommand, TxnResponse> timer ->
                timers.put(timer.key(), new Timer(nowMs + timer.delayMs(), order++, timer.command()));
            case Effect.CancelTimer<TxnCommand, TxnResponse> timer -> timers.remove(timer.key());
            case Effect.RunTask<TxnCommand, TxnResponse> start ->
                tasks.add(assertInstanceOf(WriteMarkersTask.class, start.task()));
        }
    }

    /// Writes all pending markers.
    void writeMarkers() {
        while (!tasks.isEmpty()) submit(tasks.removeFirst().completionCommand());
        advance(0);
    }

    /// Advances the clock and fires timers in their order.
    void advance(long ms) {
        long untilMs = nowMs + ms;
        while (fireNextTimer(untilMs)) {}
        nowMs = untilMs;
    }

    private boolean fireNextTimer(long untilMs) {
        var next = timers.entrySet().stream()
                .filter(timer -> timer.getValue().atMs() <= untilMs)
                .min(Comparator.comparingLong((Map.Entry<String, Timer> timer) ->
                                timer.getValue().atMs())
                        .thenComparingLong(timer -> timer.getValue().order()));
        if (next.isEmpty()) return false;
        timers.remove(next.get().getKey());
        nowMs = next.get().getValue().atMs();
        submit(next.get().getValue().command());
        return true;
    }

    /// The next coordinator after a failover: it has the log, but no pending requests, timers or tasks.
    TxnStateMachineHost successor() {
        var next = new TxnStateMachineHost();
        next.nowMs = nowMs;
        next.nextId = nextId;
        for (var record : log) {
            next.stateMachine.apply(record);
            next.replayedMachine.apply(record);
        }
        next.log.addAll(log);
        next.submit(new TxnCommand.Loaded());
        return next;
    }

    // Commands:

    static CommandFactory initProducerId() {
        return initProducerId(ProducerIdAndEpoch.NONE);
    }

    static CommandFactory initProducerId(ProducerIdAndEpoch expected) {
        return (token, freshId) -> new TxnCommand.InitProducerId(token, ID, TIMEOUT_MS, expected, freshId);
    }

    static CommandFactory add(ProducerIdAndEpoch producer, TxnPartition... partitions) {
        return add(producer, TransactionMetadata.TV_2, partitions);
    }

    static CommandFactory add(ProducerIdAndEpoch producer, int version, TxnPartition... partitions) {
        return (token, _) -> new TxnCommand.AddPartitions(token, ID, producer, set(partitions), version);
    }

    static CommandFactory verify(ProducerIdAndEpoch producer, TxnPartition... partitions) {
        return (token, _) -> new TxnCommand.VerifyPartitions(token, ID, producer, set(partitions));
    }

    static CommandFactory end(ProducerIdAndEpoch producer, boolean commit) {
        return end(producer, commit, TransactionMetadata.TV_2);
    }

    static CommandFactory end(ProducerIdAndEpoch producer, boolean commit, int version) {
        return (token, freshId) -> new TxnCommand.EndTxn(token, ID, producer, commit, version, freshId);
    }

    static SortedSet<TxnPartition> set(TxnPartition... partitions) {
        return new TreeSet<>(List.of(partitions));
    }

    // Common steps and assertions:

    ProducerIdAndEpoch ready(CommandFactory command) {
        return assertInstanceOf(TxnResponse.ProducerReady.class, call(command)).producer();
    }

    void done(CommandFactory command) {
        assertEquals(new TxnResponse.Done(), call(command));
    }

    void refused(Errors code, CommandFactory command) {
        assertEquals(new TxnResponse.Refused(code), call(command));
    }

    TransactionMetadata transaction() {
        return assertInstanceOf(TxnResponse.Described.class, call((token, _) -> new TxnCommand.Describe(token, ID)))
                .transaction();
    }

    TxnState state() {
        return transaction().state();
    }

    Collection<TransactionMetadata> list(TxnCommand.ListAll list) {
        CommandFactory command =
                (token, _) -> new TxnCommand.ListAll(token, list.states(), list.producerIds(), list.minDurationMs());
        return assertInstanceOf(TxnResponse.Listed.class, call(command)).transactions();
    }

    /// A producer that has reached this epoch.
    ProducerIdAndEpoch producerAt(int epoch) {
        var first = ready(initProducerId());
        var then = new ProducerIdAndEpoch(first.id(), (short) epoch);
        var metadata = TransactionMetadata.empty(ID, ProducerIdentity.of(then), TIMEOUT_MS, nowMs);
        for (var each : List.of(stateMachine, replayedMachine)) each.apply(new TxnRecord.TransactionChanged(metadata));
        log.add(new TxnRecord.TransactionChanged(metadata));
        return then;
    }
}
