package io.millrace.broker;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.broker.activity.ClientRecorder;
import io.millrace.broker.operation.OperationRow;
import io.millrace.broker.split.SplitRuntime;
import io.millrace.model.Promise;
import io.millrace.request.RequestContext;
import io.millrace.request.RequestQueue;
import io.millrace.request.TestConnection;
import io.millrace.request.TestFrame;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.Done;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Operations that collect something from all event loops wait with the long requests of their carriers.
class OperationQueuesTest {

    @AutoClose
    private final BrokerFixture fixture;

    private final OperationTable table;
    private final Map<ApiKeys, RequestQueue> queues = new EnumMap<>(ApiKeys.class);
    private final Promise<Done> earlierRequest = new Promise<>();

    OperationQueuesTest(@TempDir Path dir) throws IOException {
        fixture = new BrokerFixture(dir, 1);
        var broker = fixture.brokerContext(null, fixture.groupCoordinator(), fixture.transactionCoordinator());
        var splits = new SplitRuntime(broker.shardContext(), broker.shards(), broker.quorum(), broker.delayedQueries());
        var clients = new ClientRecorder(broker.shards());
        table = new OperationTable(broker, clients, splits, broker.newShareRequests(), this::queueOf);
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT", "CLIENTS", "CONDITIONS", "READERS", "KEYS", "OTHER_READERS"})
    void anOperationWaitsForAnEarlierRequestOfItsCarrier(PrivateTag tag) {
        var reply = askAfterALongRequest(tag);
        assertFalse(reply.isDone());

        earlierRequest.complete(new Done());
        fixture.runAll();
        assertTrue(reply.isDone());
    }

    @Test
    void theRetentionOfTopicsDoesNotWaitForClientsThatListGroups() {
        assertTrue(askAfterALongRequest(PrivateTag.GROUP_POSITIONS).isDone());
    }

    private Promise<?> askAfterALongRequest(PrivateTag tag) {
        var sample = OperationSample.ALL.stream()
                .filter(candidate -> candidate.operation().tag() == tag)
                .findFirst()
                .orElseThrow();
        var api = sample.operation().carrier();
        var context = fixture.requestContext(
                api,
                api.latestVersion(),
                new TestConnection(fixture.loops.getFirst()),
                new TestFrame(ByteBuffer.allocate(0)));
        var _ = queueOf(api).submit(context, () -> earlierRequest);
        var row = table.carriedBy(api).stream()
                .filter(carried -> carried.operation().tag() == tag)
                .findFirst()
                .orElseThrow();
        var reply = ask(row, context, sample.question());
        fixture.runAll();
        return reply;
    }

    @SuppressWarnings("unchecked") // the question is of a sample of the row
    private static <Q> Promise<?> ask(OperationRow<Q, ?, ?, ?> row, RequestContext context, Object question) {
        return row.handler().answer(context, (Q) question);
    }

    private RequestQueue queueOf(ApiKeys api) {
        return queues.computeIfAbsent(api, _ -> new RequestQueue(1));
    }
}
