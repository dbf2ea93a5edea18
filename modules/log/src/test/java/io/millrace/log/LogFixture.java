package io.millrace.log;

import io.millrace.config.ConfigValues;
import io.millrace.disk.Disk;
import io.millrace.disk.ManualFileIoExecutor;
import io.millrace.disk.MemoryDisk;
import io.millrace.disk.TestClock;
import io.millrace.log.config.LogConfig;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.commit.GroupCommitConfig;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Test fixture: a log directory with one log, on an in-memory disk and without threads.
public final class LogFixture {

    public static final NodeIdentity IDENTITY = new NodeIdentity("test-cluster", 1);
    public static final Uuid TOPIC_ID = new Uuid(11, 12);
    public static final String TOPIC = "orders";

    public final TestClock clock = new TestClock();
    public final MemoryDisk disk = new MemoryDisk(clock);
    /// The disk as the log directory sees it.
    public Disk seenDisk = disk;

    public final Path dir = Path.of("/data");
    public ManualFileIoExecutor work = new ManualFileIoExecutor();
    /// Creates the file executor when the log directory is opened next.
    public Supplier<ManualFileIoExecutor> newWork = ManualFileIoExecutor::new;

    Uuid topicId = TOPIC_ID;
    LogConfig config;
    GroupCommitConfig limits = GroupCommitConfig.DEFAULT;
    Executor loop = Runnable::run;
    long reserveBytes;
    long maxUnwrittenBytes = LogDirLimits.DEFAULT.maxUnwrittenBytes();
    int openFiles = LogDirLimits.DEFAULT.maxOpenFiles();
    Metrics metrics = Metrics.NONE;
    private long ids;
    private @Nullable LogDirectory logDirectory;
    private @Nullable Log log;

    public LogFixture(String... settings) {
        this.config = config(settings);
    }

    /// Settings by name. Segments may be smaller than the settings allow to users.
    public static LogConfig config(String... settings) {
        var values = new HashMap<String, String>();
        for (int i = 0; i < settings.length; i += 2) values.put(settings[i], settings[i + 1]);
        var segmentBytes = values.remove("segment.bytes");
        var config = LogConfig.from(ConfigValues.of(Map.copyOf(values)));
        if (segmentBytes == null) return config;
        return new LogConfig(
                config.durability(),
                Integer.parseInt(segmentBytes),
                config.segmentMs(),
                config.segmentJitterMs(),
                config.indexIntervalBytes(),
                config.segmentIndexBytes(),
                config.retentionBytes(),
                config.retentionMs(),
                config.deletesOldSegments(),
                config.fileDeleteDelayMs(),
                config.flushMessages(),
                config.flushMs(),
                config.producerExpiryMs(),
                config.compaction());
    }

    /// Opens the log directory and the log; fails if the log does.
    public Log open() throws IOException {
        var opened = tryOpen();
        if (opened instanceof LogOpenResult.Failed(var cause)) throw cause;
        return log();
    }

    LogOpenResult tryOpen() throws IOException {
        openLogDirectory();
        return openLog();
    }

    /// Opens the log directory without a log.
    LogDirectory openLogDirectory() throws IOException {
        work = newWork.get();
        var all = new LogDirLimits(limits, reserveBytes, openFiles, maxUnwrittenBytes);
        var tools = new LogDirDependencies(seenDisk, clock, metrics, work, () -> new Uuid(77, ++ids), all);
        logDirectory = LogDirectory.open(dir, IDENTITY, tools);
        return logDirectory;
    }

    LogOpenResult openLog() {
        var outcome = new AtomicReference<LogOpenResult>();
        logDirectory().openLog(topicId, TOPIC, 0, config, loop, outcome::set);
        var opened = outcome.get();
        if (opened instanceof LogOpenResult.Ready(var ready)) log = ready;
        return opened;
    }

    /// Opens the log of another partition of the topic.
    public Log openOther(int partition) throws IOException {
        var outcome = new AtomicReference<LogOpenResult>();
        logDirectory().openLog(TOPIC_ID, TOPIC, partition, config, loop, outcome::set);
        return switch (outcome.get()) {
            case LogOpenResult.Ready(var ready) -> ready;
            case LogOpenResult.Failed(var cause) -> throw cause;
        };
    }

    public Log log() {
        if (log == null) throw new IllegalStateException("not open");
        return log;
    }

    public LogDirectory logDirectory() {
        if (logDirectory == null) throw new IllegalStateException("not open");
        return logDirectory;
    }

    public void close() {
        logDirectory().close();
        log = null;
    }

    /// Kills the process: everything in its memory is lost.
    public void kill() {
        work.crash();
        disk.killProcess();
        log = null;
        logDirectory = null;
    }

    public Path file(long base, String suffix) {
        return LogFileNames.of(dir.resolve(TOPIC + "-0"), base, suffix);
    }

    public static RecordBatch batch(int records, int valueBytes, long timestampMs) {
        return batch(records, valueBytes, timestampMs, -1, (short) -1, -1);
    }

    public static RecordBatch batch(
            int records, int valueBytes, long timestampMs, long producer, int epoch, int sequence) {
        var builder = new BatchBuilder().producer(producer, (short) epoch, sequence);
        for (int i = 0; i < records; i++) {
            builder.add(LogRecord.of(timestampMs + i, null, ByteBuffer.allocate(valueBytes)));
        }
        return new RecordBatch(builder.build(), 0);
    }

    public static byte[] bytes(RecordBatch batch) {
        var bytes = new byte[batch.sizeBytes()];
        batch.bytes().get(bytes);
        return bytes;
    }

    /// Everything that can be read from `offset` on, slice by slice.
    public static byte[] readAll(Log log, long offset, long end, int maxBytes) throws IOException {
        var all = new ByteArrayOutputStream();
        long at = offset;
        while (true) {
            var slice = log.reader().readBlocking(at, end, maxBytes, true);
            if (slice.isEmpty()) return all.toByteArray();
            var bytes = slice.get().fileSlice().readFully();
            slice.get().fileSlice().release();
            int whole = 0;
            while (bytes.limit() - whole >= RecordBatch.HEADER_BYTES) {
                var batch = new RecordBatch(bytes, whole);
                if (batch.sizeBytes() > bytes.limit() - whole) break;
                whole += batch.sizeBytes();
                at = batch.endOffset();
            }
            if (whole == 0) throw new AssertionError("no whole batch at " + at);
            var read = new byte[whole];
            bytes.get(0, read);
            all.writeBytes(read);
        }
    }
}
