package io.millrace.coordinator.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Two producers compete for one transactional id, over a network that delays, repeats and reorders messages,
/// with occasional coordinator failovers. Each transaction must be committed on all partitions or on none, as its
/// producer was told, and in the end none is open.
class RandomTransactionsTest {

    private static final int PARTITIONS = 3;
    private static final int STEPS = 1_500;

    private final List<TestTxnPartition> books = new ArrayList<>();
    private final List<Runnable> network = new ArrayList<>();
    private final Map<String, Boolean> reportedOutcomes = new HashMap<>();
    private final HashSet<String> all = new HashSet<>();
    private Random random = new Random(Seeds.any());
    private TxnStateMachineHost shard = new TxnStateMachineHost();

    @Test
    void eachTransactionIsCommittedOnAllPartitionsOrOnNone() {
        long first = Long.getLong("sim.seed", new Random(Seeds.any()).nextInt(1 << 30));
        int seeds = Integer.getInteger("sim.seeds", 100);
        int committed = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                committed += live(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + " (-Dsim.seed=" + seed + " -Dsim.seeds=1)", e);
            }
        }
        assertTrue(committed > seeds, "only " + committed + " transactions were committed");
    }

    private int live(long seed) {
        random = new Random(seed);
        shard = new TxnStateMachineHost();
        books.clear();
        for (int i = 0; i < PARTITIONS; i++) books.add(new TestTxnPartition());
        network.clear();
        reportedOutcomes.clear();
        all.clear();
        if (random.nextBoolean()) shard.producerAt(32_760);
        var clients = List.of(new Client("a"), new Client("b"));
        for (var client : clients) client.begin(ProducerIdAndEpoch.NONE);
        for (int step = 0; step < STEPS; step++) {
            if (!network.isEmpty()) deliver();
            carryMarkers();
            if (random.nextInt(10) == 0)
                clients.get(random.nextInt(20) == 0 ? 1 : 0).repeat();
            if (random.nextInt(100) == 0) shard = shard.successor();
            shard.advance(random.nextInt(300) == 0 ? TxnStateMachineHost.TIMEOUT_MS : random.nextInt(20));
        }
        for (var client : clients) client.isGone = true;
        while (!network.isEmpty()) network.removeFirst().run();
        shard.advance(TxnStateMachineHost.TIMEOUT_MS);
        shard = shard.successor();
        while (!shard.tasks.isEmpty() || !network.isEmpty()) {
            carryMarkers();
            while (!network.isEmpty()) network.removeFirst().run();
            shard.advance(0);
        }
        judge();
        return (int)
                reportedOutcomes.values().stream().filter(outcome -> outcome).count();
    }

    /// Delivers a message, and sometimes a duplicate much later.
    private void deliver() {
        int which = random.nextInt(network.size());
        var message = network.get(which);
        if (random.nextInt(5) != 0) network.remove(which);
        message.run();
    }

    /// Delivers markers one by one, also those of former coordinators.
    private void carryMarkers() {
        while (!shard.tasks.isEmpty()) {
            var task = shard.tasks.removeFirst();
            var sender = shard;
            var left = new HashSet<>(task.partitions());
            for (var partition : task.partitions()) {
                network.add(() -> {
                    books.get(partition.partition()).end(task.producer(), task.commit());
                    if (left.remove(partition) && left.isEmpty() && shard == sender)
                        shard.submit(task.completionCommand());
                });
            }
        }
    }

    private void judge() {
        var seen = new HashMap<String, Boolean>();
        for (var book : books) {
            assertFalse(book.hasOpen(), "a transaction is still open");
            assertEquals(new HashSet<>(book.committed).size(), book.committed.size(), "twice: " + book.committed);
            for (var value : book.committed) see(seen, value, true);
            for (var value : book.aborted) see(seen, value, false);
        }
        reportedOutcomes.forEach((transaction, outcome) -> {
            if (outcome) assertEquals(true, seen.get(transaction), transaction + " was committed");
            else assertFalse(seen.getOrDefault(transaction, false), transaction + " was aborted");
        });
        for (var value : all) {
            var transaction = value.substring(0, value.indexOf('/'));
            if (!reportedOutcomes.getOrDefault(transaction, false)) continue;
            assertTrue(books.stream().anyMatch(book -> book.committed.contains(value)), value + " is lost");
        }
    }

    private static void see(Map<String, Boolean> seen, String value, boolean committed) {
        var transaction = value.substring(0, value.indexOf('/'));
        var before = seen.put(transaction, committed);
        assertTrue(before == null || before == committed, transaction + " is committed on some partitions only");
    }

    /// A producer that sends one request at a time, retries if there is no response, and starts again when it is
    /// fenced.
    private final class Client {

        private final String name;
        private ProducerIdAndEpoch me = ProducerIdAndEpoch.NONE;
        private Runnable request = () -> {};
        private int responseCount;
        private int transactions;
        private int values;
        private boolean isGone;

        Client(String name) {
            this.name = name;
        }

        void repeat() {
            network.add(request);
        }

        private void ask(TxnStateMachineHost.CommandFactory what, Consumer<TxnResponse> then) {
            send(response -> shard.send(what, response), then);
        }

        /// Only the first response is used; later ones belong to retries.
        private <T> void send(Consumer<Consumer<T>> work, Consumer<T> then) {
            if (isGone) return;
            int number = responseCount;
            request = () -> work.accept(response -> network.add(() -> {
                if (responseCount != number) return;
                responseCount++;
                then.accept(response);
            }));
            network.add(request);
        }

        void begin(ProducerIdAndEpoch claimed) {
            ask(TxnStateMachineHost.initProducerId(claimed), response -> {
                switch (response) {
                    case TxnResponse.ProducerReady(var producer) -> {
                        me = producer;
                        open();
                    }
                    case TxnResponse.Refused(var code) ->
                        begin(code == Errors.CONCURRENT_TRANSACTIONS ? claimed : ProducerIdAndEpoch.NONE);
                    default -> throw new AssertionError(response.toString());
                }
            });
        }

        private void open() {
            transactions++;
            values = 0;
            write(1 + random.nextInt(4));
        }

        private void write(int left) {
            var transaction = name + transactions;
            var value = transaction + "/" + values;
            var book = random.nextInt(PARTITIONS);
            var by = me;
            this.<Errors>send(response -> produce(by, book, value, response), code -> {
                switch (code) {
                    case NONE -> {
                        values++;
                        all.add(value);
                        if (left > 1) write(left - 1);
                        else end(transaction, random.nextInt(4) != 0);
                    }
                    case CONCURRENT_TRANSACTIONS -> write(left);
                    default -> begin(random.nextBoolean() ? me : ProducerIdAndEpoch.NONE);
                }
            });
        }

        private void end(String transaction, boolean commit) {
            ask(TxnStateMachineHost.end(me, commit), response -> {
                switch (response) {
                    case TxnResponse.ProducerReady(var producer) -> {
                        reportedOutcomes.put(transaction, commit);
                        me = producer;
                        if (random.nextInt(10) == 0) begin(me);
                        else open();
                    }
                    case TxnResponse.Refused(var code) -> {
                        assertTrue(code != Errors.INVALID_TXN_STATE, transaction + " cannot be ended");
                        if (code == Errors.CONCURRENT_TRANSACTIONS) end(transaction, commit);
                        else begin(ProducerIdAndEpoch.NONE);
                    }
                    default -> throw new AssertionError(response.toString());
                }
            });
        }
    }

    /// The first write to a partition first sends AddPartitionsToTxn, whose response may be delayed.
    private void produce(ProducerIdAndEpoch by, int partition, String value, Consumer<Errors> response) {
        var book = books.get(partition);
        if (book.isFenced(by)) {
            response.accept(Errors.INVALID_PRODUCER_EPOCH);
        } else if (book.isOpenFor(by)) {
            book.append(by, value);
            response.accept(Errors.NONE);
        } else {
            var added = shard.call(TxnStateMachineHost.add(by, new TxnPartition("t", partition)));
            if (added instanceof TxnResponse.Refused(var code)) {
                response.accept(code);
                return;
            }
            network.add(() -> {
                if (book.isFenced(by)) {
                    response.accept(Errors.INVALID_PRODUCER_EPOCH);
                } else {
                    book.append(by, value);
                    response.accept(Errors.NONE);
                }
            });
        }
    }
}
