package io.millrace.client.topic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.Call;
import io.millrace.client.RequestSender;
import io.millrace.client.group.GroupOffsets;
import io.millrace.client.offset.ResetTarget;
import io.millrace.client.offset.TopicPosition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

final class PartitionOffsetsTest {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final TopicPosition AFTER_ALL = new TopicPosition.Since(1_000);

    private final PartitionOffsets lookup = new PartitionOffsets(new GrowingPartition());

    @Test
    void aRecordThatArrivesDuringTheLookupIsNotBeforeTheTime() throws Exception {
        assertEquals(Map.of(PARTITION, 5L), lookup.resolve(AFTER_ALL, Set.of(PARTITION)));
    }

    @Test
    void aResetToATimeDoesNotSkipThatRecord() throws Exception {
        var group = new GroupOffsets("billing", false, new TreeMap<>(PartitionOffsets.ORDER), Map.of());
        var moves = group.movesTo(new ResetTarget.ToPosition(AFTER_ALL), Set.of(PARTITION), lookup);
        assertEquals(5L, moves.getFirst().toOffset());
    }

    /// Has five old records, and gets a new record right after a lookup by time.
    private static final class GrowingPartition implements RequestSender {
        private long end = 5;

        @Override
        public int nodeId() {
            return 0;
        }

        @Override
        public <R extends ApiMessage> R send(int node, Call<R> call, Duration timeout) {
            return call.responseType()
                    .cast(call.request() instanceof ListOffsetsRequestData request ? offsets(request) : metadata());
        }

        private ListOffsetsResponseData offsets(ListOffsetsRequestData request) {
            long time = request.topics().getFirst().partitions().getFirst().timestamp();
            var found = new ListOffsetsPartitionResponse();
            if (time < 0) found.setOffset(time == OffsetLookup.LATEST ? end : 0);
            else end++;
            return new ListOffsetsResponseData()
                    .setTopics(List.of(new ListOffsetsTopicResponse().setPartitions(List.of(found))));
        }

        private static MetadataResponseData metadata() {
            var response = new MetadataResponseData();
            response.topics()
                    .add(new MetadataResponseTopic()
                            .setName(PARTITION.topic())
                            .setPartitions(List.of(new MetadataResponsePartition())));
            return response;
        }
    }
}
