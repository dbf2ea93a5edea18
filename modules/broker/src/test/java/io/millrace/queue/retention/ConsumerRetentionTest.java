package io.millrace.queue.retention;

import static io.millrace.queue.retention.GroupPositionsOperation.GROUP_POSITIONS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.broker.BrokerFixture;
import io.millrace.broker.group.GroupCoordinator;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupCommand.OffsetToCommit;
import io.millrace.coordinator.group.state.GroupCoordinatorConfig;
import io.millrace.coordinator.group.state.GroupResponse.Committed;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.RecordLock;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.MetadataRecord.PartitionChanged;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.RestoringSet;
import io.millrace.metadata.image.MetadataRecord.TopicCreated;
import io.millrace.metadata.image.MetadataRecord.ViewCreated;
import io.millrace.metadata.image.PartitionState;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore;
import io.millrace.replica.Shard;
import io.millrace.request.TestOperations;
import io.millrace.request.TestRequests;
import io.millrace.request.coordinator.CoordinatorRuntime;
import io.millrace.rpc.BrokerClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node with two event loops, which coordinates all groups and leads two partitions of `orders`.
class ConsumerRetentionTest {

    private static final Uuid OFFSETS = new Uuid(8, 8);
    private static final String CONSUMERS = "retention.consumers";

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    private BrokerFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private GroupCoordinator groups;

    /// How far the share groups are.
    private long shareStart;

    private boolean hasSkipped;

    @BeforeEach
    void begin() throws IOException {
        fixture = new BrokerFixture(dir, 2);
        var replicas = new PartitionState(
                List.of(BrokerFixture.NODE, 8), List.of(BrokerFixture.NODE), List.of(), BrokerFixture.NODE, 0, 0);
        fixture.applyRecords(
                new TopicCreated(OFFSETS, TopicNameRules.CONSUMER_OFFSETS),
                new ConfigSet(ConfigResource.topic(TopicNameRules.CONSUMER_OFFSETS), "min.insync.replicas", "1"),
                new PartitionCreated(OFFSETS, 0, replicas),
                new PartitionCreated(OFFSETS, 1, replicas));
        var shareStates = new StartOffsets(fixture.shareStates());
        groups = new GroupCoordinator(
                fixture.shardContext, fixture.shards, GroupCoordinatorConfig.defaults(), shareStates);
        var handler = new GroupPositionsHandler(groups, shareStates);
        fixture.shards.setLocalClient(shard -> new LocalClient(shard, handler));
    }

    @AfterEach
    void end() {
        fixture.shards.all().forEach(groups::close);
        fixture.close();
    }

    /// The state of share groups, which all begin at `shareStart`.
    private final class StartOffsets implements ShareStateStore {

        @Override
        public Promise<Boolean> hasFinished(Shard caller, SharePartition partition) {
            return Promise.completed(false);
        }

        private final ShareStateStore others;

        private StartOffsets(ShareStateStore others) {
            this.others = others;
        }

        @Override
        public Promise<Map<SharePartition, SummaryResult>> summaries(
                Shard caller, Collection<SharePartition> partitions) {
            var results = new HashMap<SharePartition, SummaryResult>();
            for (var partition : partitions)
                results.put(
                        partition,
                        new SummaryResult.Found(
                                shareStart,
                                0,
                                0,
                                new Progress(OffsetSet.EMPTY, hasSkipped ? shareStart : 0),
                                0,
                                RecordLock.NONE));
            return Promise.completed(results);
        }

        @Override
        public Promise<ReadResult> read(Shard caller, SharePartition partition, int leaderEpoch) {
            return others.read(caller, partition, leaderEpoch);
        }

        @Override
        public Promise<Errors> create(Shard caller, SharePartition partition, long startOffset) {
            return others.create(caller, partition, startOffset);
        }

        @Override
        public Promise<Errors> write(Shard caller, SharePartition partition, Change change) {
            return others.write(caller, partition, change);
        }

        @Override
        public Promise<Errors> reset(Shard caller, SharePartition partition, long startOffset) {
            return others.reset(caller, partition, startOffset);
        }

        @Override
        public Promise<Errors> delete(Shard caller, SharePartition partition) {
            return others.delete(caller, partition);
        }
    }

    private record LocalClient(Shard shard, GroupPositionsHandler handler) implements BrokerClient {

        @Override
        public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
            if (api == ApiKeys.FETCH) return Promise.completed(new Outcome.NoResponse("this node serves no fetches"));
            return TestOperations.respond(
                            GROUP_POSITIONS, handler::answer, TestRequests.of(version, shard), (ListGroupsRequestData)
                                    request)
                    .map(Outcome.Response::new);
        }

        @Override
        public void close() {}
    }

    /// Creates `orders` with three records in partition 0.
    private void createOrders(String consumers) {
        fixture.createOrders(2, CONSUMERS, consumers);
        for (var shard : fixture.shards.all()) groups.onMetadataUpdate(shard, shard.image());
        fixture.runAll();
        fixture.append(0, 10, 10, 10);
    }

    private void commit(String group, int partition, long offset) {
        commit(group, new OffsetToCommit("orders", BrokerFixture.ORDERS, partition, offset, -1, null));
    }

    private void commit(String group, OffsetToCommit committed) {
        var response = groups.submit(
                fixture.shard(0),
                group,
                token -> new CommitOffsets(
                        token, group, -1, new MemberRef("", null), List.of(committed), Errors.NONE, -1));
        fixture.runAll();
        assertInstanceOf(Committed.class, response.value());
    }

    /// The log start offset of partition 0, after a round.
    private long start() {
        fixture.advanceTime(2_000);
        return fixture.orders(0).logStartOffset();
    }

    /// @return -1 if there is no gauge
    private long held(String group) {
        return fixture.metrics.value("millrace_topic_held_records", "topic", "orders", "group", group);
    }

    @Test
    void recordsAreDeletedWhenTheLastNamedGroupHasCommittedPastThem() {
        createOrders("billing,audit");
        commit("billing", 0, 2);
        assertEquals(0, start());
        assertEquals(List.of(0L, 3L), List.of(held("billing"), held("audit")));

        commit("audit", 0, 1);
        assertEquals(1, start());
        commit("audit", 0, 3);
        assertEquals(2, start());
        assertEquals(List.of(1L, 0L), List.of(held("billing"), held("audit")));
        commit("billing", 0, 0);
        assertEquals(2, start(), "what is deleted stays deleted");
        commit("billing", 0, 3);
        assertEquals(3, start());
        assertEquals(List.of(0L, 0L), List.of(held("billing"), held("audit")));
    }

    @Test
    void withAStarAllGroupsThatConsumeTheTopicCount() {
        createOrders("*");
        assertEquals(0, start());
        commit("billing", 0, 2);
        assertEquals(2, start());
        commit("audit", 1, 0);
        commit("billing", 0, 3);
        assertEquals(2, start(), "audit has consumed nothing of partition 0");
        assertEquals(List.of(-1L, 1L), List.of(held("billing"), held("audit")));
    }

    @Test
    void nothingIsDeletedUntilARestoreHasBroughtAllGroupsBack() {
        createOrders("*");
        fixture.applyRecords(new RestoringSet(true));
        commit("billing", 0, 3);
        assertEquals(0, start());
        commit("audit", 0, 1);
        fixture.applyRecords(new RestoringSet(false));
        assertEquals(1, start());
    }

    /// The group has passed all records, but nobody has got those that the view hides.
    @Test
    void recordsAreKeptIfAllGroupsReadOnlyAView() {
        createOrders("*");
        var view = ConsumedTopicTest.view(BrokerFixture.ORDERS);
        fixture.applyRecords(new ViewCreated(view));
        commit("billing", new OffsetToCommit(view.name(), view.id(), 0, 3, -1, null));
        assertEquals(0, start());
        assertEquals(3, held("billing"));
        commit("audit", 0, 2);
        assertEquals(2, start());
    }

    @Test
    void aShareGroupCountsFromItsStartOffset() {
        createOrders("workers");
        var partitions = new PartitionSet(Map.of(BrokerFixture.ORDERS, Set.of(0)));
        var added =
                groups.submit(fixture.shard(0), "workers", token -> new AddShareState(token, "workers", partitions));
        fixture.runAll();
        assertEquals(new Done(), added.value());
        assertEquals(0, start());
        shareStart = 2;
        hasSkipped = true;
        assertEquals(0, start(), "skipping is not consuming");
        hasSkipped = false;
        assertEquals(2, start());
    }

    @Test
    void nothingIsDeletedWhileACoordinatorMayHaveBeenReplaced() {
        createOrders("billing");
        commit("billing", 0, 2);
        fixture.peers.hasQuorumContact = false;
        assertEquals(0, start());
        fixture.peers.hasQuorumContact = true;
        assertEquals(2, start());
    }

    @Test
    void withAStarNothingIsDeletedUntilEveryCoordinatorHasAnswered() {
        createOrders("*");
        int other = 1 - CoordinatorRuntime.partitionOf("billing", 2);
        moveCoordinator(other, 8, 1);
        commit("billing", 0, 2);
        assertEquals(0, start(), "node 8 does not respond, and may know a slower group");
        moveCoordinator(other, BrokerFixture.NODE, 2);
        assertEquals(2, start());
    }

    private void moveCoordinator(int partition, int node, int epoch) {
        var replicas = List.of(BrokerFixture.NODE, 8);
        var state = new PartitionState(replicas, List.of(node), List.of(), node, epoch, epoch);
        fixture.applyRecords(new PartitionChanged(OFFSETS, partition, state));
        for (var shard : fixture.shards.all()) groups.onMetadataUpdate(shard, shard.image());
        fixture.runAll();
    }

    @Test
    void aNewSettingAppliesAtOnceAndWithoutOneNothingIsDeleted() {
        createOrders("billing");
        commit("billing", 0, 1);
        assertEquals(1, start());
        var orders = ConfigResource.topic("orders");
        fixture.applyRecords(new ConfigSet(orders, CONSUMERS, "billing,audit"));
        commit("billing", 0, 2);
        assertEquals(1, start());
        fixture.applyRecords(new ConfigUnset(orders, CONSUMERS));
        commit("audit", 0, 2);
        assertEquals(1, start());
        assertEquals(0, fixture.metrics.gauges("millrace_topic_held_records"));
    }
}
