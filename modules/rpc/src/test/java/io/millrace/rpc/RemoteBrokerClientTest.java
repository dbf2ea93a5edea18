package io.millrace.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.model.Promise;
import io.millrace.net.Connection;
import io.millrace.net.Frame;
import io.millrace.net.FrameHandler;
import io.millrace.net.OutboundFrame;
import io.millrace.wire.Request;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/// One broker sends Kafka requests to another.
class RemoteBrokerClientTest {

    private static final short FETCH_VERSION = 18;

    /// Returns each transactional id as the state of its transaction. Never responds to a request without ids.
    private static final FrameHandler ECHO = new FrameHandler() {
        @Override
        public Promise<OutboundFrame> onFrame(Connection connection, Frame frame) {
            var request = Request.read(frame.bytes());
            var ids = ((DescribeTransactionsRequestData) request.parseUnlimited()).transactionalIds();
            frame.release();
            if (ids.isEmpty()) return new Promise<>();
            var states = ids.stream()
                    .map(id -> new TransactionState().setTransactionalId(id).setTransactionState(id))
                    .toList();
            var response = new DescribeTransactionsResponseData().setTransactionStates(states);
            return Promise.completed(TestLeader.encode(request, response));
        }

        @Override
        public void onClosed(Connection connection) {}
    };

    private static CompletableFuture<BrokerClient.Outcome> ask(
            TestNode from, BrokerClient client, List<String> ids, Duration timeout) {
        var outcome = new CompletableFuture<BrokerClient.Outcome>();
        var request = new DescribeTransactionsRequestData().setTransactionalIds(ids);
        from.loop()
                .execute(() -> client.send(ApiKeys.DESCRIBE_TRANSACTIONS, (short) 0, request, timeout)
                        .thenAccept(outcome::complete));
        return outcome;
    }

    @Test
    void aResponseIsDecodedAndItsMemoryReleased() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2, ECHO);
                var client = new RemoteBrokerClient(one.channelTo(two))) {
            var outcome = ask(one, client, List.of("a", "b"), TestNode.LONG).get(20, TimeUnit.SECONDS);
            var answer = assertInstanceOf(BrokerClient.Outcome.Response.class, outcome)
                    .message();
            var states = assertInstanceOf(DescribeTransactionsResponseData.class, answer)
                    .transactionStates();
            assertEquals(
                    List.of("a", "b"),
                    states.stream().map(TransactionState::transactionState).toList());
            one.runIterations();
            assertEquals(0, one.heldBytes());
        }
    }

    /// The second response is received into the memory of the first one.
    @Test
    void recordsStayValidWhenTheReceiveBufferIsUsedAgain() throws Exception {
        var leader = new TestLeader();
        leader.preparedResponses.add(fetched("first"));
        leader.preparedResponses.add(fetched("other"));
        try (var one = new TestNode(1);
                var two = new TestNode(2, leader);
                var client = new RemoteBrokerClient(one.channelTo(two))) {
            var first = fetch(one, client);
            assertEquals("other", valueOf(fetch(one, client)));
            assertEquals("first", valueOf(first));
        }
    }

    private static FetchResponseData fetched(String value) {
        var records =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)));
        var topic = new FetchableTopicResponse().setPartitions(List.of(new PartitionData().setRecords(records)));
        return new FetchResponseData().setResponses(List.of(topic));
    }

    private static FetchResponseData fetch(TestNode from, BrokerClient client) throws Exception {
        var outcome = new CompletableFuture<BrokerClient.Outcome>();
        from.loop()
                .execute(() -> client.send(ApiKeys.FETCH, FETCH_VERSION, new FetchRequestData(), TestNode.LONG)
                        .thenAccept(outcome::complete));
        var response = assertInstanceOf(BrokerClient.Outcome.Response.class, TestNode.get(outcome));
        return assertInstanceOf(FetchResponseData.class, response.message());
    }

    private static String valueOf(FetchResponseData response) {
        var partition = response.responses().getFirst().partitions().getFirst();
        var records = assertInstanceOf(MemoryRecords.class, partition.records());
        return TestNode.text(records.records().iterator().next().value());
    }

    @Test
    void aMissingResponseTimesOut() throws Exception {
        try (var one = new TestNode(1);
                var two = new TestNode(2, ECHO);
                var client = new RemoteBrokerClient(one.channelTo(two))) {
            var outcome = ask(one, client, List.of(), Duration.ofMillis(50)).get(20, TimeUnit.SECONDS);
            assertInstanceOf(BrokerClient.Outcome.NoResponse.class, outcome);
        }
    }
}
