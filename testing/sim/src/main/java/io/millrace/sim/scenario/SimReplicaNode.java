package io.millrace.sim.scenario;

import io.millrace.config.ConfigValues;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.logdir.LogFileNames;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.image.Node;
import io.millrace.model.Promise;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.RecordBatch;
import io.millrace.net.Loop;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.Peers;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.maintenance.ScrubScheduler;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.rpc.BrokerClient;
import io.millrace.rpc.replication.LeaderEndpoint;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.SimCrash;
import io.millrace.sim.SimDisk;
import io.millrace.sim.SimFileIoExecutor;
import io.millrace.sim.SimLoop;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaBatchDecompressor;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A node of a simulated cluster that hosts replicas on one event loop. It can be stopped and restarted; each
/// process uses the disk that the previous one left.
final class SimReplicaNode implements Peers {

    private static final Path DIR = Path.of("/data");
    private static final Path PARTITION_DIR = DIR.resolve("orders-0");

    /// The state of one process.
    private record RunningProcess(
            SimFileIoExecutor fileExecutor, SimLoop loop, LogDirectory logDir, Shard shard, Uuid incarnation) {}

    private final SimCluster cluster;
    private final int id;
    private final SplittableRandom random;
    private final ConfigValues configValues;
    private final boolean directoriesAreJournaled;
    private SimDisk disk;
    private @Nullable RunningProcess process;
    private long lastUuid;
    private long lastHeartbeatNs;
    private boolean isPaused;
    private boolean isDisconnected;
    private boolean hasAllData;
    private boolean hasCorruptedData;

    SimReplicaNode(SimCluster cluster, int id, SplittableRandom random, ConfigValues configValues) {
        this.cluster = cluster;
        this.id = id;
        this.random = random;
        this.configValues = configValues;
        this.directoriesAreJournaled = random.nextInt(3) > 0;
        this.disk = new SimDisk(cluster.clock(), random.split());
    }

    int id() {
        return id;
    }

    boolean isAlive() {
        return process != null;
    }

    private RunningProcess process() {
        var running = process;
        if (running == null) throw new IllegalStateException("node %d is not running".formatted(id));
        return running;
    }

    Shard shard() {
        return process().shard();
    }

    Loop loop() {
        return process().loop();
    }

    Uuid incarnation() {
        return process().incarnation();
    }

    /// Whether this process found everything that the previous one had written.
    boolean hasAllData() {
        return hasAllData;
    }

    long processEpoch() {
        return Node.epoch(incarnation());
    }

    @Nullable
    Partition partition() {
        return process == null ? null : process.shard().partitionIfOpen(SimCluster.TOPIC_ID, 0);
    }

    /// Pauses or resumes the process; its connections stay open.
    void setPaused(boolean isPaused) {
        this.isPaused = isPaused;
    }

    boolean isPaused() {
        return isPaused;
    }

    /// Disconnects the node from all others, or reconnects it.
    void setDisconnected(boolean isDisconnected) {
        this.isDisconnected = isDisconnected;
    }

    boolean isDisconnected() {
        return isDisconnected;
    }

    boolean isDisconnectedFrom(SimReplicaNode other) {
        return isDisconnected || other.isDisconnected;
    }

    /// Submits a task to the event loop; it is dropped when the node does not run.
    void execute(Runnable message) {
        if (process != null) process.loop().execute(message);
    }

    void start() {
        disk.setTooManyOpenFiles(false);
        var fileExecutor = new SimFileIoExecutor(cluster.clock(), random);
        try {
            var groupCommit = CrashScenarioConfig.randomGroupCommit(random);
            var limits = LogDirLimits.DEFAULT.withReserveBytes(0).withGroupCommit(groupCommit);
            var dependencies = new LogDirDependencies(
                    disk, cluster.clock(), Metrics.NONE, fileExecutor, () -> new Uuid(77 + id, ++lastUuid), limits);
            var logDir = LogDirectory.open(DIR, new NodeIdentity("sim", id), dependencies);
            hasAllData = logDir.hasLostNothing();
            var loop = new SimLoop(cluster.clock());
            var incarnation = new Uuid(random.nextLong(), random.nextLong());
            var reader = new KafkaRecordReader(1 << 20);
            var codecs = new BatchCodecs(
                    reader,
                    new KafkaBatchCompressor(reader),
                    new KafkaBatchFilter(reader),
                    new RecordScannerPool(KafkaBatchDecompressor::new));
            var shardContext = new ShardContext(
                    id,
                    incarnation,
                    LogDirectories.of(logDir),
                    codecs,
                    cluster.clock(),
                    Metrics.NONE,
                    (_, _) -> configValues,
                    _ -> configValues,
                    this);
            var shard = new Shard(loop, shardContext);
            var shards = new Shards(List.of(shard));
            shard.setShards(shards);
            if (cluster.corruptsData(this))
                new ScrubScheduler(
                                shards,
                                shardContext,
                                shardContext.logDirectories().main())
                        .start();
            process = new RunningProcess(fileExecutor, loop, logDir, shard, incarnation);
            isPaused = false;
            cluster.trace(() -> "node %d starts%s".formatted(id, hasAllData ? "" : ", and may have lost data"));
        } catch (SimCrash e) {
            crash();
        } catch (IOException e) {
            throw new InvariantViolation("R1", "node %d does not start on a fault-free disk: %s".formatted(id, e), e);
        }
    }

    /// Runs one pending task of the process; false when there is none.
    boolean step() {
        var running = process;
        if (running == null || isPaused) return false;
        try {
            boolean hasWorked = random.nextBoolean()
                    ? running.loop().step() || running.fileExecutor().step()
                    : running.fileExecutor().step() || running.loop().step();
            for (var defect : running.fileExecutor().failures())
                throw new InvariantViolation("X5", "uncaught exception in a thread: " + defect, defect);
            for (var defect : running.loop().failures())
                throw new InvariantViolation("X5", "uncaught exception in the event loop: " + defect, defect);
            return hasWorked;
        } catch (SimCrash e) {
            crash();
            return true;
        }
    }

    /// From now on the node can open no more files, or again.
    void setTooManyOpenFiles(boolean hasTooManyOpenFiles) {
        disk.setTooManyOpenFiles(hasTooManyOpenFiles);
    }

    /// Corrupts the records of a random batch. Batch headers stay intact, because recovery trusts them below the
    /// durable end offset. So do records that are not committed: nobody can restore them if this is the leader,
    /// and the only replica that has them.
    void corruptDisk() {
        if (!isAlive() || !cluster.corruptsData(this)) return;
        disk.setTooManyOpenFiles(false);
        try {
            var segments = segmentNames();
            if (segments.isEmpty()) return;
            var file = PARTITION_DIR.resolve(segments.get(random.nextInt(segments.size())));
            var bytes = disk.peek(file);
            if (bytes == null || bytes.remaining() <= RecordBatch.HEADER_BYTES) return;
            int at = randomBatchPosition(bytes);
            var batch = new RecordBatch(bytes, at);
            if (batch.sizeBytes() <= RecordBatch.HEADER_BYTES || at + batch.sizeBytes() > bytes.limit()) return;
            var partition = partition();
            if (partition == null || batch.endOffset() > partition.highWatermark()) return;
            int positionInBatch =
                    RecordBatch.HEADER_BYTES + random.nextInt(batch.sizeBytes() - RecordBatch.HEADER_BYTES);
            disk.flipBit(file, at + positionInBatch, random.nextInt(8));
            hasCorruptedData = true;
            cluster.trace(() -> "the disk of node %d corrupts %s".formatted(id, batch));
        } catch (SimCrash e) {
            crash();
        } catch (IOException e) {
            throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + e, e);
        }
    }

    /// The position of a random batch.
    private int randomBatchPosition(ByteBuffer batches) {
        int at = 0;
        while (random.nextInt(3) > 0) {
            int next = at + new RecordBatch(batches, at).sizeBytes();
            if (batches.limit() - next <= RecordBatch.HEADER_BYTES) break;
            at = next;
        }
        return at;
    }

    private List<String> segmentNames() throws IOException {
        if (!disk.isDirectory(PARTITION_DIR)) return List.of();
        return disk.list(PARTITION_DIR).stream()
                .filter(name -> name.endsWith(LogFileNames.LOG_SUFFIX))
                .sorted()
                .toList();
    }

    /// Whether this node's disk has ever corrupted data.
    boolean hasCorruptedData() {
        return hasCorruptedData;
    }

    /// Crashes the process during one of its next disk changes.
    void crashSoon() {
        disk.crashAtChange(disk.changeCount() + 1 + random.nextInt(30));
    }

    /// Kills the process, or cuts the power of its machine, which also loses the page cache.
    void crash() {
        boolean losesPower = random.nextBoolean() && cluster.mayLosePower();
        cluster.trace(() -> losesPower ? "node %d loses power".formatted(id) : "node %d is killed".formatted(id));
        process = null;
        disk = losesPower ? disk.afterPowerFailure(directoriesAreJournaled) : disk.afterKill();
        cluster.network().disconnectAll(this);
    }

    /// Shuts the process down in order, if it runs.
    void stop() {
        var running = process;
        if (running == null) return;
        cluster.trace(() -> "node %d stops".formatted(id));
        try {
            running.loop().runIteration(running.shard()::stop);
            running.loop().close();
            running.logDir().close();
            process = null;
            disk = disk.afterKill();
            cluster.network().disconnectAll(this);
        } catch (SimCrash e) {
            crash();
        }
    }

    /// Called when the controller has registered this process.
    void onRegistered() {
        disk.setTooManyOpenFiles(false);
        try {
            process().logDir().onRegistered();
        } catch (SimCrash e) {
            crash();
        } catch (IOException e) {
            throw new InvariantViolation("R1", "I/O error on a fault-free disk: " + e, e);
        }
    }

    /// Called on a heartbeat response from the controller.
    void onHeartbeat() {
        lastHeartbeatNs = cluster.clock().monotonicNs();
    }

    @Override
    public Promise<ControllerResponse> sendCommand(ControllerCommand command, Loop loop) {
        return cluster.controller().send(this, command);
    }

    @Override
    public boolean mayAcknowledge(long index) {
        return cluster.clock().monotonicNs() - lastHeartbeatNs < SimController.SESSION_TIMEOUT_NS / 2;
    }

    @Override
    public boolean isLost(int node) {
        return false;
    }

    @Override
    public BrokerClient brokerClient(int node, Loop loop, String purpose) {
        return BrokerClient.NO_PEERS;
    }

    @Override
    public LeaderEndpoint leaderEndpoint(int node, Loop loop, String purpose) {
        return new SimLeaderEndpoint(cluster.network(), this, cluster.node(node));
    }

    @Override
    public String toString() {
        var partition = partition();
        return "node %d%s%s%s: %s"
                .formatted(
                        id,
                        isAlive() ? "" : " is down",
                        isPaused ? " is paused" : "",
                        isDisconnected ? " is disconnected" : "",
                        partition == null
                                ? "not open"
                                : "%d..%d, committed to %d, %s"
                                        .formatted(
                                                partition.logStartOffset(),
                                                partition.logEndOffset(),
                                                partition.highWatermark(),
                                                partition.isLeader() ? "leads" : "follows"));
    }
}
