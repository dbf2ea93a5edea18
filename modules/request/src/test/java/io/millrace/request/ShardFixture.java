package io.millrace.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.config.ConfigValues;
import io.millrace.log.directory.LogDirDependencies;
import io.millrace.log.directory.LogDirLimits;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.quorum.Quorum;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.replica.validation.RecordScannerPool;
import io.millrace.replica.view.PartitionViews;
import io.millrace.request.login.DelegationTokenSecrets;
import io.millrace.wire.Request;
import io.millrace.wire.record.KafkaBatchCompressor;
import io.millrace.wire.record.KafkaBatchDecompressor;
import io.millrace.wire.record.KafkaBatchFilter;
import io.millrace.wire.record.KafkaRecordReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/// Node 7 with several event loops and a real log directory. Loops, file threads and the clock only run when the
/// test says so, and the test changes the cluster metadata.
public class ShardFixture implements AutoCloseable {

    public static final int NODE = 7;

    public static final DelegationTokenSecrets TOKEN_SECRETS = DelegationTokenSecrets.of(new byte[] {1});

    /// The id of `orders`: its partition 0 belongs to loop 0, and the next ones to the next loops.
    public static final Uuid ORDERS = new Uuid(4, 4);

    public final ManualClock clock = new ManualClock();
    public final ManualFileIoExecutor files = new ManualFileIoExecutor();
    public final HangingDisk disk = new HangingDisk();
    public final IdlePeers peers = new IdlePeers();
    public final RecordedMetrics metrics = new RecordedMetrics();
    public final MemoryAccount memory = new MemoryAccount(4 << 20);
    public final LogDirectory logDirectory;
    public final ShardContext shardContext;
    public int maxDecompressedBytes = 1 << 20;
    public final List<ManualLoop> loops;

    /// Its image is not the one of the loops.
    public final Quorum quorum = MemoryLog.quorum();

    public final Shards shards;
    public final Path dir;
    private ClusterImage image = ClusterImage.EMPTY.after(List.of(TestRequests.node()), 1);

    public ShardFixture(Path dir, int loops) throws IOException {
        this.dir = dir;
        var dependencies = new LogDirDependencies(
                disk,
                clock,
                metrics,
                files,
                () -> new Uuid(7, clock.monotonicNs()),
                LogDirLimits.DEFAULT.withReserveBytes(0).withMaxUnwrittenBytes(16 << 20));
        this.logDirectory = LogDirectory.open(dir, new NodeIdentity("the-cluster", NODE), dependencies);
        var reader = new KafkaRecordReader(() -> maxDecompressedBytes, MemoryAccount.UNLIMITED);
        this.shardContext = new ShardContext(
                NODE,
                Uuid.ONE_UUID,
                LogDirectories.of(logDirectory),
                new BatchCodecs(
                        reader,
                        new KafkaBatchCompressor(reader),
                        new KafkaBatchFilter(reader),
                        new RecordScannerPool(KafkaBatchDecompressor::new)),
                clock,
                metrics,
                (at, topic) -> ConfigValues.of(settings(at, topic)),
                _ -> ConfigValues.EMPTY,
                peers);
        this.loops = IntStream.range(0, loops)
                .mapToObj(index -> new ManualLoop(index, clock))
                .toList();
        this.shards = new Shards(
                this.loops.stream().map(loop -> new Shard(loop, shardContext)).toList());
        shards.all().forEach(shard -> shard.setShards(shards));
        shards.setExtensions(List.of(PartitionViews.factory(shardContext, shards)));
    }

    /// A topic's settings; written records count as durable immediately (`page-cache`), unless they say otherwise.
    private static Map<String, String> settings(ClusterImage image, String topic) {
        var settings = new HashMap<>(Map.of("durability", "page-cache"));
        settings.putAll(image.config(ConfigResource.topic(topic)));
        return settings;
    }

    /// Closes the log directory, and checks that all slices were released: otherwise their files would still be
    /// open.
    @Override
    public void close() {
        files.isFull = false;
        logDirectory.close();
        assertEquals(List.of(), openFiles());
    }

    /// The open files of this process in the log directory; empty if the system has no /proc.
    private List<Path> openFiles() {
        var descriptors = Path.of("/proc/self/fd");
        if (!Files.isDirectory(descriptors)) return List.of();
        try (var all = Files.list(descriptors)) {
            return all.flatMap(ShardFixture::target)
                    .filter(target -> target.startsWith(dir.toAbsolutePath()))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<Path> target(Path descriptor) {
        try {
            return Stream.of(Files.readSymbolicLink(descriptor));
        } catch (IOException _) {
            return Stream.of(); // Closed since it was listed.
        }
    }

    /// Flips a bit in the records of the first batch of a topic's partition 0. A second call restores it.
    public void flipBit(String topic) throws IOException {
        var file = dir.resolve(topic + "-0/00000000000000000000.log").toFile();
        try (var log = new RandomAccessFile(file, "rw")) {
            log.seek(RecordBatch.HEADER_BYTES + 5);
            int value = log.read();
            log.seek(RecordBatch.HEADER_BYTES + 5);
            log.write(value ^ 1);
        }
    }

    public Shard shard(int index) {
        return shards.all().get(index);
    }

    public void applyRecords(MetadataRecord... records) {
        image = image.after(List.of(records), image.index() + 1);
        for (var shard : shards.all()) shard.applyImage(image);
    }

    /// Creates a topic with these settings: name, value, name, value. Its partitions are not open yet.
    public void create(String name, Uuid id, int partitions, String... settings) {
        var records = new ArrayList<MetadataRecord>();
        records.add(new TopicCreated(id, name));
        for (int index = 0; index < partitions; index++) {
            records.add(new PartitionCreated(id, index, PartitionState.ofReplicas(List.of(NODE))));
        }
        for (int i = 0; i < settings.length; i += 2) {
            records.add(new ConfigSet(ConfigResource.topic(name), settings[i], settings[i + 1]));
        }
        applyRecords(records.toArray(MetadataRecord[]::new));
    }

    /// Creates topic `orders` and opens its partitions.
    public void createOrders(int partitions, String... settings) {
        create("orders", ORDERS, partitions, settings);
        runAll();
    }

    public Partition orders(int partition) {
        return Objects.requireNonNull(shards.owner(ORDERS, partition).partitionIfOpen(ORDERS, partition));
    }

    /// Appends batches of one record with a value of that many bytes, each in its own loop iteration.
    public void append(int partition, int... valueBytes) {
        for (int bytes : valueBytes) {
            var appended = orders(partition).append(batch(bytes), (short) 1, () -> {});
            runLoops();
            assertInstanceOf(AppendResult.Appended.class, appended.value());
        }
    }

    public ByteBuffer batch(int valueBytes) {
        var key = ByteBuffer.wrap(new byte[] {'k'});
        return new BatchBuilder()
                .add(LogRecord.of(clock.wallMs(), key, ByteBuffer.allocate(valueBytes)))
                .build();
    }

    /// Runs the loops and file threads until there is nothing left to do.
    public void runAll() {
        do {
            runLoops();
        } while (files.runAll() > 0);
    }

    /// Runs the loops, but not the file threads, until there is nothing left to do.
    public void runLoops() {
        boolean any;
        do {
            any = false;
            for (var loop : loops) any |= loop.runTurn();
        } while (any);
    }

    /// Advances the clock, and runs everything that is due.
    public void advanceTime(long ms) {
        clock.advance(ms);
        runAll();
    }

    /// A request of `api` over a connection of the loop with this index.
    public RequestContext requestContext(ApiKeys api, int version, TestConnection caller, TestFrame frame) {
        var request = new Request(api, (short) version, 1, "app", frame.bytes());
        return new RequestContext(
                request,
                caller,
                shards.ofLoop(caller.loop()),
                frame,
                new ApiMetrics(metrics, api),
                new RequestMemory(memory, MemoryAccount.Purpose.REQUEST, caller));
    }
}
