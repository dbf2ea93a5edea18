package io.millrace.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.log.index.AbortedTransaction;
import io.millrace.model.Seeds;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the transactions of a log with a list of its batches: the first unstable offset, and which
/// transactions were aborted. Several producers append; the process shuts down cleanly, is killed or loses
/// power; the log is truncated, trimmed and rolled.
@Tag("seeds")
class TransactionsModelTest {

    private static final int STEPS = 500;
    private static final int PRODUCERS = 5;

    private enum Kind {
        RECORDS,
        COMMIT,
        ABORT
    }

    /// One batch.
    private record Appended(long base, long end, long producer, Kind kind) {}

    /// @param marker `Long.MAX_VALUE` while it is open
    private record Transaction(long producer, long first, long marker, boolean isAborted) {}

    /// Some fixed seeds and some random ones; or the one in `-Dmillrace.seed`.
    static List<Long> seeds() {
        var given = Long.getLong("millrace.seed");
        if (given != null) return List.of(given);
        var random = new Random(Seeds.any());
        var seeds = new ArrayList<>(List.of(1L, 2L, 3L));
        for (int i = 0; i < Seeds.count(20); i++) seeds.add(random.nextLong());
        return seeds;
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theLogAgreesWithTheModel(long seed) throws IOException {
        System.out.println("seed " + seed);
        new Run(seed).run();
    }

    private static final class Run {
        private final Random random;
        private final LogFixture rig;
        private final List<Appended> history = new ArrayList<>();
        private Log log;
        private long committed;

        Run(long seed) throws IOException {
            random = new Random(seed);
            rig = new LogFixture(
                    "segment.bytes", Integer.toString(400 + random.nextInt(4000)),
                    "index.interval.bytes", Integer.toString(random.nextInt(600)),
                    "flush.messages", Integer.toString(random.nextBoolean() ? 20 : Integer.MAX_VALUE),
                    "retention.ms", "-1");
            reopen();
        }

        void run() throws IOException {
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(30)) {
                    case 0 -> {
                        rig.close();
                        reopen();
                    }
                    case 1 -> {
                        rig.kill();
                        reopen();
                    }
                    case 2 -> {
                        rig.kill();
                        rig.disk.losePower(random);
                        reopen();
                    }
                    case 3 -> cut();
                    case 4 -> trim();
                    case 5 -> rig.work.runDelayed();
                    case 6, 7 -> rig.work.runCommitsAndSyncs();
                    case 8, 9, 10 -> log.write();
                    case 11, 12, 13, 14 -> commit();
                    case 15 -> {
                        rig.clock.advance(log.config().producerExpiryMs());
                        trim();
                    }
                    default -> append();
                }
                check();
            }
        }

        private void append() throws IOException {
            long producer = random.nextInt(PRODUCERS);
            long base = log.endOffset();
            boolean isOpen = transactions().stream()
                    .anyMatch(one -> one.producer() == producer && one.marker() == Long.MAX_VALUE);
            if (isOpen && random.nextInt(3) == 0) {
                boolean isCommit = random.nextBoolean();
                log.append(new TransactionMarker(isCommit, 3).toBatch(producer, (short) 0, 5), 1);
                history.add(new Appended(base, base + 1, producer, isCommit ? Kind.COMMIT : Kind.ABORT));
                return;
            }
            var builder = new BatchBuilder().transactional().producer(producer, (short) 0, 0);
            int count = 1 + random.nextInt(3);
            for (int i = 0; i < count; i++) builder.add(LogRecord.of(5, null, ByteBuffer.allocate(random.nextInt(90))));
            log.append(new RecordBatch(builder.build(), 0), 1);
            history.add(new Appended(base, base + count, producer, Kind.RECORDS));
        }

        private void commit() {
            if (log.durableEnd() <= committed) return;
            long most = committed + random.nextLong(log.durableEnd() - committed + 1);
            for (var batch : history) if (batch.end() <= most) committed = Math.max(committed, batch.end());
            if (random.nextBoolean()) log.checkpointHighWatermark(committed);
        }

        private void cut() throws IOException {
            long least = Math.max(log.startOffset(), committed);
            log.truncateTo(least + random.nextLong(log.endOffset() - least + 1));
            forgetBehindTheEnd();
        }

        private void trim() throws IOException {
            long most = Math.min(committed, log.recoveryPoint());
            if (random.nextInt(3) == 0 && most > log.startOffset()) log.advanceStartOffset(most);
            while (log.applyRetention(most) > 0) rig.work.runDelayed();
        }

        private void reopen() throws IOException {
            log = rig.open();
            forgetBehindTheEnd();
            committed = log.checkpointedHighWatermark();
            log.checkpointHighWatermark(committed); // as every process does for a partition with replicas
        }

        private void forgetBehindTheEnd() {
            history.removeIf(batch -> batch.end() > log.endOffset());
        }

        private List<Transaction> transactions() {
            var open = new HashMap<Long, Long>();
            var all = new ArrayList<Transaction>();
            for (var batch : history) {
                if (batch.kind() == Kind.RECORDS) {
                    open.putIfAbsent(batch.producer(), batch.base());
                } else {
                    long first = Objects.requireNonNull(open.remove(batch.producer()));
                    all.add(new Transaction(batch.producer(), first, batch.base(), batch.kind() == Kind.ABORT));
                }
            }
            open.forEach((producer, first) -> all.add(new Transaction(producer, first, Long.MAX_VALUE, false)));
            return all;
        }

        /// A recovered log knows only the remaining batches of a transaction, which may therefore start with
        /// the first of these.
        private void check() throws IOException {
            var unstable = transactions().stream()
                    .filter(one -> one.marker() >= committed)
                    .toList();
            long found = log.firstUnstableOffset(committed);
            long least = unstable.stream().mapToLong(Transaction::first).min().orElse(Long.MAX_VALUE);
            long most = unstable.stream().mapToLong(this::firstLeft).min().orElse(Long.MAX_VALUE);
            assertTrue(
                    Math.max(log.startOffset(), least) <= found && found <= Math.max(log.startOffset(), most),
                    () -> "%d is the first unstable offset, committed to %d of %s".formatted(found, committed, this));

            long end = Math.min(committed, found);
            if (end > log.startOffset()) checkReader(log.startOffset() + random.nextLong(end - log.startOffset()), end);
        }

        /// A `read_committed` consumer skips aborted records, and no others.
        private void checkReader(long from, long end) throws IOException {
            var read = ReadCommittedResult.of(log, from, end, 1 + random.nextInt(4000));
            var aborted = read.aborted();
            var reported = aborted.stream().map(AbortedTransaction::lastOffset).toList();
            for (var one : transactions()) {
                boolean isThere = reported.contains(one.marker());
                boolean mayBe = one.isAborted() && one.marker() >= from && one.first() < end;
                boolean must = mayBe && firstLeft(one) < read.end();
                assertTrue(
                        isThere ? mayBe : !must,
                        () -> "%s, %s from %d to %d of %s".formatted(one, reported, from, end, this));
            }
            for (var one : aborted) {
                var is = transactions().stream()
                        .filter(known -> known.marker() == one.lastOffset())
                        .findFirst()
                        .orElseThrow();
                assertEquals(is.producer(), one.producerId(), this::toString);
                assertTrue(is.first() <= one.firstOffset() && one.firstOffset() <= firstLeft(is), this::toString);
            }
        }

        /// The first offset of its remaining records; `Long.MAX_VALUE` when there are none.
        private long firstLeft(Transaction one) {
            return history.stream()
                    .filter(batch -> batch.kind() == Kind.RECORDS && batch.producer() == one.producer())
                    .filter(batch -> batch.base() >= one.first() && batch.end() > log.startOffset())
                    .mapToLong(Appended::base)
                    .filter(base -> base < one.marker())
                    .min()
                    .orElse(Long.MAX_VALUE);
        }

        @Override
        public String toString() {
            return "%s with %s".formatted(log, transactions());
        }
    }
}
