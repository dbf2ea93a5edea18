package io.millrace.client.alter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.AddPartitions;
import io.millrace.client.topic.TopicSpec;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicChangeTest {

    @ParameterizedTest
    @CsvSource({"1, 2", "3, 4", "4, 6", "6, 12", "10, 11", "4, 100"})
    void theShareOfMovedKeysIsThatOfKafkasProducer(int from, int to) {
        long moved = IntStream.range(0, 10_000)
                .mapToObj(number -> ("key-" + number).getBytes(StandardCharsets.UTF_8))
                .filter(key ->
                        BuiltInPartitioner.partitionForKey(key, from) != BuiltInPartitioner.partitionForKey(key, to))
                .count();
        assertEquals(moved / 100.0, (double) TopicChange.movedKeysPercent(from, to), 2);
    }

    @Test
    void aRepeatedChangeLeavesOutThePartitionsThatExist() {
        assertEquals(
                List.of("change topic orders: replication.factor=3"),
                TopicChange.plan(new TopicSpec("orders", 6, 3, Map.of()), new AddPartitions("orders", 6, 6))
                        .descriptions());
    }

    @Test
    void aClusterThatWouldIgnoreTheOrderIsNotAskedToGrow() {
        var kafka = new RequestSender() {
            @Override
            public int nodeId() {
                return 1;
            }

            @Override
            public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) {
                assertEquals(ApiKeys.API_VERSIONS, call.api());
                return call.responseType().cast(new ApiVersionsResponseData());
            }
        };

        assertThrows(
                ClientException.class,
                () -> Plan.of(new AddPartitions("orders", 2, 4, true, false)).run(kafka));
    }
}
