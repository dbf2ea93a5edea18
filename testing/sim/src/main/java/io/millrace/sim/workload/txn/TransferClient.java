package io.millrace.sim.workload.txn;

import io.millrace.sim.workload.RecordWriter;
import io.millrace.sim.workload.SimKafkaClient;
import io.millrace.sim.workload.TopicHistory;
import io.millrace.sim.workload.txn.SimTransaction.Outcome;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// A client that transfers money: each transaction takes from some accounts what it gives to others. Sometimes
/// it aborts, pauses, or crashes and restarts. At the end of the run it must commit one more transfer. Runs on
/// the client's event loop.
final class TransferClient {

    private static final int MAX_ACCOUNTS = 4;
    private static final int MAX_BATCHES = 3;
    private static final int MAX_THINK_MS = 300;
    private static final int MAX_TIMEOUT_MS = 12_000;
    private static final int MAX_PAUSE_MS = 9_000;
    private static final int MAX_RESTART_DELAY_MS = 6_000;
    private static final int ABORTS_ONE_IN = 5;
    private static final int PAUSES_ONE_IN = 25;
    private static final int CRASHES_ONE_IN = 25;
    private static final int ABORTS_EARLY_ONE_IN = 4;

    /// The requests of a legacy client that may be delayed. EndTxn is not among them: as the producer epoch
    /// does not change, a late one would end the next transaction.
    private static final Set<ApiKeys> LEGACY_DELAYABLE = Set.of(ApiKeys.PRODUCE, ApiKeys.ADD_PARTITIONS_TO_TXN);

    /// An account: one partition of a topic.
    private record Account(TopicHistory history, int partition) {}

    private final SimKafkaClient client;
    private final TransactionalIdOwner idOwner;
    private final Supplier<List<TopicHistory>> histories;
    private final Map<TopicHistory, RecordWriter> writers = new HashMap<>();
    private final boolean isLegacy;
    private final int timeoutMs;
    private final int thinkMs;
    private TxnProducer producer;
    private @Nullable SimTransaction current;
    private boolean isFinishing;
    private boolean isFinished;
    private boolean isStopped;

    /// @param idOwner     the transactional id, which other clients may use as well
    /// @param histories   the topics with the accounts; the one that is read last comes first
    /// @param mayBeLegacy whether it may behave like a client before Kafka 4
    TransferClient(
            SimKafkaClient client,
            TransactionalIdOwner idOwner,
            Supplier<List<TopicHistory>> histories,
            boolean mayBeLegacy) {
        this.client = client;
        this.idOwner = idOwner;
        this.histories = histories;
        this.isLegacy = mayBeLegacy && client.random().nextInt(3) == 0;
        this.timeoutMs = 1_000 + client.random().nextInt(MAX_TIMEOUT_MS);
        this.thinkMs = 1 + client.random().nextInt(MAX_THINK_MS);
        this.producer = new TxnProducer(client, idOwner, timeoutMs, isLegacy);
        if (client.random().nextBoolean())
            client.delayRequests(isLegacy ? LEGACY_DELAYABLE : Set.of(ApiKeys.PRODUCE, ApiKeys.END_TXN));
    }

    void start() {
        client.loop().execute(this::startProducer);
    }

    /// Starts as a new process with a new producer.
    private void startProducer() {
        producer = new TxnProducer(client, idOwner, timeoutMs, isLegacy);
        producer.initialize().thenAccept(_ -> scheduleNext(thinkMs, this::startTransfer));
    }

    private void scheduleNext(int maxMs, Runnable next) {
        current = null;
        schedule(maxMs, next);
    }

    private void schedule(int maxMs, Runnable work) {
        client.loop().schedule(TimeUnit.MILLISECONDS.toNanos(1 + client.random().nextInt(maxMs)), () -> {
            if (!isStopped) work.run();
        });
    }

    /// Whether to inject a failure, with a probability of one in `oneIn`; never after [#finish].
    private boolean shouldInject(int oneIn) {
        return client.random().nextInt(oneIn) == 0 && !isFinishing;
    }

    private void startTransfer() {
        var next = planTransfer();
        current = next;
        if (shouldInject(CRASHES_ONE_IN)) schedule(2 * thinkMs, () -> crash(next));
        if (shouldInject(ABORTS_EARLY_ONE_IN)) schedule(2 * thinkMs, () -> end(next, false));
        next.write().thenAccept(isWritten -> {
            if (shouldInject(PAUSES_ONE_IN)) client.pause(1 + client.random().nextInt(MAX_PAUSE_MS));
            boolean commits = isWritten && !shouldInject(ABORTS_ONE_IN);
            schedule(thinkMs, () -> end(next, commits));
        });
    }

    private SimTransaction planTransfer() {
        var planned = new SimTransaction(producer);
        var all = histories.get();
        var accounts = new LinkedHashSet<Account>();
        for (int i = 0; i < MAX_ACCOUNTS; i++) {
            var history = all.get(client.random().nextInt(all.size()));
            accounts.add(new Account(history, client.random().nextInt(history.partitions())));
        }
        for (var account : accounts) {
            var writer = writers.computeIfAbsent(account.history, this::newWriter);
            int batches = 1 + client.random().nextInt(MAX_BATCHES);
            var sizes = Stream.generate(writer::randomBatchSize).limit(batches).toList();
            planned.addPart(writer, account.partition, sizes);
        }
        return planned;
    }

    private RecordWriter newWriter(TopicHistory history) {
        var writer = new RecordWriter(client, history, "payer");
        writer.start(true);
        return writer;
    }

    private void end(SimTransaction ended, boolean commits) {
        if (ended != current || ended.isEnding()) return;
        boolean isLast = isFinishing;
        ended.end(commits).thenAccept(outcome -> {
            if (ended != current) return;
            onEnded(ended, outcome);
            isFinished = isLast && outcome == Outcome.COMMITTED;
            if (isFinished) return;
            if (producer.isFenced()) scheduleNext(MAX_RESTART_DELAY_MS, this::startProducer);
            else scheduleNext(thinkMs, this::startTransfer);
        });
    }

    /// Crashes and restarts; the new producer finds the open transaction.
    private void crash(SimTransaction open) {
        if (open != current) return;
        client.simulation().trace(() -> "the client crashes in %s".formatted(open));
        onEnded(open, open.abandon());
        scheduleNext(MAX_RESTART_DELAY_MS, this::startProducer);
    }

    private void onEnded(SimTransaction ended, Outcome outcome) {
        client.simulation().trace(() -> "%s: %s".formatted(outcome, ended));
        if (outcome == Outcome.UNKNOWN) histories.get().getFirst().addFinalCheck(ended::checkAtomicity);
    }

    /// Stops for good and leaves its transaction open.
    void stop() {
        isStopped = true;
        var open = current;
        current = null;
        if (open != null) open.abandon();
        producer.stop();
    }

    void finish() {
        isFinishing = true;
    }

    boolean isFinished() {
        return isFinished;
    }

    @Override
    public String toString() {
        return "%s with %s".formatted(producer.identity(), current);
    }
}
