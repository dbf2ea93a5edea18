package io.millrace.sim.scenario;

import io.millrace.log.Log;
import io.millrace.log.LogCleaner;
import io.millrace.log.compaction.CleaningResult;
import io.millrace.log.compaction.CleaningResult.Outcome;
import io.millrace.log.config.CompactionConfig;
import io.millrace.log.config.LogConfig;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.logdir.Durability;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.RecordBatch;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimClock;
import io.millrace.sim.SimDisk;
import io.millrace.sim.SimFileIoExecutor;
import io.millrace.sim.SimLoop;
import io.millrace.sim.scenario.KeyHistory.KeyValue;
import io.millrace.sim.scenario.KeyHistory.Kind;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Compacts a log while transactional and other batches are appended to it and the process crashes at arbitrary
/// points. Compares the log with everything ever appended:
///
/// - Every stored record was appended, at that offset.
/// - The last record of every key is present, among the records of finished transactions below the last stable
///   offset.
/// - Reading everything that is committed gives the same last value for each key as the whole history. After a
///   power failure, that is the history of the surviving records, which include everything durable.
/// - The compacted part of the log holds only the last record of each key.
/// - A `read_committed` fetch returns all committed records up to the last stable offset, and no others.
///
/// The seed determines the whole run. [#run] throws an [InvariantViolation] when an invariant does not hold.
public final class CompactionScenario {

    private static final Path DIR = Path.of("/data");
    private static final NodeIdentity IDENTITY = new NodeIdentity("sim", 1);
    private static final Uuid TOPIC_ID = new Uuid(5, 6);
    private static final String TOPIC = "accounts";

    /// Tombstones are retained for this long, so none is removed during a run.
    private static final long DAY_MS = 86_400_000;

    private static final int MAX_STEPS = 400;
    private static final int MAX_DELAY_MS = 2_000;
    private static final int MAX_OPEN_TRANSACTIONS = 2;
    private static final int KEY_COUNT = 10;

    /// Producer ids 1 to this number are transactional; the next id belongs to an idempotent producer without
    /// transactions.
    private static final int TRANSACTIONAL_PRODUCERS = 4;

    private final SplittableRandom random;
    private final SimClock clock = new SimClock();
    private final ProcessRestarts processRestarts;
    private final Durability durability;
    private final KeyHistory history = new KeyHistory();
    private final KafkaRecordReader recordReader = new KafkaRecordReader(1 << 20);
    private final KafkaBatchFilter filter = new KafkaBatchFilter(recordReader);

    /// Records below `writtenEnd` must survive a process crash, those below `durableEnd` a power failure as
    /// well.
    private long writtenEnd;

    private long durableEnd;

    /// Records below this offset are replicated, so no new leader truncates them.
    private long committedEnd;

    private int epoch;
    private long lastValue;
    private long lastUuid;

    /// Creates the scenario for `seed`.
    public CompactionScenario(long seed) {
        this(seed, null);
    }

    /// Creates the scenario for `seed`, and reports each step to `trace`.
    public CompactionScenario(long seed, @Nullable Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.processRestarts = new ProcessRestarts(random, clock, MAX_STEPS, false, trace);
        this.durability = random.nextInt(3) == 0 ? Durability.PAGE_CACHE : Durability.FSYNC;
    }

    /// @throws InvariantViolation when an invariant does not hold
    public void run() {
        processRestarts.run(new Processes());
    }

    /// Starts each process of the scenario and records how it ended.
    private final class Processes implements ProcessRestarts.ProcessHarness {

        private @Nullable RunningProcess current;

        private RunningProcess current() {
            var open = current;
            if (open == null) throw new IllegalStateException("the process has not started");
            return open;
        }

        @Override
        public void start(SimDisk disk, SimFileIoExecutor fileExecutor) throws IOException {
            current = null;
            epoch++;
            var limits = LogDirLimits.DEFAULT
                    .withReserveBytes(0)
                    .withGroupCommit(CrashScenarioConfig.randomGroupCommit(random));
            var dependencies = new LogDirDependencies(
                    disk, clock, Metrics.NONE, fileExecutor, () -> new Uuid(77, ++lastUuid), limits);
            current = new RunningProcess(disk, fileExecutor, LogDirectory.open(DIR, IDENTITY, dependencies));
            current.start();
        }

        @Override
        public void step() throws IOException {
            current().step();
        }

        @Override
        public void runDuringSync() throws IOException {
            current().runDuringSync();
        }

        @Override
        public void close() throws IOException {
            current().close();
        }

        @Override
        public Iterable<Throwable> defects() {
            return current == null ? List.of() : current.defects();
        }

        @Override
        public void onEnded(boolean isClosed, boolean isPowerFailure) {
            if (isClosed) durableEnd = history.endOffset();
            writtenEnd = isPowerFailure ? durableEnd : Math.max(durableEnd, writtenEnd);
        }
    }

    private LogConfig config() {
        var compaction = new CompactionConfig(
                true,
                0,
                random.nextInt(3) == 0 ? random.nextInt(1_000) : 0,
                random.nextInt(3) == 0 ? random.nextInt(3_000) : Long.MAX_VALUE,
                DAY_MS);
        return new LogConfig(
                durability,
                150 + random.nextInt(1_500),
                random.nextInt(5) == 0 ? 1_000 + random.nextInt(5_000) : DAY_MS,
                0,
                random.nextInt(300),
                24 + random.nextInt(200),
                -1,
                -1,
                false,
                random.nextInt(MAX_DELAY_MS),
                random.nextInt(3) == 0 ? 1 + random.nextInt(50) : Long.MAX_VALUE,
                random.nextInt(3) == 0 ? random.nextInt(2_000) : Long.MAX_VALUE,
                DAY_MS,
                compaction);
    }

    /// The state of one process.
    private final class RunningProcess {
        private final SimDisk disk;
        private final SimFileIoExecutor fileExecutor;
        private final LogDirectory logDir;
        private final SimLoop loop = new SimLoop(clock);
        private @Nullable Log log;
        private boolean isCompacting;
        private boolean wasTruncated;
        private boolean hasHighWatermark;
        private @Nullable IOException failure;

        RunningProcess(SimDisk disk, SimFileIoExecutor fileExecutor, LogDirectory logDir) {
            this.disk = disk;
            this.fileExecutor = fileExecutor;
            this.logDir = logDir;
        }

        List<Throwable> defects() {
            var all = new ArrayList<>(fileExecutor.failures());
            all.addAll(loop.failures());
            return all;
        }

        private Log log() {
            var open = log;
            if (open == null) throw new IllegalStateException("the log is not open");
            return open;
        }

        void start() throws IOException {
            logDir.openLog(TOPIC_ID, TOPIC, 0, config(), loop, this::onOpened);
            while (log == null) {
                if (failure != null) throw failure;
                if (!fileExecutor.step() && !loop.step()) throw new InvariantViolation("R1", "the log does not open");
            }
            processRestarts.trace(() -> "opened %s; appended to %d, written to %d, durable to %d"
                    .formatted(log(), history.endOffset(), writtenEnd, durableEnd));
            if (log().endOffset() < writtenEnd) {
                throw new InvariantViolation(
                        "R1", "%s has lost records: expected everything to %d".formatted(log(), writtenEnd));
            }
            // when directory entries may survive out of order, the first segment can be lost if nothing in it
            // was guaranteed
            if (log().startOffset() > history.startOffset() && writtenEnd > history.startOffset()) {
                throw new InvariantViolation(
                        "R1", "%s has lost records: expected everything to %d".formatted(log(), writtenEnd));
            }
            history.truncate(log().endOffset());
            history.setStartOffset(log().startOffset());
            writtenEnd = history.endOffset();
            committedEnd = Math.min(committedEnd, writtenEnd);
            // without a checkpointed high watermark, the log treats everything it finds as committed
            hasHighWatermark = log().checkpointedHighWatermark() > 0;
            check().checkProducerState();
        }

        private void onOpened(LogOpenResult opened) {
            switch (opened) {
                case LogOpenResult.Ready(var ready) -> log = ready;
                case LogOpenResult.Failed(var cause) -> failure = cause;
            }
        }

        void step() throws IOException {
            int dice = random.nextInt(100);
            if (dice < 30) {
                append();
            } else if (dice < 40) {
                log().write();
            } else if (dice < 70) {
                for (int i = random.nextInt(4); i >= 0; i--) fileExecutor.step();
            } else if (dice < 80) {
                loop.step();
            } else if (dice < 90) {
                clock.advance(random.nextInt(1_500));
            } else if (dice < 95) {
                compact();
            } else if (dice < 97) {
                truncate();
            } else if (dice < 98) {
                log().configure(config());
            } else if (dice < 99) {
                clock.advance(random.nextInt(70_000));
                log().idle().flushIfIdle(false);
            } else {
                runAllPending();
            }
            checkOffsets();
        }

        /// The event loop continues while a file thread waits for a sync.
        void runDuringSync() throws IOException {
            if (log == null || loop.inEventLoop()) return;
            append();
            if (random.nextBoolean()) log().write();
            if (random.nextBoolean()) loop.step();
        }

        /// Compares the offsets that the log reports with the history.
        private void checkOffsets() {
            if (!log().isUsable())
                throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + log().unusableCause());
            if (log().endOffset() != history.endOffset()) {
                throw new InvariantViolation("R3", "%s does not end at %d".formatted(log(), history.endOffset()));
            }
            writtenEnd = Math.max(writtenEnd, log().writtenEnd());
            if (durability == Durability.FSYNC) durableEnd = Math.max(durableEnd, log().durableEnd());
            if (random.nextInt(4) == 0) advanceCommittedEnd();
        }

        /// Simulates that followers have replicated some more records.
        private void advanceCommittedEnd() {
            long more = log().durableEnd() - committedEnd;
            if (more > 0) committedEnd += random.nextBoolean() ? more : random.nextLong(more + 1);
            if (random.nextInt(8) == 0) log().checkpointHighWatermark(committedEnd);
        }

        /// Simulates a new leader whose log is shorter.
        private void truncate() throws IOException {
            long more = history.endOffset() - committedEnd;
            long to = history.batchEndFrom(committedEnd + random.nextLong(more + 1));
            if (to >= history.endOffset()) return;
            processRestarts.trace(() -> "truncate to %d, committed to %d".formatted(to, committedEnd));
            writtenEnd = Math.min(writtenEnd, to);
            durableEnd = Math.min(durableEnd, to);
            wasTruncated = true;
            log().truncateTo(to);
            history.truncate(to);
            if (random.nextInt(3) == 0) check();
        }

        // ---- appending

        private void append() throws IOException {
            var open = history.openTransactions(history.endOffset());
            int dice = random.nextInt(10);
            if (dice < 5) {
                boolean isIdempotent = random.nextInt(3) == 0;
                appendRecords(Kind.PLAIN, isIdempotent ? TRANSACTIONAL_PRODUCERS + 1 : RandomKeyedBatches.NO_PRODUCER);
            } else if (dice < 8 || open.isEmpty()) {
                long producer = 1L + random.nextInt(TRANSACTIONAL_PRODUCERS);
                if (open.size() >= MAX_OPEN_TRANSACTIONS && !open.containsKey(producer))
                    producer = randomElement(open.keySet());
                appendRecords(Kind.TRANSACTIONAL, producer);
            } else {
                appendMarker(random.nextBoolean() ? Kind.COMMIT : Kind.ABORT, randomElement(open.keySet()));
            }
        }

        private long randomElement(Iterable<Long> producers) {
            var all = new ArrayList<Long>();
            producers.forEach(all::add);
            return all.get(random.nextInt(all.size()));
        }

        private void appendRecords(Kind kind, long producer) throws IOException {
            var records = new ArrayList<KeyValue>();
            for (int i = random.nextInt(4); i >= 0; i--) {
                var key = random.nextInt(25) == 0 ? null : "k" + random.nextInt(KEY_COUNT);
                boolean isDeletion = key != null && random.nextInt(5) == 0;
                records.add(new KeyValue(key, isDeletion ? null : "v" + ++lastValue));
            }
            int sequence = producer < 0 ? RecordBatch.NO_SEQUENCE : history.nextSequence(producer);
            var batch = RandomKeyedBatches.of(records, producer, sequence, kind == Kind.TRANSACTIONAL, clock.wallMs());
            append(batch, kind, records);
        }

        private void appendMarker(Kind kind, long producer) throws IOException {
            append(RandomKeyedBatches.marker(producer, kind == Kind.COMMIT, clock.wallMs()), kind, List.of());
        }

        private void append(RecordBatch batch, Kind kind, List<KeyValue> records) throws IOException {
            processRestarts.trace(() -> "append %s batch of producer %d at %d: %s"
                    .formatted(kind, batch.producerId(), history.endOffset(), records));
            history.add(kind, batch.producerId(), batch.baseSequence(), records);
            log().append(batch, epoch);
        }

        // ---- compacting

        private void compact() {
            if (isCompacting) return;
            long stable = history.lastStableOffset(committedEnd);
            wasTruncated = false;
            logDir.cleaner().backlog(log(), stable);
            var limits = new LogCleaner.Limits(24L * (4 + random.nextInt(30)), 0.9, Double.MAX_VALUE);
            isCompacting = logDir.cleaner()
                    .startCompaction(
                            log(), stable, limits, recordReader, filter, loop, result -> onCompacted(stable, result));
            if (isCompacting && random.nextBoolean()) processRestarts.crashSoon();
            processRestarts.trace(
                    () -> "compact up to %d: %s".formatted(stable, isCompacting ? "started" : "nothing to do"));
        }

        private void onCompacted(long stable, CleaningResult result) {
            isCompacting = false;
            processRestarts.trace(() -> "compacted: " + result);
            if (result.outcome() == Outcome.NOTHING_TO_DO) return;
            if (result.outcome() == Outcome.LOG_CHANGED && wasTruncated) return;
            if (result.outcome() != Outcome.CLEANED) throw new InvariantViolation("R18", "not compacted: " + result);
            if (result.cleanedEnd() > stable) {
                throw new InvariantViolation(
                        "R18",
                        "compacted to %d, beyond the last stable offset %d".formatted(result.cleanedEnd(), stable));
            }
            try {
                check().checkCompacted(result.cleanedEnd());
            } catch (IOException e) {
                throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + e, e);
            }
        }

        // ---- checking

        /// Compares the readable records with the appended ones.
        private CompactedLogCheck check() throws IOException {
            log().write();
            var check = new CompactedLogCheck(history, log(), recordReader);
            check.checkRecords(committedEnd);
            long first = log().startOffset();
            if (hasHighWatermark && committedEnd > first) {
                long from = first + random.nextLong(committedEnd - first);
                check.checkTransactions(committedEnd, from, 1 + random.nextInt(4_000));
            }
            return check;
        }

        /// Runs all pending work, then checks that no temporary file is left.
        private void runAllPending() throws IOException {
            log().write();
            while (isCompacting) passTimeAndRunPending();
            passTimeAndRunPending();
            passTimeAndRunPending();
            for (var name : disk.list(log().dir())) {
                if (name.endsWith(".swap") || name.endsWith(".cleaned") || name.endsWith(".deleted")) {
                    throw new InvariantViolation("R18", "temporary file not deleted: " + name);
                }
            }
            check();
        }

        private void passTimeAndRunPending() {
            clock.advance(MAX_DELAY_MS);
            do {
                fileExecutor.runAllDue();
            } while (loop.step() || fileExecutor.step());
        }

        void close() {
            loop.close();
            logDir.close();
        }
    }
}
