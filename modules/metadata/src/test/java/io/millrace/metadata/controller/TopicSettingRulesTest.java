package io.millrace.metadata.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ControllerResponse.AlteredConfigs;
import io.millrace.metadata.command.ControllerResponse.ConfigsAltered;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.PartitionCreated;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.model.Split;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The rules between settings hold for inherited settings, too.
class TopicSettingRulesTest {

    private static final ConfigResource ORDERS = ConfigResource.topic("orders");
    private static final ConfigResource CLUSTER = ConfigResource.ALL_BROKERS;
    private static final String DEFAULT_POLICY = "log.cleanup.policy";

    private final TestController cluster = TestController.createWithNodes(1);

    TopicSettingRulesTest() {
        cluster.create("orders", 1);
    }

    @Test
    void aDefaultCannotCompactATopicWithSplits() {
        split();
        for (var nodes : List.of(CLUSTER, ConfigResource.broker(1))) {
            var refused = set(nodes, DEFAULT_POLICY, "delete,compact");
            assertEquals(Errors.POLICY_VIOLATION, refused.code());
            assertTrue(
                    String.valueOf(refused.message()).contains("config set cleanup.policy=delete --topic orders"),
                    refused::toString);
            assertEquals(Map.of(), cluster.image().config(nodes));
        }
        assertEquals(Errors.NONE, set(ORDERS, "cleanup.policy", "delete").code());
        assertEquals(Errors.NONE, set(CLUSTER, DEFAULT_POLICY, "compact").code());
        assertEquals(
                Errors.POLICY_VIOLATION, set(ORDERS, "cleanup.policy", null).code());
    }

    @Test
    void aDefaultCannotCompactATopicWithConsumers() {
        assertEquals(Errors.NONE, set(ORDERS, "retention.consumers", "billing").code());
        assertEquals(
                Errors.INVALID_CONFIG, set(CLUSTER, DEFAULT_POLICY, "compact").code());
    }

    @Test
    void aTopicThatInheritsCompactionCannotHaveConsumers() {
        assertEquals(Errors.NONE, set(CLUSTER, DEFAULT_POLICY, "compact").code());
        assertEquals(
                Errors.INVALID_CONFIG,
                set(ORDERS, "retention.consumers", "billing").code());
    }

    @Test
    void aDefaultCannotBeRemovedIfThatUncoversACompaction() {
        split();
        assertEquals(Errors.NONE, set(CLUSTER, DEFAULT_POLICY, "delete").code());
        cluster.restartWith(Map.of(DEFAULT_POLICY, "compact"));
        assertEquals(Errors.POLICY_VIOLATION, set(CLUSTER, DEFAULT_POLICY, null).code());
    }

    @Test
    void aDefaultFromTheStartOfANodePreventsNoOtherChange() {
        split();
        cluster.restartWith(Map.of(DEFAULT_POLICY, "compact"));
        assertEquals(Errors.NONE, set(ORDERS, "retention.ms", "86400000").code());
        assertEquals(
                Errors.POLICY_VIOLATION,
                set(ORDERS, "cleanup.policy", "compact").code());
        assertEquals(Errors.NONE, set(ORDERS, "cleanup.policy", "delete").code());
    }

    @Test
    void aLagIsComparedWithTheInheritedOtherLag() {
        assertEquals(
                Errors.NONE,
                set(CLUSTER, "log.cleaner.min.compaction.lag.ms", "6000").code());
        assertEquals(
                Errors.INVALID_CONFIG,
                set(ORDERS, "max.compaction.lag.ms", "5000").code());
    }

    private void split() {
        var orders = cluster.image().topic("orders").orElseThrow();
        cluster.apply(List.of(
                new PartitionCreated(orders.id(), 1, orders.partitions().getFirst()),
                new SplitChanged(orders.id(), Split.open(0, 1, 2, 0))));
    }

    private AlteredConfigs set(ConfigResource resource, String name, @Nullable String value) {
        return ((ConfigsAltered) cluster.set(resource, name, value)).resources().getFirst();
    }
}
