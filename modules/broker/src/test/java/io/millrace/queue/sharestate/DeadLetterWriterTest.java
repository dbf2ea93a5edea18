package io.millrace.queue.sharestate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.BrokerFixture;
import io.millrace.broker.produce.ProduceHandler;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.DeadLetterSource;
import io.millrace.metadata.image.DeadLetterSources;
import io.millrace.metadata.image.MetadataRecord.AclAdded;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.DeadLetterSourcesSet;
import io.millrace.metadata.image.MetadataRecord.DiskQuotaExceeded;
import io.millrace.metadata.image.MetadataRecord.FeatureLevelSet;
import io.millrace.metadata.image.MetadataRecord.TopicFollowed;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.BatchBuilder;
import io.millrace.model.record.LogRecord;
import io.millrace.model.record.LogRecord.Header;
import io.millrace.model.record.RecordReader;
import io.millrace.queue.sharestate.DeadLetters.DeadRecords;
import io.millrace.replica.append.AppendResult;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.validation.BatchCodecs;
import io.millrace.request.ColdReads;
import io.millrace.request.ConnectionState;
import io.millrace.request.FileTaskRunner;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RecordRangeReader;
import io.millrace.request.RecordRangeReader.Chunk;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.rpc.BrokerClient;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Dead letters on real partitions, with two event loops that the test runs.
class DeadLetterWriterTest {

    private static final Uuid DEAD = new Uuid(6, 6);
    private static final SharePartition SECOND = new SharePartition("billing", BrokerFixture.ORDERS, 1);

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private BrokerFixture fixture;

    /// How many batches were sent to the leader.
    private int sentBatches;

    /// The batch with this number gets no response, although the leader writes it.
    private int lostResponse = -1;

    /// The leader of this topic does not respond.
    private @Nullable Uuid silentTopic;

    /// How many batches were parsed.
    private int parsedBatches;

    /// The metadata of the leader of the dead-letter topic; null if it is that of the writer.
    private @Nullable ClusterImage imageOfLeader;

    /// What the writer has reported.
    private final List<Long> progress = new ArrayList<>();

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        fixture.createOrders(2);
        for (int i = 0; i < 3; i++) append("value " + i);
    }

    private void append(String value) {
        var headers = List.of(new Header("trace", bytes("t1")), new Header("empty", null));
        var record = new LogRecord(-1, 5, bytes("key"), bytes(value), headers);
        var _ = fixture.orders(1).append(new BatchBuilder().add(record).build(), (short) 1, () -> {});
        fixture.runAll();
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private void createDeadLetterTopic(String... settings) {
        var all = new ArrayList<>(List.of("errors.deadletterqueue.group.enable", "true"));
        all.addAll(List.of(settings));
        fixture.create("dlq.billing", DEAD, 1, all.toArray(String[]::new));
        fixture.runAll();
    }

    private DeadLetterTopics topics(Map<String, String> server) {
        return new DeadLetterTopics(
                fixture.quorum,
                new MetadataBarrier(fixture.quorum, fixture.shards),
                TestRequests.configs(server),
                Uuid::randomUuid);
    }

    private DeadLetters writer(Map<String, String> server) {
        return new DeadLetterWriter(
                countingContext(), fixture.shards, topics(server), _ -> new BrokerClients(_ -> new LocalClient()));
    }

    private ShardContext countingContext() {
        var context = fixture.shardContext;
        var codecs = context.codecs();
        RecordReader reader = (batch, visitor) -> {
            parsedBatches++;
            codecs.reader().read(batch, visitor);
        };
        return new ShardContext(
                context.nodeId(),
                context.incarnation(),
                context.logDirectories(),
                new BatchCodecs(reader, codecs.compressor(), codecs.filter(), codecs.scanners()),
                context.clock(),
                context.metrics(),
                context.topicValues(),
                context.serverValues(),
                context.peers());
    }

    /// A client of this node that calls the handler directly.
    private final class LocalClient implements BrokerClient {

        @Override
        public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
            var produce = (ProduceRequestData) request;
            if (produce.topicData().iterator().next().topicId().equals(silentTopic)) return new Promise<>();
            boolean isLost = sentBatches++ == lostResponse;
            var handler = new ProduceHandler(fixture.shards, TxnCoordinatorClient.NONE);
            var context = TestRequests.of(
                    version, imageOfLeader == null ? fixture.shard(1) : TestRequests.shard(imageOfLeader));
            ConnectionState.of(context.connection()).setNode();
            return handler.handle(context, produce)
                    .map(response -> isLost ? new Outcome.NoResponse("lost") : new Outcome.Response(response));
        }

        @Override
        public void close() {}
    }

    private Promise<Errors> start(DeadLetters writer, long first, long end) {
        return start(writer, new DeadRecords(new OffsetRange(first, end), 5, "rejected by a member"));
    }

    private Promise<Errors> start(DeadLetters writer, DeadRecords... records) {
        return writer.write(fixture.shards.owner(BrokerFixture.ORDERS, 1), SECOND, List.of(records), progress::add);
    }

    private Errors write(Map<String, String> server, long first, long end) {
        return finish(start(writer(server), first, end));
    }

    private Errors finish(Promise<Errors> result) {
        for (int i = 0; i < 300 && !result.isDone(); i++) fixture.advanceTime(100);
        return result.value();
    }

    /// The records of the dead-letter topic, as text.
    private List<String> deadLetters() {
        var owner = fixture.shards.owner(DEAD, 0);
        var partition = Objects.requireNonNull(owner.partitionIfOpen(DEAD, 0));
        var records = new ArrayList<LogRecord>();
        for (long offset = 0; offset < partition.logEndOffset(); ) {
            var chunk = reader().read(
                            owner, partition, new OffsetRange(offset, partition.logEndOffset()), _ -> true, 1 << 20);
            fixture.runAll();
            var read = assertInstanceOf(Chunk.Records.class, chunk.value());
            records.addAll(read.records());
            offset = read.nextOffset();
        }
        return records.stream()
                .map(record -> text(record.key()) + "=" + text(record.value()) + " " + headers(record))
                .toList();
    }

    private RecordRangeReader reader() {
        return new RecordRangeReader(
                fixture.shardContext.codecs().reader(), new ColdReads(FileTaskRunner.of(fixture.shardContext)));
    }

    private static String headers(LogRecord record) {
        var text = new StringBuilder();
        for (var header : record.headers())
            text.append(header.key().replace("__dlq.errors.", ""))
                    .append('=')
                    .append(text(header.value()))
                    .append(' ');
        return text.toString().strip();
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? "null"
                : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    private static String origin(int offset) {
        return origin(offset, 5);
    }

    private static String origin(int offset, long timestampMs) {
        return ("topic=orders topic.id=%s partition=1 offset=%d timestamp=%d group=billing delivery.count=5"
                        + " message=rejected by a member")
                .formatted(BrokerFixture.ORDERS, offset, timestampMs);
    }

    @Test
    void recordsAreCopiedWithHeadersThatTellWhereTheyAreFrom() {
        createDeadLetterTopic();
        assertEquals(Errors.NONE, write(Map.of(), 1, 3));
        assertEquals(
                List.of("key=value 1 trace=t1 empty=null " + origin(1), "key=value 2 trace=t1 empty=null " + origin(2)),
                deadLetters());
    }

    @Test
    void aboveTheQuotaOfTheSourceOnlyNodesWriteDeadLetters() {
        createDeadLetterTopic();
        var source =
                new DeadLetterSource(DeadLetterSource.Kind.CONSUMED, "billing", "orders", BrokerFixture.ORDERS, "");
        fixture.applyRecords(
                new DeadLetterSourcesSet(DEAD, new DeadLetterSources(false, List.of(source), List.of())),
                new DiskQuotaExceeded("ord", true));
        assertEquals(Errors.NONE, write(Map.of(), 0, 1));
        var partition = Objects.requireNonNull(fixture.shards.owner(DEAD, 0).partitionIfOpen(DEAD, 0));
        var batch = new BatchBuilder().add(new LogRecord(-1, 5, null, bytes("of a client"), List.of()));
        var result = partition.append(batch.build(), (short) 1, () -> {});
        fixture.advanceTime(100);
        assertEquals(
                Errors.POLICY_VIOLATION,
                assertInstanceOf(AppendResult.Refused.class, result.value()).code());
    }

    @Test
    void severalRangesAreWrittenTogether() {
        createDeadLetterTopic();
        for (int i = 3; i < 2_010; i++) append("value " + i);
        var result = start(
                writer(Map.of()),
                new DeadRecords(new OffsetRange(0, 1), 1, "rejected"),
                new DeadRecords(new OffsetRange(2, 4), 5, "too often"),
                new DeadRecords(new OffsetRange(2_005, 2_006), 1, "rejected"));
        fixture.advanceTime(100);
        assertEquals(Errors.NONE, result.value());
        var letters = deadLetters();
        assertEquals(
                List.of("value 0", "value 2", "value 3", "value 2005"),
                letters.stream()
                        .map(each -> each.replaceAll("key=| trace.*", ""))
                        .toList());
        assertTrue(letters.get(1).endsWith("delivery.count=5 message=too often"), letters.get(1));
        assertTrue(letters.getLast().endsWith("delivery.count=1 message=rejected"), letters.getLast());
    }

    /// Whether the leader has written the second batch is not known, so it is written again, but not the first.
    @Test
    void whatWasConfirmedIsNotWrittenAgain() {
        createDeadLetterTopic("max.message.bytes", "10000");
        for (int i = 3; i < 10; i++) append("x".repeat(2_500) + i);
        lostResponse = 1;
        assertEquals(Errors.REQUEST_TIMED_OUT, write(Map.of(), 0, 10));
        assertEquals(List.of(6L), progress);
        assertEquals(Errors.NONE, write(Map.of(), 6, 10));
        assertEquals(10 + 3, deadLetters().size());
        assertEquals(10, new HashSet<>(deadLetters()).size());
    }

    @Test
    void aLargeRangeIsCopiedInSeveralBatches() {
        createDeadLetterTopic("max.message.bytes", "10000");
        append(8, 2_500);
        append("y".repeat(9_900));
        assertEquals(Errors.NONE, write(Map.of(), 0, 12));
        assertEquals(5, parsedBatches, "each once");
        var letters = deadLetters();
        assertEquals(12, letters.size());
        for (int i = 3; i < 11; i++) assertTrue(letters.get(i).startsWith("key=" + "x".repeat(2_500) + " "));
        assertEquals("key=" + "y".repeat(9_900) + " trace=t1 empty=null " + origin(11), letters.getLast());
    }

    /// The limit of the source was raised, or another source has a higher one.
    @Test
    void aRecordAboveTheLimitOfTheDeadLetterTopicIsKeptWhole() {
        createDeadLetterTopic("max.message.bytes", "1000");
        var value = new BigInteger(50_000, new Random(1)).toString(36);
        append(value);
        assertEquals(Errors.NONE, write(Map.of(), 3, 4));
        assertEquals(List.of("key=" + value + " trace=t1 empty=null " + origin(3)), deadLetters());
    }

    @Test
    void aTopicThatDeletesWhatIsConsumedGetsNoReferences() {
        createDeadLetterTopic();
        setForGroup("errors.deadletterqueue.copy.record.enable", "false");
        fixture.applyRecords(new ConfigSet(ConfigResource.topic("orders"), "retention.consumers", "billing"));
        append(3, 600_000);
        assertEquals(Errors.NONE, write(Map.of(), 0, 1));
        assertEquals(Errors.POLICY_VIOLATION, write(Map.of(), 4, 5), "it cannot be read");
        assertEquals(List.of("key=value 0 trace=t1 empty=null " + origin(0)), deadLetters());
    }

    /// Appends one batch.
    private void append(int records, int valueBytes) {
        var batch = new BatchBuilder();
        for (int i = 0; i < records; i++) batch.add(LogRecord.of(5, bytes("key"), bytes("x".repeat(valueBytes))));
        var _ = fixture.orders(1).append(batch.build(), (short) 1, () -> {});
        fixture.runAll();
    }

    /// The headers of a thousand dead letters need 200 KB.
    @Test
    void aBatchHasRoomForTheHeaders() {
        createDeadLetterTopic("max.message.bytes", "1048588");
        append(1_000, 1_000);
        append(1_000, 1_000);
        assertEquals(Errors.NONE, write(Map.of(), 0, 2_003));
        assertEquals(2_003, deadLetters().size());
    }

    /// Otherwise the group would get stuck there. The batch is larger than the reader allows.
    @Test
    void recordsThatCannotBeReadAreNamed() {
        createDeadLetterTopic();
        append(3, 600_000);
        append("last");
        assertEquals(Errors.NONE, write(Map.of(), 3, 7));
        var letters = deadLetters();
        assertTrue(letters.getFirst().startsWith("key=xxx"));
        assertEquals(
                List.of(
                        "null=null " + origin(4, -1) + "; the record cannot be read",
                        "null=null " + origin(5, -1) + "; the record cannot be read",
                        "key=last trace=t1 empty=null " + origin(6)),
                letters.subList(1, letters.size()));
    }

    @Test
    void aFileThreadParsesTheRecordsUnlessTheyAreFew() {
        var owner = fixture.shards.owner(BrokerFixture.ORDERS, 1);
        var few = reader().read(owner, fixture.orders(1), new OffsetRange(0, 3), _ -> true, 1 << 20);
        assertEquals(3, assertInstanceOf(Chunk.Records.class, few.value()).nextOffset());
        append(100, 1_000);
        var many = reader().read(owner, fixture.orders(1), new OffsetRange(0, 103), _ -> true, 1 << 20);
        fixture.runLoops();
        assertFalse(many.isDone());
        fixture.runAll();
        assertEquals(103, assertInstanceOf(Chunk.Records.class, many.value()).nextOffset());
    }

    @Test
    void aSilentTopicDoesNotDelayOtherGroups() {
        createDeadLetterTopic();
        fixture.create("dlq.shipping", new Uuid(6, 7), 1, "errors.deadletterqueue.group.enable", "true");
        silentTopic = DEAD;
        var writer = writer(Map.of());
        for (int i = 0; i < 20; i++) assertFalse(start(writer, 0, 1).isDone());
        fixture.runAll();
        var shipping = new SharePartition("shipping", BrokerFixture.ORDERS, 1);
        var dead = new DeadRecords(new OffsetRange(0, 1), 5, "rejected by a member");
        var owner = fixture.shards.owner(BrokerFixture.ORDERS, 1);
        assertEquals(Errors.NONE, finish(writer.write(owner, shipping, List.of(dead), _ -> {})));
    }

    @Test
    void aGroupCanDoWithoutCopies() {
        createDeadLetterTopic();
        setForGroup("errors.deadletterqueue.copy.record.enable", "false");
        assertEquals(Errors.NONE, write(Map.of(), 0, 1));
        assertEquals(List.of("null=null " + origin(0)), deadLetters());
    }

    private void setForGroup(String name, String value) {
        fixture.applyRecords(new ConfigSet(ConfigResource.group("billing"), name, value));
    }

    @Test
    void anEmptyNameTurnsDeadLettersOff() {
        createDeadLetterTopic();
        setForGroup("errors.deadletterqueue.topic.name", "");
        assertEquals(Errors.NONE, write(Map.of(), 0, 1));
        assertEquals(List.of(), deadLetters());
    }

    /// In the same topic, the group would get it again and again.
    @Test
    void aRecordOfTheDeadLetterTopicItselfGoesToAnotherOne() {
        setForGroup("errors.deadletterqueue.topic.name", "orders");
        var server = Map.of(
                "errors.deadletterqueue.topic.name.prefix", "or",
                "errors.deadletterqueue.auto.create.topics.enable", "false");
        assertEquals(Errors.POLICY_VIOLATION, write(server, 0, 1), "it waits for the topic");
        fixture.create("ororders", DEAD, 1, "errors.deadletterqueue.group.enable", "true");
        fixture.runAll();
        assertEquals(Errors.NONE, write(server, 0, 1));
        assertEquals(List.of("key=value 0 trace=t1 empty=null " + origin(0)), deadLetters());
    }

    /// Otherwise a group could write to any topic.
    @Test
    void otherTopicsAreNotWrittenTo() {
        fixture.create("dlq.billing", DEAD, 1);
        fixture.runAll();
        assertEquals(
                Errors.POLICY_VIOLATION,
                write(
                        Map.of("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"),
                        0,
                        1));
        fixture.applyRecords(
                new ConfigSet(ConfigResource.topic("dlq.billing"), "errors.deadletterqueue.group.enable", "false"));
        assertEquals(Errors.POLICY_VIOLATION, write(Map.of(), 0, 1));
        fixture.create("dlq.shipping", new Uuid(6, 7), 1);
        setForGroup("errors.deadletterqueue.topic.name", "dlq.shipping");
        assertEquals(Errors.POLICY_VIOLATION, write(Map.of(), 0, 1));
        setForGroup("errors.deadletterqueue.topic.name", "payments");
        assertEquals(Errors.POLICY_VIOLATION, write(Map.of(), 0, 1));
        assertEquals(List.of(), deadLetters());
    }

    @Test
    void withoutAutomaticCreationOnlyChosenTopicsAreMissed() {
        var server = Map.of("errors.deadletterqueue.auto.create.topics.enable", "false");
        assertEquals(Errors.NONE, write(server, 0, 1));
        setForGroup("errors.deadletterqueue.topic.name", "dlq.chosen");
        assertEquals(Errors.POLICY_VIOLATION, write(server, 0, 1));
    }

    private static Acl mayRead(String user, ResourcePattern resources) {
        return new Acl(resources, "User:" + user, Acl.ANY_HOST, Operation.READ, Permission.ALLOW);
    }

    /// It would let clients read the dead letter by their rights for the earlier sources.
    @Test
    void aLeaderThatDoesNotKnowTheSourceYetRefusesTheDeadLetter() {
        createDeadLetterTopic();
        imageOfLeader = fixture.shard(0).image();
        var source =
                new DeadLetterSource(DeadLetterSource.Kind.CONSUMED, "billing", "orders", BrokerFixture.ORDERS, "");
        fixture.applyRecords(
                new FeatureLevelSet(ClusterLevel.FEATURE, ClusterLevel.PROVENANCE.number()),
                new DeadLetterSourcesSet(DEAD, new DeadLetterSources(false, List.of(source), List.of())));
        assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, write(Map.of(), 0, 1));
        assertEquals(List.of(), deadLetters());
        imageOfLeader = null;
        assertEquals(Errors.NONE, write(Map.of(), 0, 1));
    }

    /// Before the upgrade is complete. The topic gets records of all topics of the group.
    @Test
    void onlyUsersOfTheGroupGetTheRightsOfTheSource() {
        var orders = ResourcePattern.startingWith(ResourceType.TOPIC, "ord");
        var billing = ResourcePattern.of(ResourceType.GROUP, "billing");
        fixture.applyRecords(
                new AclAdded(new Uuid(1, 1), mayRead("anna", orders)),
                new AclAdded(new Uuid(1, 2), mayRead("anna", billing)),
                new AclAdded(new Uuid(1, 3), mayRead("bela", orders)));
        var result = start(writer(Map.of("num.partitions", "4")), 0, 1);
        fixture.runAll();
        assertFalse(result.isDone(), "the loops do not know the topic yet");
        var topic = fixture.quorum.image().topic("dlq.billing").orElseThrow();
        assertEquals(4, topic.partitions().size());
        assertEquals(
                Map.of("errors.deadletterqueue.group.enable", "true", "max.message.bytes", "8454144"),
                fixture.quorum.image().config(ConfigResource.topic("dlq.billing")));
        assertEquals(
                List.of("User:anna may read topic dlq.billing", "User:bela may describe topic dlq.billing"),
                fixture.quorum.image().accessControl().acls().byId().values().stream()
                        .map(Acl::toString)
                        .sorted()
                        .toList());
        fixture.create("dlq.billing", topic.id(), 4, "errors.deadletterqueue.group.enable", "true");
        while (fixture.shard(0).image().index() < fixture.quorum.image().index()) fixture.applyRecords();
        fixture.advanceTime(100);
        assertEquals(Errors.NONE, result.value());
        var owner = fixture.shards.owner(topic.id(), 1);
        assertEquals(
                1,
                Objects.requireNonNull(owner.partitionIfOpen(topic.id(), 1)).logEndOffset(),
                "partition 1 has the dead letters of partition 1");
    }

    /// They may contain its records, and those of the source only if the group consumes that, too.
    @Test
    void deadLettersOfAViewAreForItsUsers() {
        var filter = assertInstanceOf(HeaderFilter.Result.Valid.class, HeaderFilter.parse("EXISTS trace"))
                .filter();
        var view = new TopicView("traced", new Uuid(1, 2), BrokerFixture.ORDERS, filter);
        var billing = ResourcePattern.of(ResourceType.GROUP, "billing");
        fixture.applyRecords(
                new ViewCreated(view),
                new AclAdded(new Uuid(1, 1), mayRead("anna", ResourcePattern.of(ResourceType.TOPIC, "traced"))),
                new AclAdded(new Uuid(1, 2), mayRead("anna", billing)),
                new AclAdded(new Uuid(1, 3), mayRead("bela", ResourcePattern.of(ResourceType.TOPIC, "orders"))),
                new AclAdded(new Uuid(1, 4), mayRead("bela", billing)));
        var dead = List.of(new DeadRecords(new OffsetRange(1, 2), 5, "rejected by a member"));
        var partition = new SharePartition("billing", view.id(), 1);
        var owner = fixture.shards.owner(BrokerFixture.ORDERS, 1);
        var _ = writer(Map.of()).write(owner, partition, dead, progress::add);
        fixture.runAll();
        assertEquals(
                List.of("User:anna may read topic dlq.billing"),
                fixture.quorum.image().accessControl().acls().byId().values().stream()
                        .map(Acl::toString)
                        .toList());
        createDeadLetterTopic();
        var written = writer(Map.of()).write(owner, partition, dead, progress::add);
        assertEquals(Errors.NONE, finish(written));
        assertEquals(List.of("key=value 1 trace=t1 empty=null " + origin(1)), deadLetters());
    }

    @Test
    void aReadOnlyClusterSaysWhatToSetInsteadOfAFollowedTopic() {
        var followed = new Uuid(6, 7);
        fixture.create("dlq.billing", followed, 1, "errors.deadletterqueue.group.enable", "true");
        fixture.applyRecords(new TopicFollowed(followed), new TopicFollowed(BrokerFixture.ORDERS));
        var shard = fixture.shard(0);
        var target = topics(Map.of())
                .find(shard, "billing", shard.image().topic("orders").orElseThrow());
        var reason = assertInstanceOf(DeadLetterTopics.Target.Refused.class, target.value())
                .reason();
        assertTrue(reason.contains("errors.deadletterqueue.topic.name=dlq.billing.local --group billing"), reason);

        setForGroup("errors.deadletterqueue.topic.name", "dlq.billing.local");
        fixture.create("dlq.billing.local", DEAD, 1, "errors.deadletterqueue.group.enable", "true");
        fixture.runAll();
        assertEquals(Errors.NONE, write(Map.of(), 0, 1));
        assertEquals(1, deadLetters().size());
    }
}
