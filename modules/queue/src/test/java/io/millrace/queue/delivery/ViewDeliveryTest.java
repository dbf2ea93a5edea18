package io.millrace.queue.delivery;

import static io.millrace.coordinator.delivery.AcknowledgeType.ACCEPT;
import static io.millrace.coordinator.delivery.AcknowledgeType.REJECT;
import static io.millrace.coordinator.delivery.AcknowledgeType.RELEASE;
import static io.millrace.queue.delivery.ShareMember.code;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.disk.FileSlice;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.MetadataRecord.ViewDeleted;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.Promise;
import io.millrace.model.Seeds;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.queue.api.ShareRequests;
import io.millrace.replica.append.AppendResult;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.RecordedMetrics;
import io.millrace.request.SessionLimits;
import io.millrace.request.ShardFixture;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.ZeroCopyRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Members `a` and `b` of a share group that consumes a view of `orders`. Every response is checked for records
/// that the view does not show.
class ViewDeliveryTest {

    private static final Uuid EU = new Uuid(5, 5);
    private static final SharePartition FIRST = new SharePartition("app", EU, 0);

    @TempDir
    Path dir;

    private final InMemoryShareStates states = new InMemoryShareStates();
    private final RecordedMetrics metrics = new RecordedMetrics();
    private final List<Long> deadLetters = new ArrayList<>();

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private ShardFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private ShareMember a;

    @SuppressWarnings("NullAway.Init")
    private ShareMember b;

    @BeforeEach
    void begin() throws IOException {
        fixture = new ShardFixture(dir, 2);
        fixture.createOrders(1, "segment.bytes", "1048576", "max.message.bytes", "2000000");
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("region = 'EU'"))
                .filter();
        setLevel(ClusterLevel.SHARED_VIEWS);
        fixture.applyRecords(new ViewCreated(new TopicView("orders.eu", EU, ShardFixture.ORDERS, filter)));
        set("share.auto.offset.reset", "earliest");
        start();
    }

    /// Begins with the stored state, as another leader would.
    private void start() {
        var context = new DeliveryContext(
                states,
                (_, _, dead, _) -> {
                    for (var range : dead)
                        for (long offset = range.offsets().first();
                                offset < range.offsets().end();
                                offset++) deadLetters.add(offset);
                    return Promise.completed(Errors.NONE);
                },
                new ColdReads(FileTaskRunner.of(fixture.shardContext)),
                fixture.shardContext.codecs().reader(),
                TestRequests.configs(Map.of()),
                fixture.clock);
        var requests = new ShareRequests(
                new ShareDeliveries(
                        fixture.shards,
                        context,
                        new DeliveryMetrics(metrics),
                        new LookaheadMemory(1 << 20, MemoryAccount.UNLIMITED)),
                new SessionLimits(4, 100),
                _ -> new BrokerClients(_ -> BrokerClient.NO_PEERS));
        a = new ShareMember(fixture, requests, "a", 0, EU);
        b = new ShareMember(fixture, requests, "b", 1, EU);
    }

    private void set(String name, String value) {
        fixture.applyRecords(new ConfigSet(ConfigResource.group("app"), name, value));
    }

    private SimpleRecord record(boolean isShown, int valueBytes) {
        var region = (isShown ? "EU" : "US").getBytes(StandardCharsets.UTF_8);
        var key = new byte[] {(byte) (fixture.clock.wallMs() % 7)};
        return new SimpleRecord(
                fixture.clock.wallMs(), key, new byte[valueBytes], new Header[] {new RecordHeader("region", region)});
    }

    /// Appends a batch with one record for each letter: the view shows `x`.
    private void append(String letters) {
        append(
                CompressionType.NONE,
                letters.chars().mapToObj(c -> record(c == 'x', 10)).toArray(SimpleRecord[]::new));
    }

    private void append(CompressionType codec, SimpleRecord... records) {
        var bytes = MemoryRecords.withRecords(Compression.of(codec).build(), records)
                .buffer();
        var direct = ByteBuffer.allocateDirect(bytes.remaining()).put(bytes).flip();
        var appended = fixture.orders(0).append(direct, (short) 1, () -> {});
        fixture.runAll();
        assertInstanceOf(AppendResult.Appended.class, appended.value());
    }

    /// The offsets of the records that a member has got; empty if its request waits.
    private List<Long> offsets(Promise<ShareFetchResponseData> response) throws IOException {
        var offsets = new ArrayList<Long>();
        if (!response.isDone()) return offsets;
        for (var topic : response.value().responses()) {
            for (var partition : topic.partitions()) {
                assertEquals(Errors.NONE.code(), partition.errorCode());
                var shown = shownOffsets(partition);
                for (var acquired : partition.acquiredRecords()) {
                    for (long offset = acquired.firstOffset(); offset <= acquired.lastOffset(); offset++) {
                        assertTrue(shown.contains(offset), "there is no record at offset " + offset);
                        offsets.add(offset);
                    }
                }
            }
        }
        return offsets;
    }

    private static Set<Long> shownOffsets(PartitionData partition) throws IOException {
        var records = partition.records() instanceof MemoryRecords inMemory
                ? inMemory
                : read((FileSlice) ((ZeroCopyRecords) partition.records()).source());
        var offsets = new TreeSet<Long>();
        int bytes = 0;
        for (var batch : records.batches()) {
            batch.ensureValid();
            bytes += batch.sizeInBytes();
            for (var record : batch) {
                assertEquals("EU", new String(record.headers()[0].value(), StandardCharsets.UTF_8));
                offsets.add(record.offset());
            }
        }
        assertEquals(records.sizeInBytes(), bytes, "there is a part of another batch");
        return offsets;
    }

    private static MemoryRecords read(FileSlice slice) throws IOException {
        try {
            return MemoryRecords.readableRecords(slice.readFully());
        } finally {
            slice.release();
        }
    }

    private List<Long> fetch(ShareMember member) throws IOException {
        return offsets(member.send(member.request(0)));
    }

    @Test
    void onlyRecordsOfTheViewAreAcquired() throws IOException {
        append("x.xx.");
        append("..");
        assertEquals(List.of(0L, 2L, 3L), fetch(a));
        assertEquals(Errors.INVALID_RECORD_STATE.code(), code(a.acknowledge(0, 3, ACCEPT)), "1 is not its own");
        assertEquals(Errors.NONE.code(), code(a.acknowledge(0, 0, ACCEPT)));
        assertEquals(Errors.NONE.code(), code(a.acknowledge(2, 3, ACCEPT)));
        assertEquals(7, states.stateOf(FIRST).startOffset());
        assertEquals(3, metrics.value("millrace_share_delivered_records_total", "group", "app", "topic", "orders.eu"));
    }

    @Test
    void aReleasedRecordIsDeliveredAgainWithoutItsNeighbours() throws IOException {
        append("x.x.x");
        assertEquals(List.of(0L, 2L, 4L), fetch(a));
        assertEquals(Errors.NONE.code(), code(a.acknowledge(2, 2, RELEASE)));
        assertEquals(List.of(2L), fetch(b));
    }

    @Test
    void onlyRecordsOfTheViewBecomeDeadLetters() throws IOException {
        set("share.delivery.count.limit", "2");
        append("x.x.x.x");
        fetch(a);
        assertEquals(Errors.NONE.code(), code(a.acknowledge(2, 2, REJECT)));
        a.disconnect();
        assertEquals(List.of(0L, 4L, 6L), fetch(b));
        b.disconnect();
        assertEquals(List.of(2L, 0L, 4L, 6L), deadLetters);
    }

    /// Neither the request nor the stored state has anything to do for them.
    @Test
    void otherRecordsDoNotEndTheWait() throws IOException {
        append("x");
        fetch(a);
        var waiting = a.send(a.request(0));
        int writes = states.changes.size();
        append("..");
        append(".");
        assertFalse(waiting.isDone());
        assertEquals(writes, states.changes.size());
        append(".x");
        assertEquals(List.of(5L), offsets(waiting));
    }

    /// The view is gone, its source is not.
    @Test
    void aDeletedViewIsUnknown() throws IOException {
        append("xx");
        fetch(a);
        fixture.applyRecords(new ViewDeleted(EU));
        assertEquals(Errors.UNKNOWN_TOPIC_ID.code(), code(a.acknowledge(0, 0, ACCEPT)));
        var refused = a.send(a.request());
        fixture.advanceTime(500);
        var partition =
                refused.value().responses().iterator().next().partitions().getFirst();
        assertEquals(Errors.UNKNOWN_TOPIC_ID.code(), partition.errorCode());
    }

    /// Otherwise many members that wait, or whose connections are slow, could take all memory.
    @Test
    void recordsAreAcquiredOnlyIfThereIsMemoryForThem() throws IOException {
        append("x.");
        var other = fixture.requestContext(
                ApiKeys.FETCH, 18, new TestConnection(fixture.loops.getFirst()), new TestFrame(ByteBuffer.allocate(0)));
        assertTrue(other.reserveMemory(fixture.memory.availableBytes() - (100 << 10)));
        var refused = a.send(a.request(0));
        fixture.advanceTime(500);
        assertEquals(0, refused.value().responses().size());
        var delayed = b.send(b.request(0));
        assertFalse(delayed.isDone());
        other.memory().release();
        fixture.advanceTime(20);
        assertEquals(List.of(0L), offsets(delayed));
        var waiting = b.send(b.request());
        assertFalse(waiting.isDone());
        assertTrue(other.reserveMemory(2_000 << 10), "a request that waits needs little");
        other.memory().release();
        fixture.advanceTime(500);
        assertTrue(waiting.isDone());
    }

    /// A batch is returned even if it is larger than a response should be. Then others wait.
    @Test
    void aLargeBatchCountsEvenAboveTheLimit() {
        var connection = new TestConnection(fixture.loops.getFirst());
        var large = fixture.requestContext(ApiKeys.FETCH, 18, connection, new TestFrame(ByteBuffer.allocate(0)));
        var other = fixture.requestContext(ApiKeys.FETCH, 18, connection, new TestFrame(ByteBuffer.allocate(0)));
        large.memory().add(4 << 20);
        assertFalse(other.reserveMemory(100 << 10));
        assertTrue(other.reserveMemory(1), "small requests have a reserve");
        large.memory().release();
        assertTrue(other.reserveMemory(100 << 10));
        other.memory().release();
    }

    /// Batches of all codecs and sizes, of which the view shows nothing, some records or all. Members release some
    /// of what they get, and sometimes the leader changes.
    @ParameterizedTest
    @CsvSource({"share.order, none", "share.order, key", "share.priority, true"})
    void everyRecordOfTheViewIsDelivered(String name, String value) throws IOException {
        set(name, value);
        set("share.delivery.count.limit", "10");
        long seed = Seeds.any();
        var random = new Random(seed);
        var expected = new TreeSet<Long>();
        var accepted = new TreeSet<Long>();
        for (int round = 0; round < 400 || accepted.size() < expected.size(); round++) {
            assertTrue(round < 5_000, () -> "%s of %s, seed %d".formatted(accepted, expected, seed));
            if (round < 400) append(random, expected);
            if (random.nextInt(50) == 0) fixture.advanceTime(31_000); // locks expire, and the data may be on the disk
            if (random.nextInt(50) == 0) start();
            fixture.clock.advance(random.nextInt(3));
            var member = random.nextBoolean() ? a : b;
            var request = member.request(0).setMaxWaitMs(0).setMaxRecords(1 + random.nextInt(100));
            if (random.nextBoolean()) request.setShareAcquireMode((byte) 1);
            for (long offset : offsets(member.send(request))) {
                assertTrue(expected.contains(offset), "seed " + seed);
                var type = round < 400 && random.nextInt(10) == 0 ? RELEASE : ACCEPT;
                assertEquals(Errors.NONE.code(), code(member.acknowledge(offset, offset, type)), "seed " + seed);
                if (type == ACCEPT) assertTrue(accepted.add(offset), "delivered twice, seed " + seed);
            }
        }
        assertEquals(expected, accepted, "seed " + seed);
        assertEquals(List.of(), deadLetters, "seed " + seed);
    }

    private void append(Random random, Set<Long> expected) {
        int share = List.of(0, 0, 10, 50, 100, 100).get(random.nextInt(6));
        int maxBytes = random.nextInt(20) == 0 ? 900_000 : 3_000;
        var records = new SimpleRecord[1 + random.nextInt(random.nextBoolean() ? 2 : 50)];
        long first = fixture.orders(0).logEndOffset();
        for (int i = 0; i < records.length; i++) {
            boolean isShown = random.nextInt(100) < share;
            records[i] = record(isShown, random.nextInt(maxBytes) / records.length);
            if (isShown) expected.add(first + i);
        }
        append(List.of(CompressionType.values()).get(random.nextInt(5)), records);
    }

    /// Not even for a client that fetches what it was not assigned.
    @Test
    void thereIsNoViewBeforeTheClusterIsUpgraded() {
        setLevel(ClusterLevel.CONFIRMED_PARTITIONS);
        var topics = a.send(a.request(0).setMaxWaitMs(0)).value().responses();
        assertEquals(
                Errors.UNKNOWN_TOPIC_ID.code(),
                topics.iterator().next().partitions().getFirst().errorCode());
    }

    private void setLevel(ClusterLevel level) {
        fixture.applyRecords(new FeatureLevelSet(ClusterLevel.FEATURE, level.number()));
    }
}
