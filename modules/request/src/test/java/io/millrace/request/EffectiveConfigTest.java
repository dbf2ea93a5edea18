package io.millrace.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.config.ConfigSource;
import io.millrace.config.DescribedSetting;
import io.millrace.config.ServerSettings;
import io.millrace.config.TopicPolicy;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.SplitChanged;
import io.millrace.model.Split;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EffectiveConfigTest {

    private static DescribedSetting minInSync(
            EffectiveConfig configs, ClusterImage image, Map<String, String> own, int replicas) {
        return configs.describeTopic(image, own, replicas).stream()
                .filter(one -> one.key().name().equals("min.insync.replicas"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void defaultsFollowTheNumberOfNodes() {
        var configs = TestRequests.configs(Map.of());
        var alone = configs.serverValues(TestRequests.cluster());
        assertEquals(1, alone.get(ServerSettings.REPLICATION_FACTOR));
        var three = configs.serverValues(ThreeNodeImage.with());
        assertEquals(3, three.get(ServerSettings.REPLICATION_FACTOR));
        assertEquals(1, configs.serverValues(ClusterImage.EMPTY).get(ServerSettings.REPLICATION_FACTOR));
        var given = TestRequests.configs(Map.of("default.replication.factor", "2"));
        assertEquals(2, given.serverValues(ThreeNodeImage.with()).get(ServerSettings.REPLICATION_FACTOR));
    }

    /// The controller cannot refuse the settings that a node starts with.
    @ParameterizedTest
    @CsvSource({"compact, ''", "'compact,delete', delete"})
    void aTopicWithSplitsOrConsumersDoesNotInheritCompaction(String inherited, String effective) {
        var configs = TestRequests.configs(Map.of("log.cleanup.policy", inherited));
        var orders = ConfigResource.topic("orders");
        assertTrue(TopicPolicy.of(configs.topicValues(ThreeNodeImage.withOrders(), "orders"))
                .isCompacted());
        for (var record : List.of(
                new SplitChanged(ThreeNodeImage.ORDERS, Split.open(0, 1, 2, 0)),
                new ConfigSet(orders, "retention.consumers", "billing"))) {
            var image = ThreeNodeImage.withOrders(record);
            assertEquals(effective, configs.topicValues(image, "orders").text("cleanup.policy"));
            var described = configs.describeTopic(
                    image, image.config(orders), 1, image.hasSplits("orders"), "cleanup.policy"::equals);
            assertEquals(effective, described.getFirst().text());
        }
    }

    /// Tools find a broker's id under either name.
    @Test
    void bothNamesOfTheNodeIdHaveIt() {
        for (var startup : List.of(Map.<String, String>of(), Map.of("node.id", "7"), Map.of("broker.id", "7"))) {
            var described = TestRequests.configs(startup).describeBroker(ClusterImage.EMPTY);
            var ids = described.stream()
                    .filter(one ->
                            List.of("node.id", "broker.id").contains(one.key().name()))
                    .map(one -> one.text() + " " + one.source())
                    .toList();
            assertEquals(List.of("7 STARTUP", "7 STARTUP"), ids);
        }
    }

    /// The described value is the one that leaders and the controller use.
    @Test
    void minInsyncReplicasDependsOnTheReplicationFactorUnlessTheTopicOrTheClusterSetsIt() {
        var configs = TestRequests.configs(Map.of("min.insync.replicas", "9"));
        var byReplicas = List.of(1, 1, 2, 2, 3, 3);
        for (int replicas = 1; replicas <= byReplicas.size(); replicas++) {
            var shown = minInSync(configs, ThreeNodeImage.with(), Map.of(), replicas);
            assertEquals(
                    String.valueOf(byReplicas.get(replicas - 1)),
                    shown.text(),
                    "the setting of a single node has no effect");
            assertEquals(ConfigSource.DEFAULT, shown.source());
        }
        var cluster = ThreeNodeImage.with(
                new ConfigSet(ConfigResource.ALL_BROKERS, "min.insync.replicas", "4"),
                new ConfigSet(ConfigResource.broker(7), "min.insync.replicas", "5"));
        var ofCluster = minInSync(configs, cluster, Map.of(), 3);
        assertEquals("4", ofCluster.text());
        assertEquals(ConfigSource.CLUSTER, ofCluster.source());
        assertEquals("2", ofCluster.synonyms().getLast().text());
        assertEquals(
                ConfigSource.TOPIC,
                minInSync(configs, cluster, Map.of("min.insync.replicas", "1"), 3)
                        .source());
    }

    private static DescribedSetting session(EffectiveConfig configs, ClusterImage image) {
        return configs.describeGroup(image, "readers").stream()
                .filter(one -> one.key().name().equals("consumer.session.timeout.ms"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aGroupWithoutASettingUsesTheServerSetting() {
        var configs = TestRequests.configs(Map.of("group.consumer.session.timeout.ms", "50000"));
        assertEquals("50000", session(configs, ThreeNodeImage.with()).text());
        assertEquals(
                ConfigSource.DEFAULT, session(configs, ThreeNodeImage.with()).source());
        assertEquals(
                "group.consumer.session.timeout.ms",
                session(configs, ThreeNodeImage.with()).synonyms().getLast().name());
        var own = ThreeNodeImage.with(
                new ConfigSet(ConfigResource.group("readers"), "consumer.session.timeout.ms", "46000"));
        assertEquals("46000", session(configs, own).text());
        assertEquals(ConfigSource.GROUP, session(configs, own).source());
    }

    /// The documentation of a group setting names the server setting that is its default.
    @Test
    void aGroupSettingDocumentsTheServerSettingItDefaultsTo() {
        var server = new HashMap<>(Map.of(
                "group.consumer.session.timeout.ms", "50000",
                "group.consumer.heartbeat.interval.ms", "6000",
                "group.consumer.assignment.interval.ms", "7",
                "group.share.session.timeout.ms", "50000",
                "group.share.heartbeat.interval.ms", "6000",
                "group.share.assignment.interval.ms", "7",
                "group.share.delivery.count.limit", "6",
                "group.share.record.lock.duration.ms", "31000",
                "group.share.partition.max.record.locks", "1999"));
        server.putAll(Map.of(
                "group.streams.acceptable.recovery.lag", "7",
                "group.streams.assignment.interval.ms", "7",
                "group.streams.assignor.offload.enable", "false",
                "group.streams.heartbeat.interval.ms", "6000",
                "group.streams.initial.rebalance.delay.ms", "7",
                "group.streams.num.standby.replicas", "1",
                "group.streams.num.warmup.replicas", "1",
                "group.streams.rack.aware.assignment.tags", "zone",
                "group.streams.session.timeout.ms", "50000",
                "group.streams.task.offset.interval.ms", "50000"));
        var configs = TestRequests.configs(server);
        for (var one : configs.describeGroup(ThreeNodeImage.with(), "readers")) {
            var key = one.key();
            boolean isOfServer = !key.defaultText().equals(Objects.requireNonNullElse(one.text(), ""));
            assertEquals(isOfServer, !key.documentation().derivation().isEmpty(), key.name());
        }
    }

    /// Earlier releases accepted any value of settings that had no effect.
    @Test
    void storedValuesThatAreNotValidHaveNoEffectButAreShown() {
        var configs = TestRequests.configs(Map.of("max.connection.creation.rate", "7"));
        var image =
                ThreeNodeImage.with(new ConfigSet(ConfigResource.ALL_BROKERS, "max.connection.creation.rate", "many"));
        assertEquals(7, configs.serverValues(image).get(ServerSettings.MAX_CONNECTION_RATE));
        assertEquals("many", configs.describeClusterDefaults(image).getFirst().text());
    }
}
