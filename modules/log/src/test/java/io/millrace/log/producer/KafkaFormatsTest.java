package io.millrace.log.producer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.disk.TestClock;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.Log;
import io.millrace.log.LogFixture;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.LogOpenResult;
import io.millrace.model.Seeds;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.TransactionMarker;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AbortedTxn;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.checkpoint.CleanShutdownFileHandler;
import org.apache.kafka.storage.internals.checkpoint.LeaderEpochCheckpointFile;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpointFile;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;
import org.apache.kafka.storage.internals.log.EpochEntry;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.ProducerStateEntry;
import org.apache.kafka.storage.internals.log.ProducerStateManager;
import org.apache.kafka.storage.internals.log.TransactionIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real files that Millrace writes and Apache Kafka's own classes read, or that both write, compared byte by
/// byte.
class KafkaFormatsTest {

    private static final int INTERVAL_BYTES = 700;
    private static final TopicPartition ORDERS = new TopicPartition(LogFixture.TOPIC, 0);

    @TempDir
    Path temp;

    private final LogDirFailureChannel failures = new LogDirFailureChannel(5);

    private LogDirectory openDirectory() throws IOException {
        var dependencies = LogDirDependencies.forProduction(
                new LocalDisk(), new TestClock(), Metrics.NONE, LogDirLimits.DEFAULT, 2);
        return LogDirectory.open(temp.resolve("data"), LogFixture.IDENTITY, dependencies);
    }

    private static Log open(LogDirectory directory, String... settings) {
        var outcome = new CompletableFuture<LogOpenResult>();
        directory.openLog(
                LogFixture.TOPIC_ID,
                LogFixture.TOPIC,
                0,
                LogFixture.config(settings),
                Runnable::run,
                outcome::complete);
        return assertInstanceOf(LogOpenResult.Ready.class, outcome.join()).log();
    }

    private Path file(String name) {
        return temp.resolve("data").resolve("orders-0").resolve(name);
    }

    @Test
    void segmentAndIndexesAreWhatKafkaWouldWrite() throws IOException {
        long seed = Seeds.any();
        System.out.println("seed " + seed);
        var random = new Random(seed);
        var directory = openDirectory();
        var log = open(directory, "index.interval.bytes", Integer.toString(INTERVAL_BYTES));
        var batches = new ArrayList<byte[]>();
        for (int i = 0; i < 6000; i++) {
            // direct, as they come from a socket
            var heap = LogFixture.batch(1 + random.nextInt(4), random.nextInt(300), random.nextInt(100_000))
                    .bytes();
            var batch = new RecordBatch(
                    ByteBuffer.allocateDirect(heap.capacity()).put(heap).flip(), 0);
            log.append(batch, 4);
            batches.add(LogFixture.bytes(batch));
            if (random.nextInt(5) == 0) log.write();
        }
        directory.close();

        var theirs = temp.resolve("kafka");
        Files.createDirectories(theirs);
        var config = new org.apache.kafka.storage.internals.log.LogConfig(
                Map.of("index.interval.bytes", Integer.toString(INTERVAL_BYTES)));
        try (var segment = LogSegment.open(theirs.toFile(), 0, config, Time.SYSTEM, 1 << 20, false)) {
            for (var bytes : batches) {
                long last = new RecordBatch(ByteBuffer.wrap(bytes), 0).lastOffset();
                segment.append(last, MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)));
            }
            segment.onBecomeInactiveSegment();
        }
        for (var suffix : List.of(".log", ".index", ".timeindex")) {
            var name = "00000000000000000000" + suffix;
            assertArrayEquals(Files.readAllBytes(theirs.resolve(name)), Files.readAllBytes(file(name)), name);
        }
        try (var records = FileRecords.open(file("00000000000000000000.log").toFile())) {
            long next = 0;
            for (var batch : records.batches()) {
                batch.ensureValid();
                assertEquals(next, batch.baseOffset());
                next = batch.nextOffset();
            }
            assertEquals(next, log.endOffset());
        }
    }

    @Test
    void snapshotsAreReadByKafka() throws IOException {
        var directory = openDirectory();
        var log = open(directory);
        for (int i = 0; i < 8; i++) {
            log.append(LogFixture.batch(3, 10, 100 + i, 7, 2, 3 * i), 1);
            log.append(LogFixture.batch(1, 10, 200 + i, 8, 0, i), 1);
        }
        directory.close();

        var entries = new HashMap<Long, ProducerStateEntry>();
        for (var entry : ProducerStateManager.readSnapshot(
                file("00000000000000000032.snapshot").toFile())) {
            entries.put(entry.producerId(), entry);
        }
        assertEquals(2, entries.size());
        var seven = Objects.requireNonNull(entries.get(7L));
        var eight = Objects.requireNonNull(entries.get(8L));
        assertEquals(2, seven.producerEpoch());
        assertEquals(30, seven.lastDataOffset());
        assertEquals(28, seven.firstDataOffset());
        assertTrue(seven.toString().contains("lastSeq=23"), seven.toString());
        assertEquals(31, eight.lastDataOffset());
        assertEquals(OptionalLong.empty(), eight.currentTxnFirstOffset());
    }

    @Test
    void aSnapshotOfOneBatchIsKafkasByteForByte() throws IOException {
        var producers = new ProducerStateTable(new TestClock());
        var batch = LogFixture.batch(3, 10, 100, 7, 2, 40);
        batch.setBaseOffsetAndEpoch(1000, 1);
        producers.onAppended(batch, new TestClock().monotonicNs());
        var ours = ProducerSnapshot.encode(producers.toSnapshot());

        var file = temp.resolve("kafka.snapshot");
        Files.write(file, new byte[0]);
        Files.write(file, toArray(ours));
        var read = ProducerStateManager.readSnapshot(file.toFile());
        ProducerStateManager.writeSnapshot(file.toFile(), Map.of(7L, read.getFirst()), true);

        assertArrayEquals(toArray(ours), Files.readAllBytes(file));
        assertEquals(producers.toSnapshot(), ProducerSnapshot.decode(ByteBuffer.wrap(Files.readAllBytes(file))));
    }

    @Test
    void theIndexOfAbortedTransactionsIsKafkasByteForByte() throws IOException {
        var directory = openDirectory();
        var log = open(directory);
        for (long producer = 1; producer <= 3; producer++) log.append(transactional(producer), 1);
        for (long producer = 3; producer >= 1; producer--) {
            log.append(new TransactionMarker(producer == 2, 5).toBatch(producer, (short) 0, 100), 1);
        }
        directory.close();

        var theirs = temp.resolve("kafka.txnindex");
        try (var index = new TransactionIndex(0, theirs.toFile())) {
            index.append(new AbortedTxn()
                    .setProducerId(3)
                    .setFirstOffset(2)
                    .setLastOffset(3)
                    .setLastStableOffset(0));
            index.append(new AbortedTxn()
                    .setProducerId(1)
                    .setFirstOffset(0)
                    .setLastOffset(5)
                    .setLastStableOffset(6));
        }
        assertArrayEquals(Files.readAllBytes(theirs), Files.readAllBytes(file("00000000000000000000.txnindex")));
        for (var entry : ProducerStateManager.readSnapshot(
                file("00000000000000000006.snapshot").toFile())) {
            assertEquals(5, entry.coordinatorEpoch());
            assertEquals(OptionalLong.empty(), entry.currentTxnFirstOffset());
        }
    }

    private static RecordBatch transactional(long producer) {
        var record = LogRecord.of(100, null, ByteBuffer.allocate(10));
        return new RecordBatch(
                new BatchBuilder()
                        .producer(producer, (short) 0, 0)
                        .transactional()
                        .add(record)
                        .build(),
                0);
    }

    private static byte[] toArray(ByteBuffer buffer) {
        var bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    @Test
    void checkpointsAreReadByKafka() throws Exception {
        var directory = openDirectory();
        var log = open(directory, "durability", "page-cache");
        log.epochs().assign(2, 0);
        for (int i = 0; i < 10; i++) log.append(LogFixture.batch(1, 10, 100), i < 6 ? 2 : 5);
        log.write();
        log.advanceStartOffset(3);
        var directoryId = directory.directoryId();
        directory.close();
        var data = temp.resolve("data");

        assertEquals(Map.of(ORDERS, 10L), withoutSeal(offsets(data.resolve("recovery-point-offset-checkpoint"))));
        assertEquals(Map.of(ORDERS, 3L), withoutSeal(offsets(data.resolve("log-start-offset-checkpoint"))));
        var epochs = new LeaderEpochCheckpointFile(LeaderEpochCheckpointFile.newFile(file("").toFile()), failures);
        assertEquals(List.of(new EpochEntry(2, 0), new EpochEntry(5, 6)), epochs.read());
        var metadata = new PartitionMetadataFile(file("partition.metadata").toFile(), failures);
        assertEquals(LogFixture.TOPIC_ID, metadata.read().topicId());
        assertEquals(metadata.read().encode(), Files.readString(file("partition.metadata")));
        assertTrue(new CleanShutdownFileHandler(data.toString()).exists());
        assertEquals(OptionalLong.of(-1), new CleanShutdownFileHandler(data.toString()).read());

        var properties = new Properties();
        try (var in = Files.newInputStream(data.resolve("meta.properties"))) {
            properties.load(in);
        }
        var meta = new org.apache.kafka.metadata.properties.MetaProperties.Builder(properties).build();
        assertEquals(OptionalInt.of(1), meta.nodeId());
        assertEquals(Optional.of("test-cluster"), meta.clusterId());
        assertEquals(Optional.of(directoryId), meta.directoryId());
        assertEquals(properties, meta.toProperties());
    }

    private Map<TopicPartition, Long> offsets(Path file) throws IOException {
        return new OffsetCheckpointFile(new File(file.toString()), failures).read();
    }

    @Test
    void aLogDirectoryOnARealDiskWorks() throws IOException {
        var directory = openDirectory();
        var log = open(directory, "segment.bytes", "5000", "index.interval.bytes", "300");
        var all = new ByteArrayOutputStream();
        for (int i = 0; i < 200; i++) {
            var batch = LogFixture.batch(2, 100, i, 5, 0, 2 * i);
            log.append(batch, 1);
            all.writeBytes(LogFixture.bytes(batch));
        }
        log.write();
        assertArrayEquals(all.toByteArray(), LogFixture.readAll(log, 0, Long.MAX_VALUE, 700));
        var slice = log.reader()
                .readBlocking(0, Long.MAX_VALUE, 2000, true)
                .orElseThrow()
                .fileSlice();
        var out = new ByteArrayOutputStream();
        while (slice.remainingBytes() > 0) slice.transferTo(Channels.newChannel(out));
        slice.release();
        assertTrue(1000 < out.size() && out.size() <= 2000, "sent " + out.size());
        assertTrue(directory.freeBytes() > 0 && directory.totalBytes() >= directory.freeBytes());
        assertTrue(Files.exists(temp.resolve("data").resolve(".lock")));
        directory.close();

        directory = openDirectory();
        assertTrue(directory.hadCleanShutdown());
        log = open(directory, "segment.bytes", "5000", "file.delete.delay.ms", "0");
        assertArrayEquals(all.toByteArray(), LogFixture.readAll(log, 0, Long.MAX_VALUE, 100_000));
        log.truncateTo(151);
        assertEquals(150, log.endOffset());
        directory.delete(LogFixture.TOPIC_ID, LogFixture.TOPIC, 0);
        directory.close();
        assertFalse(Files.exists(temp.resolve("data").resolve("orders-0")), "closing waits for what was deleted");
    }

    /// Kafka takes the entry with the checksum for a partition that it does not have.
    private static Map<TopicPartition, Long> withoutSeal(Map<TopicPartition, Long> offsets) {
        var others = new HashMap<>(offsets);
        assertTrue(others.keySet().removeIf(partition -> partition.topic().startsWith("__seal.")));
        return others;
    }
}
