package io.millrace.node.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.junit.jupiter.api.Test;

class QueueGaugesTest {

    @Test
    void aQueueWithWorkersComesBeforeAbandonedQueues() {
        var groups = new ArrayList<ListedGroup>();
        for (int i = 0; i < 2_000; i++)
            groups.add(new ListedGroup().setGroupId("abandoned-" + i).setGroupState("Empty"));
        groups.add(new ListedGroup().setGroupId("mails").setGroupState("Stable"));
        var chosen = QueueGauges.chosen(groups);
        assertEquals("mails", chosen.getFirst());
        assertEquals(1_000, chosen.size());
    }
}
