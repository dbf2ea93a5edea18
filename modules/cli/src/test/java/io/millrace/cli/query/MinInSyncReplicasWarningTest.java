package io.millrace.cli.query;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;

/// Tests that the warning is correct, and that a failing check does not fail the command.
class MinInSyncReplicasWarningTest {

    private static final Node NODE = new Node(1, "localhost", 9092);
    private static final TopicDescription ORDERS = new TopicDescription(
            "orders", false, List.of(new TopicPartitionInfo(0, NODE, List.of(NODE), List.of(NODE))));

    /// An admin client whose requests are all refused.
    private static final Admin REFUSES =
            (Admin) Proxy.newProxyInstance(Admin.class.getClassLoader(), new Class<?>[] {Admin.class}, (_, _, _) -> {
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
