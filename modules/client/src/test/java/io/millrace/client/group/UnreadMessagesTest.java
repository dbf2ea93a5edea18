package io.millrace.client.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.read.TopicInMemory;
import io.millrace.client.topic.OffsetLookup;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class UnreadMessagesTest {

    @Test
    void theLagIsKnownForPartitionsWithALeader() throws Exception {
        var topic = new TopicInMemory().with("a").with("b").withoutLeader(1);
        var ends = OffsetLookup.findReachable(topic, TopicInMemory.NAME, Set.of(0, 1), OffsetLookup.LATEST);
        assertEquals(Map.of(0, 1L), ends);
        var offsets = GroupOffsets.read(topic.withCommitted(0, 1).withCommitted(1, 0), "billing", false);
        var lags = GroupLag.read(topic, offsets, List.of(), _ -> true);
        assertEquals(Map.of(new TopicPartition(TopicInMemory.NAME, 0), 0L), UnreadMessages.agesSeconds(topic, lags));
    }
}
