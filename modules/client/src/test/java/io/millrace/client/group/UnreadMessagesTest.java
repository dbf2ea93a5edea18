package io.millrace.client.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.CoordinatorRequests.Committed;
import io.millrace.client.read.TopicInMemory;
import io.millrace.client.topic.OffsetLookup;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class UnreadMessagesTest {

    @Test
    void theLagIsKnownForPartitionsWithALeader() throws Exception {
        var topic = new TopicInMemory().with("a").with("b").withoutLeader(1);
        var ends = OffsetLookup.findReachable(topic, TopicInMemory.NAME, Set.of(0, 1), OffsetLookup.LATEST);
        assertEquals(Map.of(0, 1L), ends);
        var committed = Map.of(0, new Committed(1, ""), 1, new Committed(0, ""));
        assertEquals(Map.of(0, 0L), UnreadMessages.agesSeconds(topic, TopicInMemory.NAME, committed, ends));
    }
}
