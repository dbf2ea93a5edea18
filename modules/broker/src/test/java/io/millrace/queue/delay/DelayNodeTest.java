package io.millrace.queue.delay;

import static io.millrace.wire.operation.DelayedRecordsOperation.DELAYED_PURGE;
import static io.millrace.wire.operation.DelayedRecordsOperation.DELAYED_QUERY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.broker.BrokerFixture;
import io.millrace.broker.admin.DelayedRecordsHandler;
import io.millrace.broker.produce.ProduceHandler;
import io.millrace.coordinator.delay.DelayLogEntry.SourceBatch;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.model.OffsetRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.delay.DelayedAnswer;
import io.millrace.model.delay.DelayedQuery;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.replica.Shard;
import io.millrace.replica.append.AppendOptions;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.append.AppendResult.Appended;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.append.TransactionVerifier;
import io.millrace.replica.view.PartitionViews;
import io.millrace.request.ColdReads;
import io.millrace.request.ConnectionState;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RecordRangeReader;
import io.millrace.request.RecordRangeReader.Chunk;
import io.millrace.request.TestOperations;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.rpc.BrokerClient;
import io.millrace.tiering.report.SafeDeletions;
import io.millrace.wire.operation.DelayedRecordsOperation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// Delayed records on the partitions of one node, with two event loops that the test runs.
abstract class DelayNodeTest {

    static final Uuid DELAYED = new Uuid(8, 8);
    static final long PRODUCER = 5;

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    DelayRuntime delivery;

    /// The next requests between partitions get no response, although the batch is written.
    int lostResponses;

    @Nullable
    LossyNetwork network;

    /// Requests between partitions are not sent.
    boolean isStalled;

    /// Runs when a partition has a request from another one.
    Runnable whenReceived = () -> {};

    final TransactionVerifier verifier = new TransactionVerifier() {

        @Override
        public Promise<Errors> verify(long producerId, short producerEpoch) {
            return Promise.completed(Errors.NONE);
        }

        @Override
        public boolean hasEpochPerTransaction() {
            return true;
        }
    };

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        fixture.shards.setExtensions(List.of(
                PartitionViews.factory(fixture.shardContext, fixture.shards),
                DelayedAppends.factory(fixture.shardContext, new OfCurrentRuntime())));
        setLevel(ClusterLevel.NEWEST);
        fixture.createOrders(1, "delivery.delay", "on");
        fixture.create("__delayed_records", DELAYED, 2);
        start();
    }

    void setLevel(ClusterLevel level) {
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, level.number()));
    }

    /// Changes a setting of `orders`.
    void configure(String name, String value) {
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), name, value));
    }

    DelayedAnswer ask(String topic, Uuid id, DelayedQuery query) {
        var answer = delivery.queries()
                .answer(
                        fixture.shard(0),
                        new DelayedRecordsOperation.Question(topic, id, DelayedRecordsOperation.ALL_LOGS, query));
        fixture.runAll();
        return answer.value();
    }

    @AfterEach
    void end() {
        fixture.close();
    }

    void start() {
        delivery = new DelayRuntime(
                fixture.shardContext, fixture.shards, fixture.quorum, TestRequests.configs(Map.of()), Uuid::randomUuid);
        fixture.shards.setLocalClient(_ -> new LocalClient());
        fixture.shards.all().forEach(delivery::onMetadataUpdate);
        fixture.runAll();
    }

    /// The node fails; the next one has only what is in the logs.
    void restart() {
        fixture.shards.all().forEach(delivery::close);
        start();
    }

    /// The partitions stay open when the runtime is replaced.
    final class OfCurrentRuntime implements DelayedRecords {

        @Override
        public Promise<Errors> store(
                Shard caller, PartitionId target, SourceBatch source, List<LogRecord> records, Runnable onPacked) {
            return delivery.delayedRecords().store(caller, target, source, records, onPacked);
        }

        @Override
        public Promise<Errors> endTransaction(Shard caller, PartitionId target, TransactionEnd end) {
            return delivery.delayedRecords().endTransaction(caller, target, end);
        }

        @Override
        public boolean isFull(PartitionId log) {
            return delivery.delayedRecords().isFull(log);
        }

        @Override
        public Map<Uuid, Long> waitingBytes(PartitionId log) {
            return delivery.delayedRecords().waitingBytes(log);
        }
    }

    /// Loses some requests and some responses, and delays the others.
    static final class LossyNetwork {

        private final Random random;
        private final List<Runnable> responses = new ArrayList<>();

        LossyNetwork(Random random) {
            this.random = random;
        }

        private Promise<BrokerClient.Outcome> send(Supplier<Promise<BrokerClient.Outcome>> request) {
            Promise<BrokerClient.Outcome> lost = Promise.completed(new BrokerClient.Outcome.NoResponse("lost"));
            var response = random.nextInt(8) == 0 ? lost : request.get();
            var received = random.nextInt(8) == 0 ? lost : response;
            var result = new Promise<BrokerClient.Outcome>();
            responses.add(() -> received.thenAccept(result::complete));
            return result;
        }

        void deliverSomeResponses() {
            var some = responses.stream().filter(_ -> random.nextInt(4) == 0).toList();
            responses.removeAll(some);
            some.forEach(Runnable::run);
        }
    }

    final class LocalClient implements BrokerClient {

        @Override
        public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
            var lossy = network;
            return lossy == null ? send(version, request) : lossy.send(() -> send(version, request));
        }

        private Promise<Outcome> send(short version, ApiMessage request) {
            if (isStalled) return new Promise<>();
            whenReceived.run();
            var context = TestRequests.of(version, fixture.shard(0));
            ConnectionState.of(context.connection()).setNode();
            Promise<? extends ApiMessage> response = request instanceof ProduceRequestData produce
                    ? new ProduceHandler(fixture.shards, TxnCoordinatorClient.NONE).handle(context, produce)
                    : TestOperations.respond(
                            request instanceof DeleteRecordsRequestData ? DELAYED_PURGE : DELAYED_QUERY,
                            new DelayedRecordsHandler(delivery.queries(), new SafeDeletions(fixture.shards, null))
                                    ::answer,
                            context,
                            request);
            if (lostResponses == 0) return response.map(Outcome.Response::new);
            lostResponses--;
            return response.map(_ -> new Outcome.NoResponse("lost"));
        }

        @Override
        public void close() {}
    }

    static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /// A record `key=value` with a header.
    LogRecord record(String text, String header, String value) {
        var parts = text.split("=", -1);
        return new LogRecord(
                -1,
                fixture.clock.wallMs(),
                bytes(parts[0]),
                bytes(parts[1]),
                List.of(new Header(header, bytes(value))));
    }

    LogRecord record(String text) {
        return record(text, "other", "x");
    }

    AppendResult append(ByteBuffer batch, AppendOptions options) {
        var result = fixture.orders(0).append(batch, options, () -> {});
        fixture.runAll();
        return result.value();
    }

    AppendResult append(int sequence, LogRecord... records) {
        var batch = new BatchBuilder().producer(PRODUCER, (short) 0, sequence);
        for (var record : records) batch.add(record);
        return append(batch.build(), new AppendOptions((short) -1, 10_000));
    }

    List<LogRecord> visibleRecords() {
        var partition = fixture.orders(0);
        if (partition.highWatermark() == 0) return List.of();
        var reader = new RecordRangeReader(
                fixture.shardContext.codecs().reader(), new ColdReads(FileTaskRunner.of(fixture.shardContext)));
        var records = new ArrayList<LogRecord>();
        for (long offset = 0; offset < partition.highWatermark(); ) {
            var chunk = reader.read(
                    fixture.shard(0),
                    partition,
                    new OffsetRange(offset, partition.highWatermark()),
                    _ -> true,
                    1 << 20);
            fixture.runAll();
            var read = assertInstanceOf(Chunk.Records.class, chunk.value());
            records.addAll(read.records());
            offset = read.nextOffset();
        }
        return records;
    }

    List<String> visible() {
        return visibleRecords().stream()
                .map(record -> text(record.key()) + "=" + text(record.value()))
                .toList();
    }

    static String text(@Nullable ByteBuffer bytes) {
        return StandardCharsets.UTF_8
                .decode(Objects.requireNonNull(bytes).duplicate())
                .toString();
    }

    static String text(LogRecord record, int header) {
        var found = record.headers().get(header);
        return found.key() + "=" + text(found.value());
    }

    void writeInTransaction(int epoch, String text) {
        var batch = new BatchBuilder()
                .producer(PRODUCER, (short) epoch, 0)
                .transactional()
                .add(record(text, "deliver-after", "5s"))
                .build();
        assertInstanceOf(Appended.class, append(batch, new AppendOptions((short) -1, 10_000, verifier)));
    }

    void endTransaction(int nextEpoch, boolean isCommit) {
        endTransaction(new TransactionEnd(PRODUCER, (short) nextEpoch, 1, isCommit, 2));
    }

    void endTransaction(TransactionEnd end) {
        var ended = fixture.orders(0).endTransaction(end, 10_000);
        fixture.runAll();
        assertEquals(Errors.NONE, ended.value());
    }

    long waitingBytes() {
        long bytes = 0;
        for (var shard : fixture.shards.all())
            for (var partition : shard.partitions())
                bytes += DelayedAppends.waitingBytes(partition).getOrDefault(BrokerFixture.ORDERS, 0L);
        return bytes;
    }
}
