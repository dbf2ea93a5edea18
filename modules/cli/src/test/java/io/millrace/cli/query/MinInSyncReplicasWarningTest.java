package io.millrace.cli.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.millrace.client.RequestSender;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Test;

/// Tests that the warning is correct, and that a failing check does not fail the command.
class MinInSyncReplicasWarningTest {

    private static final MetadataResponseTopic ORDERS = new MetadataResponseTopic()
            .setName("orders")
            .setPartitions(List.of(new MetadataResponsePartition().setReplicaNodes(List.of(1))));

    /// A client whose requests are all refused.
    private static final RequestSender REFUSES = (RequestSender) Proxy.newProxyInstance(
            RequestSender.class.getClassLoader(), new Class<?>[] {RequestSender.class}, (_, _, _) -> {
                throw new TopicAuthorizationException("no permission to ask");
            });

    @Test
    void aFailingCheckGivesNoWarning() {
        assertEquals(Optional.empty(), MinInSyncReplicasWarning.warning(REFUSES, ORDERS, null));
        assertEquals(Optional.empty(), MinInSyncReplicasWarning.warning(REFUSES, "orders", "2"));
        assertEquals(Optional.empty(), MinInSyncReplicasWarning.warning(REFUSES, ORDERS, "many"));
    }

    @Test
    void moreInSyncReplicasThanReplicasGiveAWarning() {
        assertEquals(Optional.empty(), MinInSyncReplicasWarning.warning(REFUSES, ORDERS, "1"));
        var warning = MinInSyncReplicasWarning.warning(REFUSES, ORDERS, " 2 ").orElseThrow();
        assertEquals("warning: orders has 1 replica, so its min.insync.replicas of 2 has the effect of 1", warning);
    }
}
