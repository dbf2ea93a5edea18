package io.millrace.sim.scenario;

import io.millrace.config.ConfigValues;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.logdir.commit.GroupCommitConfig;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.OffsetRange;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.RecordBatch;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.context.Peers;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimClock;
import io.millrace.sim.SimDisk;
import io.millrace.sim.SimFileIoExecutor;
import io.millrace.sim.SimLoop;
import io.millrace.sim.scenario.SimProducer.SentBatch;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaBatchDecompressor;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Sends new and repeated batches of idempotent producers to a node with one partition, while the node crashes
/// and restarts. Compares the acknowledged batches with the recovered log:
///
/// - Every acknowledged batch, whether sent once or repeatedly, is present at its acknowledged offsets, byte
///   for byte. So are records that were readable.
/// - No batch is present twice, and the batches of each producer are in order.
/// - A repeated batch is acknowledged with the offsets of the original.
///
/// The seed determines the whole run. [#run] throws an [InvariantViolation] when an invariant does not hold.
public final class RetryScenario {

    private static final Path DIR = Path.of("/data");
    private static final NodeIdentity IDENTITY = new NodeIdentity("sim", 1);
    private static final int MAX_STEPS = 120;
    private static final int NODE = 1;
    private static final Uuid TOPIC_ID = new Uuid(3, 4);

    private final SplittableRandom random;
    private final SimClock clock = new SimClock();
    private final ProcessRestarts processRestarts;
    private final List<SimProducer> producers = new ArrayList<>();
    private final ExpectedBatches batches = new ExpectedBatches();
    private PartitionState state = PartitionState.ofReplicas(List.of(NODE));
    private long lastUuid;

    /// Creates the scenario for `seed`.
    public RetryScenario(long seed) {
        this(seed, null);
    }

    /// Creates the scenario for `seed`, and reports each step to `trace`.
    public RetryScenario(long seed, @Nullable Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.processRestarts = new ProcessRestarts(random, clock, MAX_STEPS, true, trace);
        for (int id = 1 + random.nextInt(3); id > 0; id--) producers.add(new SimProducer(id, random));
    }

    /// @throws InvariantViolation when an invariant does not hold
    public void run() {
        processRestarts.run(new Node());
    }

    /// Starts each process of the node and records how it ended.
    private final class Node implements ProcessRestarts.ProcessHarness {

        private final KafkaRecordReader reader = new KafkaRecordReader(1 << 20);
        private @Nullable RunningProcess current;

        private RunningProcess current() {
            var open = current;
            if (open == null) throw new IllegalStateException("the process has not started");
            return open;
        }

        @Override
        public void start(SimDisk disk, SimFileIoExecutor fileExecutor) throws IOException {
            current = null;
            var groupCommit = CrashScenarioConfig.randomGroupCommit(random);
            var logDir = LogDirectory.open(DIR, IDENTITY, dependencies(disk, fileExecutor, groupCommit));
            var loop = new SimLoop(clock);
            var codecs = new BatchCodecs(
                    reader,
                    new KafkaBatchCompressor(reader),
                    new KafkaBatchFilter(reader),
                    new RecordScannerPool(KafkaBatchDecompressor::new));
            var values = ConfigValues.of(Map.of(
                    "durability", "fsync",
                    "index.interval.bytes", Integer.toString(random.nextInt(600)),
                    "segment.ms", Integer.toString(500 + random.nextInt(5_000))));
            var shardContext = new ShardContext(
                    NODE,
                    Uuid.ZERO_UUID,
                    LogDirectories.of(logDir),
                    codecs,
                    clock,
                    Metrics.NONE,
                    (_, _) -> values,
                    _ -> values,
                    Peers.none());
            var shard = new Shard(loop, shardContext);
            shard.setShards(new Shards(List.of(shard)));
            current = new RunningProcess(fileExecutor, loop, logDir, shard);
            current.start();
        }

        private LogDirDependencies dependencies(
                SimDisk disk, SimFileIoExecutor fileExecutor, GroupCommitConfig groupCommit) {
            var limits = LogDirLimits.DEFAULT.withReserveBytes(0).withGroupCommit(groupCommit);
            return new LogDirDependencies(
                    disk, clock, Metrics.NONE, fileExecutor, () -> new Uuid(77, ++lastUuid), limits);
        }

        @Override
        public void step() throws IOException {
            current().step();
        }

        @Override
        public void runDuringSync() {
            current().runDuringSync();
        }

        @Override
        public void close() {
            current().close();
        }

        @Override
        public Iterable<Throwable> defects() {
            return current == null ? List.of() : current.defects();
        }

        @Override
        public void onEnded(boolean isClosed, boolean isPowerFailure) {
            batches.onProcessEnded(isClosed, isPowerFailure);
        }
    }

    /// The state of one process.
    private final class RunningProcess {
        private final SimFileIoExecutor fileExecutor;
        private final SimLoop loop;
        private final LogDirectory logDir;
        private final Shard shard;
        private @Nullable Partition partition;
        private boolean isShuttingDown;

        RunningProcess(SimFileIoExecutor fileExecutor, SimLoop loop, LogDirectory logDir, Shard shard) {
            this.fileExecutor = fileExecutor;
            this.loop = loop;
            this.logDir = logDir;
            this.shard = shard;
        }

        List<Throwable> defects() {
            var all = new ArrayList<>(fileExecutor.failures());
            all.addAll(loop.failures());
            return all;
        }

        private Partition partition() {
            var open = partition;
            if (open == null) throw new IllegalStateException("the partition is not open");
            return open;
        }

        /// Opens the partition and checks the recovered log. Repeated batches may arrive before everything is
        /// committed again.
        void start() throws IOException {
            state = state.nextEpoch();
            var records = List.of(new TopicCreated(TOPIC_ID, "orders"), new PartitionCreated(TOPIC_ID, 0, state));
            loop.runIteration(() -> shard.applyImage(ClusterImage.EMPTY.after(List.copyOf(records), 1)));
            while (shard.partitionIfOpen(TOPIC_ID, 0) == null) {
                if (!fileExecutor.step() && !loop.step())
                    throw new InvariantViolation("R1", "the partition does not open");
            }
            var open = shard.partitionIfOpen(TOPIC_ID, 0);
            partition = open;
            processRestarts.trace(() -> "opened with end offset %d, high watermark %d; expected %s"
                    .formatted(partition().logEndOffset(), partition().highWatermark(), batches));
            batches.onRecovered(partition().logEndOffset());
            batches.onHighWatermark(partition().highWatermark());
            readAll();
            producers.forEach(SimProducer::onReconnect);
        }

        void step() throws IOException {
            int dice = random.nextInt(100);
            if (dice < 35) {
                sendRequests();
            } else if (dice < 65) {
                fileExecutor.step();
            } else if (dice < 90) {
                loop.step();
            } else if (dice < 95) {
                clock.advance(random.nextInt(1_500));
            } else if (dice < 97) {
                clock.advance(random.nextInt(10_000));
                loop.runIteration(shard::flushIdleLogs);
            } else {
                runAllPending();
            }
            checkOffsets();
        }

        /// Producers continue to send while a file thread waits for a sync.
        void runDuringSync() {
            if (partition == null || loop.inEventLoop()) return;
            sendRequests();
            if (random.nextBoolean()) loop.step();
        }

        /// Sends several requests in one event loop iteration.
        private void sendRequests() {
            int count = 1 + random.nextInt(3);
            loop.runIteration(() -> {
                for (int i = 0; i < count; i++) send(producers.get(random.nextInt(producers.size())));
            });
            batches.onWritten();
        }

        private void send(SimProducer producer) {
            var sent = producer.next(clock.wallMs());
            short acks = (short) (random.nextBoolean() ? 1 : -1);
            long end = partition().logEndOffset();
            var known = batches.offsetsOf(sent);
            var offsets = known == null ? batches.append(sent, state.leaderEpoch()) : known;
            processRestarts.trace(
                    () -> "send %s, acks %d, %s".formatted(sent, acks, known == null ? "new" : "at " + known));
            var batch = new RecordBatch(sent.copyBytes(), 0);
            boolean isUnknown =
                    partition().producers().stream().noneMatch(state -> state.producerId() == batch.producerId());
            if (isUnknown && batch.baseSequence() > 0) {
                var _ = partition().append(sent.copyBytes(), acks, () -> {});
                if (partition().logEndOffset() > end)
                    throw new InvariantViolation("P1", sent + " may have overtaken a batch, and was appended");
            }
            var bytes = sent.copyBytes();
            var response = partition().append(bytes, acks, overwriteOnRelease(bytes));
            boolean isAppended = partition().logEndOffset() > end;
            if (isAppended && known != null)
                throw new InvariantViolation("P2", "%s at %s was appended again".formatted(sent, known));
            if (!isAppended && known == null)
                throw new InvariantViolation("P1", "a new batch was not appended: " + sent);
            response.thenAccept(result -> onResponse(producer, sent, offsets, result));
        }

        /// Overwrites the buffer of a request once it is released, because it may be reused from then on.
        private Runnable overwriteOnRelease(ByteBuffer bytes) {
            boolean[] isReleased = new boolean[1];
            return () -> {
                if (isReleased[0]) throw new InvariantViolation("X5", "the buffer of a request was released twice");
                isReleased[0] = true;
                for (int i = 0; i < bytes.limit(); i++) bytes.put(i, (byte) 0x55);
            };
        }

        private void onResponse(SimProducer producer, SentBatch sent, OffsetRange offsets, AppendResult result) {
            switch (result) {
                case AppendResult.Appended(var acknowledged, var _, var _, var _) -> {
                    processRestarts.trace(() -> "acknowledged " + sent);
                    if (!acknowledged.equals(offsets)) {
                        throw new InvariantViolation(
                                "P3",
                                "%s is at offsets %s, but was acknowledged at %s"
                                        .formatted(sent, offsets, acknowledged));
                    }
                    producer.onAcknowledged(sent);
                    batches.onAcknowledged(acknowledged.end());
                }
                case AppendResult.Refused(var code, var reason, var _, var _) -> {
                    if (isShuttingDown && code == Errors.NOT_LEADER_OR_FOLLOWER) return;
                    throw new InvariantViolation("P3", "%s was refused: %s, %s".formatted(sent, code, reason));
                }
            }
        }

        /// Runs all pending work, then checks that every request was answered and every record can be read.
        private void runAllPending() throws IOException {
            do {
                fileExecutor.runAllDue();
            } while (loop.step() || fileExecutor.step());
            for (var producer : producers) {
                var unacknowledged = producer.oldestUnacknowledged();
                if (unacknowledged != null && batches.offsetsOf(unacknowledged) != null && !producer.mustResend()) {
                    throw new InvariantViolation("L2", "no response for " + unacknowledged);
                }
            }
            if (partition().highWatermark() != partition().logEndOffset()) {
                throw new InvariantViolation(
                        "R5",
                        "the high watermark stays at %d: %s"
                                .formatted(partition().highWatermark(), batches));
            }
            readAll();
        }

        private void checkOffsets() {
            if (partition().isOffline())
                throw new InvariantViolation("R1", "the partition is offline on a fault-free disk");
            batches.onHighWatermark(partition().highWatermark());
            if (partition().logEndOffset() != batches.endOffset()) {
                throw new InvariantViolation(
                        "R3",
                        "wrong log end offset %d: %s".formatted(partition().logEndOffset(), batches));
            }
        }

        /// Reads everything up to the high watermark.
        private void readAll() throws IOException {
            long at = 0;
            while (at < partition().highWatermark()) at = batches.check(at, read(at));
        }

        private ByteBuffer read(long offset) throws IOException {
            while (true) {
                switch (partition().read(offset, 1 + random.nextInt(8_000), -1, true)) {
                    case ReadResult.Records records -> {
                        var slice = records.slice();
                        if (slice == null) throw new InvariantViolation("R1", "no records at offset " + offset);
                        try {
                            return slice.fileSlice().readFully();
                        } finally {
                            slice.fileSlice().release();
                        }
                    }
                    case ReadResult.Refused refused ->
                        throw new InvariantViolation("R1", "%d: %s".formatted(offset, refused));
                    case ReadResult.Diverged diverged -> throw new InvariantViolation("R11", diverged.toString());
                    case ReadResult.Download _ -> throw new IllegalStateException("this node has no object store");
                    case ReadResult.Cold(var lookup) -> {
                        lookup.run();
                        var refused = partition().reader().completeLookup(lookup);
                        if (refused.isPresent())
                            throw new InvariantViolation("R1", "%d: %s".formatted(offset, refused));
                    }
                }
            }
        }

        void close() {
            isShuttingDown = true;
            loop.runIteration(shard::stop);
            loop.close();
            logDir.close();
        }
    }
}
