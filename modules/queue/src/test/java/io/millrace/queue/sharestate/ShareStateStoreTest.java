package io.millrace.queue.sharestate;

import static io.millrace.coordinator.sharestate.DeliveryState.ACKNOWLEDGED;
import static io.millrace.coordinator.sharestate.DeliveryState.AVAILABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.coordinator.sharestate.OffsetSet;
import io.millrace.coordinator.sharestate.Pause;
import io.millrace.coordinator.sharestate.Progress;
import io.millrace.coordinator.sharestate.RecordLock;
import io.millrace.coordinator.sharestate.ShareCoordinatorConfig;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.coordinator.sharestate.StateBatch;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.OffsetRange;
import io.millrace.model.Promise;
import io.millrace.queue.sharestate.ShareStateStore.Change;
import io.millrace.queue.sharestate.ShareStateStore.ReadResult;
import io.millrace.queue.sharestate.ShareStateStore.SummaryResult;
import io.millrace.replica.Shard;
import io.millrace.request.ShardFixture;
import io.millrace.request.TestRequests;
import io.millrace.rpc.BrokerClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The store and its coordinator on real partitions, with two event loops that the test runs.
class ShareStateStoreTest {

    private static final Uuid STATE = new Uuid(8, 8);
    private static final SharePartition FIRST = new SharePartition("billing", ShardFixture.ORDERS, 0);
    private static final SharePartition SECOND = new SharePartition("billing", ShardFixture.ORDERS, 1);

    @TempDir
    Path dir;

    @SuppressWarnings("NullAway.Init")
    @AutoClose
    private ShardFixture fixture;

    @SuppressWarnings("NullAway.Init")
    private ShareCoordinator coordinator;

    private ShareCoordinatorConfig config = ShareCoordinatorConfig.defaults();
    private final List<ApiKeys> requests = new ArrayList<>();

    /// The responses to these requests are lost.
    private int lostResponses;

    @BeforeEach
    void begin() throws IOException {
        fixture = new ShardFixture(dir, 2);
        fixture.createOrders(2);
    }

    private void createStateTopic() {
        fixture.create(TopicNameRules.SHARE_GROUP_STATE, STATE, 1, "cleanup.policy", "delete", "retention.ms", "-1");
        fixture.runAll();
    }

    /// Starts a coordinator, which replaces the previous one and loads its state from the log.
    private void load() {
        if (coordinator != null) fixture.shards.all().forEach(coordinator::close);
        coordinator = new ShareCoordinator(fixture.shardContext, fixture.shards, config);
        fixture.shards.setLocalClient(this::client);
        fixture.shards.all().forEach(shard -> coordinator.onMetadataUpdate(shard, shard.image()));
        fixture.runAll();
    }

    /// A client of this node that calls the handlers directly.
    private BrokerClient client(Shard shard) {
        return new BrokerClient() {
            @Override
            public Promise<Outcome> send(ApiKeys api, short version, ApiMessage request, Duration timeout) {
                requests.add(api);
                var response = handle(shard, version, copyOf(request, version));
                if (lostResponses == 0) return response;
                lostResponses--;
                return response.map(_ -> new Outcome.NoResponse("lost"));
            }

            @Override
            public void close() {}
        };
    }

    private Promise<BrokerClient.Outcome> handle(Shard shard, short version, Object request) {
        var handlers = new ShareStateHandlers(coordinator);
        var context = TestRequests.of(version, shard);
        Promise<? extends ApiMessage> response = switch (request) {
            case InitializeShareGroupStateRequestData initialize -> handlers.initialize(context, initialize);
            case ReadShareGroupStateRequestData read -> handlers.read(context, read);
            case WriteShareGroupStateRequestData write -> handlers.write(context, write);
            case DeleteShareGroupStateRequestData delete -> handlers.delete(context, delete);
            case ReadShareGroupStateSummaryRequestData summary -> handlers.readSummary(context, summary);
            default -> Promise.completed(new FindCoordinatorResponseData());
        };
        return response.map(BrokerClient.Outcome.Response::new);
    }

    private ShareStateStore store() {
        return coordinator.stateStore();
    }

    private <T> T await(Promise<T> promise) {
        fixture.runAll();
        for (int i = 0; i < 400 && !promise.isDone(); i++) fixture.advanceTime(50);
        return promise.value();
    }

    private ReadResult read(SharePartition partition, int leaderEpoch) {
        return await(store().read(fixture.shard(0), partition, leaderEpoch));
    }

    private Promise<Errors> write(SharePartition partition, int leaderEpoch, long start, StateBatch... batches) {
        return store().write(fixture.shard(0), partition, new Change(0, leaderEpoch, start, 0, List.of(batches)));
    }

    private static StateBatch batch(long first, long end, DeliveryState state) {
        return new StateBatch(new OffsetRange(first, end), state, 1);
    }

    @Test
    void theNextLeaderReadsWhatWasWrittenAlsoFromTheNextCoordinator() {
        createStateTopic();
        load();
        assertEquals(new ReadResult.Found(ShareState.initial(0, 5, -1)), read(FIRST, 5));
        var written = write(FIRST, 5, 10, batch(11, 13, ACKNOWLEDGED), batch(10, 11, AVAILABLE));
        assertFalse(written.isDone(), "before it is committed");
        assertEquals(Errors.NONE, await(written));
        load();
        var state = new ShareState(0, 6, 10, 2, List.of(batch(10, 11, AVAILABLE), batch(11, 13, ACKNOWLEDGED)));
        assertEquals(new ReadResult.Found(state), read(FIRST, 6));
        assertEquals(Errors.FENCED_LEADER_EPOCH, await(write(FIRST, 5, 20)));
        assertEquals(new ReadResult.Refused(Errors.FENCED_LEADER_EPOCH), read(FIRST, 5));
    }

    @Test
    void writesThatWaitGoTogether() {
        createStateTopic();
        load();
        read(FIRST, 0);
        read(SECOND, 0);
        requests.clear();
        var results = new ArrayList<Promise<Errors>>();
        for (int i = 0; i < 50; i++) {
            results.add(write(FIRST, 0, 0, batch(i, i + 1, ACKNOWLEDGED)));
            results.add(write(SECOND, 0, i));
        }
        assertEquals(Errors.NONE, await(results.getLast()));
        for (var result : results) assertEquals(Errors.NONE, result.value());
        assertEquals(List.of(ApiKeys.WRITE_SHARE_GROUP_STATE), requests);
        var state = new ShareState(0, 1, 0, 50, List.of(batch(0, 50, ACKNOWLEDGED)));
        assertEquals(new ReadResult.Found(state), read(FIRST, 1));
        assertEquals(new ReadResult.Found(ShareState.initial(0, 1, 49)), read(SECOND, 1));
    }

    /// Otherwise the repeated write would undo the later one.
    @Test
    void aLaterWriteWaitsUntilARepeatedOneHasSucceeded() {
        createStateTopic();
        load();
        read(FIRST, 0);
        lostResponses = 3;
        var first = write(FIRST, 0, 0, batch(0, 5, AVAILABLE));
        fixture.runAll();
        var second = write(FIRST, 0, 0, batch(0, 5, ACKNOWLEDGED));
        fixture.runAll();
        assertFalse(first.isDone());
        assertFalse(second.isDone());
        assertEquals(Errors.NONE, await(second));
        assertEquals(Errors.NONE, first.value());
        assertEquals(0, lostResponses);
        var state = new ShareState(0, 1, 0, 5, List.of(batch(0, 5, ACKNOWLEDGED)));
        assertEquals(new ReadResult.Found(state), read(FIRST, 1));
    }

    @Test
    void withoutACoordinatorRequestsFailAfterAWhile() {
        load();
        var written = write(FIRST, 0, 0);
        var later = write(FIRST, 0, 1);
        var summary = summary(0);
        fixture.advanceTime(ShareStateClient.TIMEOUT.toMillis() - 100);
        assertFalse(written.isDone() || later.isDone() || summary.isDone());
        assertTrue(requests.contains(ApiKeys.FIND_COORDINATOR), "creates the topic");
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, await(written));
        assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, await(later));
        assertEquals(new SummaryResult.Refused(Errors.COORDINATOR_NOT_AVAILABLE), await(summary));
        createStateTopic();
        load();
        assertEquals(new ReadResult.Found(ShareState.initial(0, 0, -1)), read(FIRST, 0));
    }

    private Promise<SummaryResult> summary(int loop) {
        return store().summaries(fixture.shard(loop), List.of(FIRST))
                .map(results -> Objects.requireNonNull(results.get(FIRST)));
    }

    /// Both partitions have the same coordinator, and each group gets a request of its own.
    @Test
    void manyStatesAreReadWithFewRequests() {
        createStateTopic();
        load();
        await(store().create(fixture.shard(0), SECOND, 7));
        var other = new SharePartition("audit", ShardFixture.ORDERS, 1);
        var missing = new SharePartition("audit", new Uuid(9, 9), 0);
        requests.clear();
        var found = await(store().summaries(fixture.shard(0), List.of(FIRST, other, missing, SECOND)));
        assertEquals(
                Map.of(
                        FIRST, new SummaryResult.Found(-1, 0, 0),
                        SECOND, new SummaryResult.Found(7, 0, 0),
                        other, new SummaryResult.Found(-1, 0, 0),
                        missing, new SummaryResult.Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION)),
                found);
        assertEquals(List.of(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY, ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY), requests);
    }

    @Test
    void administratorsSeeResetAndDeleteTheState() {
        createStateTopic();
        load();
        assertEquals(new SummaryResult.Found(-1, 0, 0), await(summary(1)));
        read(FIRST, 3);
        await(write(FIRST, 3, 100, batch(100, 105, ACKNOWLEDGED)));
        assertEquals(Errors.NONE, await(store().reset(fixture.shard(1), FIRST, 40)));
        assertEquals(new SummaryResult.Found(40, 3, 0, Progress.NONE, 1, RecordLock.NONE), await(summary(1)));
        assertEquals(Errors.FENCED_STATE_EPOCH, await(write(FIRST, 3, 101)));
        assertEquals(new ReadResult.Found(ShareState.initial(1, 3, 40)), read(FIRST, 3));
        assertEquals(Errors.NONE, await(store().delete(fixture.shard(1), FIRST)));
        assertEquals(Errors.NONE, await(store().delete(fixture.shard(1), FIRST)));
        assertEquals(new SummaryResult.Found(-1, 0, 0), await(summary(1)));
    }

    /// With its tagged fields.
    private static ApiMessage copyOf(ApiMessage request, short version) {
        var copy = ApiMessageType.fromApiKey(request.apiKey()).newRequest();
        copy.read(MessageUtil.toByteBufferAccessor(request, version), version);
        return copy;
    }

    @Test
    void pausesAndFinishedRecordsAreStored() {
        createStateTopic();
        load();
        read(FIRST, 3);
        var paused =
                List.of(new StateBatch(new OffsetRange(100, 110), DeliveryState.AVAILABLE, 1, new Pause(9_000, 500)));
        for (long offset : new long[] {102, 105}) {
            var change = new Change(0, 3, 100, 2, paused, new Progress(OffsetSet.EMPTY.with(offset, offset + 1), 100));
            assertEquals(Errors.NONE, await(store().write(fixture.shard(0), FIRST, change)));
        }

        var progress = new Progress(OffsetSet.EMPTY.with(102, 103).with(105, 106), 100);
        assertEquals(new ReadResult.Found(new ShareState(0, 4, 100, 2, paused, progress)), read(FIRST, 4));
        assertEquals(
                new SummaryResult.Found(100, 4, 2, new Progress(OffsetSet.EMPTY, 100), 0, RecordLock.NONE),
                await(summary(1)));
    }

    @Test
    void aStateIsCreatedOnlyOnce() {
        createStateTopic();
        load();
        assertEquals(Errors.NONE, await(store().create(fixture.shard(0), FIRST, 0)));
        assertEquals(new ReadResult.Found(ShareState.initial(0, 3, 0)), read(FIRST, 3));
        await(write(FIRST, 3, 100));
        assertEquals(Errors.NONE, await(store().create(fixture.shard(1), FIRST, 0)));
        assertEquals(new ReadResult.Found(ShareState.initial(0, 3, 100)), read(FIRST, 3));
    }

    @Test
    void twoResetsAtTheSameTimeBothTakePlace() {
        createStateTopic();
        load();
        read(FIRST, 0);
        var first = store().reset(fixture.shard(0), FIRST, 10);
        var second = store().reset(fixture.shard(1), FIRST, 20);
        assertEquals(Errors.NONE, await(first));
        assertEquals(Errors.NONE, await(second));
        assertEquals(2, ((ReadResult.Found) read(FIRST, 0)).state().epoch());
    }

    @Test
    void aMissingPartitionHasNoState() {
        createStateTopic();
        load();
        var missing = new SharePartition("billing", new Uuid(9, 9), 0);
        assertEquals(new ReadResult.Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION), read(missing, 0));
        assertEquals(Errors.NONE, await(store().delete(fixture.shard(0), missing)));
    }

    @Test
    void oldRecordsAreDeleted() {
        createStateTopic();
        config = new ShareCoordinatorConfig(500, 10_000, 100, 10, 1_000, 5_000);
        load();
        read(FIRST, 0);
        read(SECOND, 0);
        await(write(SECOND, 0, 7, batch(8, 9, ACKNOWLEDGED)));
        for (int i = 0; i < 200; i++) await(write(FIRST, 0, i));
        var log = Objects.requireNonNull(fixture.shards.owner(STATE, 0).partitionIfOpen(STATE, 0));
        assertEquals(0, log.logStartOffset());
        fixture.advanceTime(10_000);
        fixture.advanceTime(1);
        assertTrue(log.logStartOffset() > 200, () -> "starts at " + log.logStartOffset());
        load();
        assertEquals(new ReadResult.Found(ShareState.initial(0, 1, 199)), read(FIRST, 1));
        var second = new ShareState(0, 1, 7, 1, List.of(batch(8, 9, ACKNOWLEDGED)));
        assertEquals(new ReadResult.Found(second), read(SECOND, 1));
    }
}
