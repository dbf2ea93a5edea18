package io.millrace.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.millrace.config.ConfigValues;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.metrics.Metrics;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.BatchFilter;
import io.millrace.model.record.BatchParser;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.RecordReader;
import io.millrace.replica.context.Peers;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.read.ReadResult;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.wire.record.KafkaBatchDecompressor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Test fixture: node 1 with one event loop and one shard over a log directory on disk. Tests change the metadata
/// image, and step the loop and the file threads.
final class ReplicaFixture implements AutoCloseable {

    static final int NODE = 1;
    static final Uuid ORDERS = new Uuid(3, 4);

    /// The name of the second log directory, in the first one.
    static final String SECOND = "second";

    final ManualLoop loop = new ManualLoop(0);
    final ManualFileIoExecutor files = new ManualFileIoExecutor();
    final FaultyDisk disk = new FaultyDisk();
    final ManualSchemas schemas = new ManualSchemas();
    final Path dir;
    final Shard shard;
    final Shards shards;

    /// How often the bytes of a request were released.
    int released;

    final ShardContext context;
    private final LogDirectories logDirectories;

    /// Written records are durable at once, unless a topic is configured otherwise.
    private final Map<String, String> serverValues = new HashMap<>(Map.of("durability", "page-cache"));

    private final AtomicLong nextId = new AtomicLong(100);
    private ClusterImage image = ClusterImage.EMPTY;

    ReplicaFixture(Path dir) throws IOException {
        this(dir, Peers.none());
    }

    /// In a cluster with other nodes.
    ReplicaFixture(Path dir, Peers peers) throws IOException {
        this(dir, null, ReplicaFixture::readOne, (batch, kept, horizon) -> batch.bytes(), peers);
    }

    /// With a second log directory on a disk of its own.
    ReplicaFixture(Path dir, FaultyDisk secondDisk, Peers peers) throws IOException {
        this(dir, secondDisk, ReplicaFixture::readOne, (batch, kept, horizon) -> batch.bytes(), peers);
    }

    /// With codecs that read and filter records.
    ReplicaFixture(Path dir, RecordReader reader, BatchFilter filter) throws IOException {
        this(dir, null, reader, filter, Peers.none());
    }

    ReplicaFixture(Path dir, @Nullable FaultyDisk secondDisk, RecordReader reader, BatchFilter filter, Peers peers)
            throws IOException {
        this.dir = dir;
        var dirs = secondDisk == null ? List.of(dir) : List.of(dir, dir.resolve(SECOND));
        this.logDirectories = LogDirectories.open(
                dirs,
                new NodeIdentity("cluster", NODE),
                path -> dependencies(secondDisk == null || path.equals(dir) ? disk : secondDisk));
        this.context = new ShardContext(
                NODE,
                Uuid.ZERO_UUID,
                logDirectories,
                new BatchCodecs(
                        reader,
                        (batch, codec, level, _) -> Optional.of(recompressed(codec)),
                        filter,
                        new RecordScannerPool(KafkaBatchDecompressor::new)),
                loop,
                Metrics.NONE,
                this::values,
                _ -> ConfigValues.of(Map.copyOf(serverValues)),
                peers,
                schemas);
        this.shard = new Shard(loop, context);
        this.shards = new Shards(List.of(shard));
        shard.setShards(shards);
    }

    private LogDirDependencies dependencies(FaultyDisk disk) {
        return new LogDirDependencies(
                disk,
                loop,
                Metrics.NONE,
                files,
                () -> new Uuid(7, nextId.incrementAndGet()),
                LogDirLimits.DEFAULT.withReserveBytes(0).withMaxUnwrittenBytes(16 << 20));
    }

    private ConfigValues values(ClusterImage at, String topic) {
        var values = new HashMap<>(serverValues);
        values.putAll(at.config(ConfigResource.topic(topic)));
        return ConfigValues.of(Map.copyOf(values));
    }

    /// Changes a setting of the server.
    void setServerValue(String name, String value) {
        serverValues.put(name, value);
    }

    @Override
    public void close() {
        logDirectories.close();
    }

    void change(MetadataRecord... records) {
        image = image.after(List.of(records), image.index() + 1);
        shard.applyImage(image);
    }

    /// Creates topic `orders` with these settings: name, value, name, value.
    void createOrders(int partitions, String... settings) {
        var records = new ArrayList<MetadataRecord>();
        records.add(new TopicCreated(ORDERS, "orders"));
        for (int index = 0; index < partitions; index++) {
            records.add(new PartitionCreated(ORDERS, index, PartitionState.ofReplicas(List.of(NODE))));
        }
        records.addAll(settings(settings));
        change(records.toArray(MetadataRecord[]::new));
    }

    void configure(String... settings) {
        change(settings(settings).toArray(MetadataRecord[]::new));
    }

    /// Adds a second replica to partition 0 of `orders`, which is not in sync.
    void addReplicaOutOfSync() {
        var state = new PartitionState(List.of(NODE, NODE + 1), List.of(NODE), List.of(), NODE, 0, 1);
        change(new PartitionChanged(ORDERS, 0, state));
    }

    private static List<MetadataRecord> settings(String... settings) {
        var records = new ArrayList<MetadataRecord>();
        for (int i = 0; i < settings.length; i += 2) {
            records.add(new ConfigSet(ConfigResource.topic("orders"), settings[i], settings[i + 1]));
        }
        return records;
    }

    /// Runs file threads and loop until no file work is left.
    void runUntilIdle() {
        do {
            files.runAll();
            loop.endIteration();
        } while (files.isWaiting());
    }

    /// The only partition of `orders`, open.
    Partition orders(String... settings) {
        createOrders(1, settings);
        runUntilIdle();
        var partition = shard.partitionIfOpen(ORDERS, 0);
        assertNotNull(partition);
        return partition;
    }

    /// Releases the bytes of a request, and overwrites them, as the next request would.
    Runnable release(ByteBuffer bytes) {
        int before = released;
        var isReleased = new boolean[1];
        return () -> {
            assertEquals(false, isReleased[0], "request " + before + " was released before");
            isReleased[0] = true;
            released++;
            for (int at = 0; at < bytes.limit(); at++) bytes.put(at, (byte) 0x55);
        };
    }

    /// Three records with a key and the current time.
    ByteBuffer batch() {
        return batch(loop.wallMs(), "k", RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_SEQUENCE);
    }

    ByteBuffer producerBatch(long producerId, int sequence) {
        return batch(loop.wallMs(), "k", producerId, sequence);
    }

    static ByteBuffer batch(long timeMs, @Nullable String key, long producerId, int sequence) {
        var builder = new BatchBuilder();
        for (int i = 0; i < 3; i++)
            builder.add(LogRecord.of(timeMs + i, key == null ? null : utf8(key), utf8("v" + i)));
        if (producerId >= 0) builder.producer(producerId, (short) 0, sequence);
        return builder.build();
    }

    /// Shows the first record of a small batch, which is enough to see whether it has a key.
    private static void readOne(RecordBatch batch, Consumer<LogRecord> visitor) {
        int keyLengthAt = RecordBatch.HEADER_BYTES + 4;
        var bytes = batch.bytes();
        boolean hasKey = bytes.get(bytes.position() + keyLengthAt) != 1;
        visitor.accept(LogRecord.of(0, hasKey ? utf8("k") : null, null));
    }

    private ByteBuffer recompressed(int codec) {
        var bytes = new BatchBuilder()
                .add(LogRecord.of(loop.wallMs(), utf8("packed"), utf8("anew")))
                .build();
        bytes.putShort(21, (short) codec);
        bytes.putInt(17, new RecordBatch(bytes, 0).computeCrc());
        return bytes;
    }

    private static ByteBuffer utf8(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /// Reads, and runs disk look-ups at once.
    static ReadResult.Done readNow(Partition partition, long offset, int maxBytes) {
        while (true) {
            switch (partition.read(offset, maxBytes, -1, true)) {
                case ReadResult.Done done -> {
                    return done;
                }
                case ReadResult.Download _ -> throw new AssertionError("there is no object store");
                case ReadResult.Cold(var lookup) -> {
                    lookup.run();
                    var refused = partition.reader().completeLookup(lookup);
                    if (refused.isPresent()) return refused.get();
                }
            }
        }
    }

    /// Releases the records of a result that is not needed.
    static void release(ReadResult result) {
        switch (result) {
            case ReadResult.Records(var slice, var _, var _, var _, var _, var _, var _)
            when slice != null -> slice.fileSlice().release();
            case ReadResult.Load load -> load.release();
            case ReadResult.Done _ -> {}
        }
    }

    /// The batches that a consumer gets from `offset` on.
    static List<RecordBatch> read(Partition partition, long offset) throws IOException {
        return switch (readNow(partition, offset, 1 << 20)) {
            case ReadResult.Refused refused -> throw new AssertionError("refused: " + refused);
            case ReadResult.Diverged diverged -> throw new AssertionError("diverged: " + diverged);
            case ReadResult.Records records -> {
                var slice = records.slice();
                if (slice == null) yield List.of();
                try {
                    var parsed = BatchParser.parse(slice.fileSlice().readFully());
                    if (parsed instanceof BatchParser.Parsed.Batches(var batches)) yield batches;
                    throw new AssertionError("the log holds something else: " + parsed);
                } finally {
                    slice.fileSlice().release();
                }
            }
        };
    }
}
