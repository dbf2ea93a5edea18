package io.millrace.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.client.topic.OffsetLookup;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

class BatchedQueriesTest {

    private static final int SILENT_NODE = 9;

    private final AtomicInteger requests = new AtomicInteger();

    /// The offset of a partition is the sum of the numbers in its request.
    private final RequestSender cluster = new TestSession(1, "User:ada") {
        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) throws UnansweredException {
            requests.incrementAndGet();
            if (node == SILENT_NODE) throw new UnansweredException("silent");
            var request = (ListOffsetsRequestData) call.request();
            var response = new ListOffsetsResponseData();
            for (var topic : request.topics().reversed()) {
                long offset = node
                        + Long.parseLong(topic.name())
                        + topic.partitions().getFirst().timestamp()
                        + request.isolationLevel();
                response.topics()
                        .add(new ListOffsetsTopicResponse()
                                .setName(topic.name())
                                .setPartitions(List.of(new ListOffsetsPartitionResponse().setOffset(offset))));
            }
            return call.responseType().cast(response);
        }
    };

    private static long offset(RequestSender kafka, int node, long topic, long time, int isolation)
            throws IOException, InterruptedException {
        return OffsetLookup.ask(
                        kafka,
                        node,
                        Long.toString(topic),
                        List.of(0),
                        time,
                        IsolationLevel.forId((byte) isolation),
                        Duration.ZERO)
                .getFirst()
                .offset();
    }

    @Test
    void manyQueriesTakeFewRequestsAndGetTheirOwnResults() throws Exception {
        var topics =
                LongStream.range(0, 3 * BatchedQueries.MAX_AT_A_TIME).boxed().toList();

        assertEquals(topics, BatchedQueries.run(cluster, topics, (kafka, topic) -> offset(kafka, 0, topic, 0, 0)));
        assertEquals(3, requests.get());
    }

    @Test
    void questionsThatDifferInMoreThanTheirObjectAreNotMixedUp() throws Exception {
        var numbers = IntStream.range(0, 32).boxed().toList();

        var offsets = BatchedQueries.run(cluster, numbers, (kafka, n) -> offset(kafka, n & 2, n & 4, n & 8, n & 1));

        assertEquals(numbers.stream().map(n -> n & 15L).toList(), offsets);
    }

    @Test
    void aSilentNodeCostsOneTimeout() {
        assertThrows(
                UnansweredException.class,
                () -> BatchedQueries.run(
                        cluster, List.of(1, 2, 3), (kafka, time) -> offset(kafka, SILENT_NODE, 0, time, 0)));
        assertEquals(1, requests.get());
    }
}
