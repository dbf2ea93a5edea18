package io.millrace.client.why;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.model.activity.ClientError;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.ClientReport;
import io.millrace.wire.PrivateTag;
import java.util.List;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ClockCausesTest {

    @Test
    void theClockOfANodeWithAReplicaIsNamed() {
        var node = new DescribeClusterBroker().setBrokerId(3);
        PrivateTag.CLOCK_SKEW.add("its clock is 2h behind most nodes".getBytes(UTF_8), node);
        var causes = new NodeCauses(List.of(node));
        var topic = new MetadataResponseTopic();
        assertEquals(List.of(), causes.ofClocks(topic));

        topic.partitions().add(new MetadataResponsePartition().setReplicaNodes(List.of(3)));
        assertEquals(
                "Node 3: its clock is 2h behind most nodes.",
                causes.ofClocks(topic).getFirst().summary());
    }

    @Test
    void aRefusedTimestampIsNotBlamedOnTheClientAlone() {
        var kind = new ClientError.Kind("Produce", Errors.INVALID_TIMESTAMP, "orders", "");
        var client = new ClientReport(
                new ClientIdentity("User:ann", "till", "10.0.0.7", "", ""),
                new ClientReport.Presence(List.of(1), 1, true, 0, 0, 0, 0),
                new ClientReport.Rates(0, 0, 0),
                new ClientReport.Names(List.of(), List.of(), List.of()),
                List.of(new ClientError(kind, "", 1, 0, false)),
                null);

        var advice =
                ClientCauses.ofWriters("orders", List.of(client)).getFirst().advice();

        assertTrue(advice.startsWith("Check the clocks of the nodes"), advice);
        assertTrue(ClientCauses.areTimestampsRefused("orders", List.of(client)));
        assertFalse(ClientCauses.areTimestampsRefused("payments", List.of(client)));
    }
}
