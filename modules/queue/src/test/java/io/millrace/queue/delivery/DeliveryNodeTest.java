package io.millrace.queue.delivery;

import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.model.DeliveryCounts;
import io.millrace.model.Promise;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.RecordBatch;
import io.millrace.queue.api.DeliveryCountsHandler;
import io.millrace.queue.api.ShareRequests;
import io.millrace.queue.sharestate.DeadLetters.DeadRecords;
import io.millrace.replica.append.AppendResult;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RecordedMetrics;
import io.millrace.request.SessionLimits;
import io.millrace.request.ShardFixture;
import io.millrace.request.TestOperations;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.operation.DeliveryCountsOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Members `a` and `b` of a share group that begins with the first record, on a node with two event loops.
/// Partition 0 belongs to the first loop, and so does the connection of `a`.
abstract class DeliveryNodeTest {
    static final SharePartition FIRST = new SharePartition("app", ShardFixture.ORDERS, 0);

    @TempDir
    Path dir;

    final InMemoryShareStates states = new InMemoryShareStates();
    final List<DeadRecords> deadLetters = new ArrayList<>();
    final RecordedMetrics metrics = new RecordedMetrics();

    /// Runs once, before the next record is read from the disk.
    Runnable beforeRead = () -> {};

    /// How many reads were handed to the file threads, or refused by them.
    int readCount;

    /// The dead-letter topic fails once at this offset; never if it is negative.
    long failureAt = -1;

    /// The result of further writes to the dead-letter topic.
    Errors deadLetterError = Errors.NONE;

    /// Stands for the other nodes.
    BrokerClient peer = BrokerClient.NO_PEERS;

    LookaheadMemory memory = new LookaheadMemory(64 << 20, MemoryAccount.UNLIMITED);

    @SuppressWarnings("NullAway.Init")
    ShardFixture fixture;

    @SuppressWarnings("NullAway.Init")
    ShareRequests requests;

    @SuppressWarnings("NullAway.Init")
    ShareMember a;

    @SuppressWarnings("NullAway.Init")
    ShareMember b;

    @BeforeEach
    void begin() throws IOException {
        fixture = new ShardFixture(dir, 2);
        fixture.createOrders(4);
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.NEWEST.number()));
        set("share.auto.offset.reset", "earliest");
        start();
    }

    void set(String name, String value) {
        fixture.applyRecords(new ConfigSet(ConfigResource.group("app"), name, value));
    }

    void setOfTopic(String name, String value) {
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), name, value));
    }

    /// Lets so many seconds pass, one after the other.
    void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) fixture.advanceTime(1_000);
    }

    /// The counts of partition 0, as an administrator gets them.
    DeliveryCounts counts() {
        var response = TestOperations.respond(
                DELIVERY_COUNTS,
                new DeliveryCountsHandler(requests, states)::answer,
                TestRequests.of(1, fixture.shard(0)),
                DELIVERY_COUNTS.requestFor("app", "orders", List.of(0)));
        fixture.runAll();
        var partition = response.value()
                .groups()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst();
        return DeliveryCountsOperation.read(partition).orElseThrow();
    }

    /// Appends a batch as a node does, without checks.
    void appendUnchecked(ByteBuffer batch) {
        assertTrue(fixture.orders(0).append(new RecordBatch(batch, 0)).isPresent());
        fixture.runAll();
    }

    /// Begins with the stored state, as another leader would.
    void start() {
        var context = new DeliveryContext(
                states,
                (_, _, dead, onProgress) -> {
                    deadLetters.addAll(dead);
                    if (failureAt < 0) return Promise.completed(deadLetterError);
                    onProgress.accept(failureAt);
                    failureAt = -1;
                    return Promise.completed(Errors.REQUEST_TIMED_OUT);
                },
                new ColdReads(new FileTaskRunner(this::read)),
                fixture.shardContext.codecs().reader(),
                TestRequests.configs(Map.of()),
                fixture.clock);
        requests = new ShareRequests(
                new ShareDeliveries(fixture.shards, context, new DeliveryMetrics(metrics), memory),
                new SessionLimits(4, 100),
                _ -> new BrokerClients(_ -> peer));
        a = new ShareMember(fixture, requests, "a", 0);
        b = new ShareMember(fixture, requests, "b", 1);
    }

    void read(Runnable work) {
        readCount++;
        fixture.shardContext.logDirectories().runOnFileThread(() -> {
            var first = beforeRead;
            beforeRead = () -> {};
            first.run();
            work.run();
        });
    }

    @AfterEach
    void end() {
        fixture.close();
    }

    /// Appends batches of one record to partition 0.
    void append(int count) {
        for (int i = 0; i < count; i++) fixture.append(0, 10);
    }

    /// Appends a batch with one record for each letter of `keys` to partition 0.
    void append(String keys, String header, String value) {
        var batch = new BatchBuilder();
        for (int i = 0; i < keys.length(); i++) {
            var headers = List.of(new LogRecord.Header(header, bytes(value)));
            var body = ByteBuffer.allocate(10);
            batch.add(new LogRecord(-1, fixture.clock.wallMs(), bytes(keys.substring(i, i + 1)), body, headers));
        }
        var appended = fixture.orders(0).append(batch.build(), (short) 1, () -> {});
        fixture.runLoops();
        assertInstanceOf(AppendResult.Appended.class, appended.value());
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}
