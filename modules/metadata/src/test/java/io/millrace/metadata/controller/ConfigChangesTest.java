package io.millrace.metadata.controller;

import static io.millrace.metadata.controller.TestController.topic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.NewConfigs;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ConfigCommand.ReplaceConfigs;
import io.millrace.metadata.command.ControllerResponse.AlteredConfigs;
import io.millrace.metadata.command.ControllerResponse.ConfigsAltered;
import io.millrace.metadata.command.TopicCommand.CreateTopics;
import io.millrace.metadata.command.TopicCommand.CreationDefaults;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ConfigChangesTest {

    private static final ConfigResource ORDERS = ConfigResource.topic("orders");

    private final TestController cluster = TestController.withNodes(1);

    ConfigChangesTest() {
        cluster.execute(new CreateTopics(List.of(topic("orders", 1, 1)), new CreationDefaults(4, -1), 0, false));
    }

    /// A controller of an older release would not obey them.
    @Test
    void aNodeIsNotCordonedOrEmptiedBeforeTheUpgradeIsComplete() {
        var node = ConfigResource.broker(1);
        for (var setting : List.of("cordoned.log.dirs=*", "replicas.move.to=any")) {
            var parts = setting.split("=", -1);
            var refused = ((ConfigsAltered) cluster.set(node, parts[0], parts[1]))
                    .resources()
                    .getFirst();
            assertEquals(Errors.UNSUPPORTED_VERSION, refused.code());
            assertTrue(
                    String.valueOf(refused.message()).endsWith("type `millrace cluster upgrade`."), refused::toString);
        }
        assertEquals(Map.of(), cluster.image().config(node));
    }

    /// A leader of an older release would go on delivering.
    @Test
    void aQueueIsNotPausedBeforeTheUpgradeIsComplete() {
        var queue = ConfigResource.group("jobs");
        var refused = (ConfigsAltered) cluster.set(queue, "share.paused", "true");
        assertEquals(Errors.UNSUPPORTED_VERSION, refused.resources().getFirst().code());

        var upgraded = TestController.createWithNodes(1);
        upgraded.set(queue, "share.paused", "true");
        assertEquals(Map.of("share.paused", "true"), upgraded.image().config(queue));
    }

    @Test
    void notAllNodesCanBeEmptied() {
        var upgraded = TestController.createWithNodes(1, 2);
        var refused = (ConfigsAltered) upgraded.set(ConfigResource.ALL_BROKERS, "replicas.move.to", "any");
        assertEquals(Errors.INVALID_CONFIG, refused.resources().getFirst().code());
    }

    @Test
    void settingsAreSetAndUnset() {
        assertAccepted(
                ORDERS,
                new ConfigEdit("retention.ms", Op.SET, "5"),
                new ConfigEdit("segment.bytes", Op.SET, "2000000"));
        assertAccepted(
                ORDERS, new ConfigEdit("retention.ms", Op.DELETE, null), new ConfigEdit("segment.ms", Op.DELETE, null));
        assertEquals(Map.of("segment.bytes", "2000000"), cluster.image().config(ORDERS));
    }

    /// Its partitions still have to end transactions with delayed records.
    @Test
    void aTopicRemembersThatRecordsCouldBeDelayed() {
        var upgraded = TestController.createWithNodes(1);
        upgraded.execute(new CreateTopics(List.of(topic("orders", 1, 1)), new CreationDefaults(4, -1), 0, false));
        upgraded.apply(List.of(new ConfigSet(ORDERS, "delivery.delay", "on")));
        upgraded.execute(new AlterConfigs(
                List.of(new ConfigEdits(ORDERS, List.of(new ConfigEdit("delivery.delay", Op.DELETE, null)))), false));
        assertEquals("off", upgraded.image().config(ORDERS).get("delivery.delay"));
        upgraded.execute(new ReplaceConfigs(List.of(new NewConfigs(ORDERS, List.of())), false));
        assertEquals("off", upgraded.image().config(ORDERS).get("delivery.delay"));
    }

    @Test
    void valuesAreStoredWithoutBlanksAndCapitals() {
        assertAccepted(
                ORDERS,
                new ConfigEdit("retention.ms", Op.SET, "5 "),
                new ConfigEdit("preallocate", Op.SET, "FALSE"),
                new ConfigEdit("cleanup.policy", Op.SET, "delete, compact"));
        assertEquals(
                Map.of("retention.ms", "5", "preallocate", "false", "cleanup.policy", "delete,compact"),
                cluster.image().config(ORDERS));
    }

    @Test
    void appendAndSubtractStartFromTheDefault() {
        assertAccepted(ORDERS, new ConfigEdit("cleanup.policy", Op.APPEND, "compact,delete"));
        assertEquals(Map.of("cleanup.policy", "delete,compact"), cluster.image().config(ORDERS));
        assertAccepted(ORDERS, new ConfigEdit("cleanup.policy", Op.SUBTRACT, "delete"));
        assertEquals(Map.of("cleanup.policy", "compact"), cluster.image().config(ORDERS));
        assertRefused(
                Errors.INVALID_CONFIG,
                "Can't APPEND to key retention.ms because its type is not LIST.",
                ORDERS,
                new ConfigEdit("retention.ms", Op.APPEND, "5"));
    }

    /// Tools of Kafka do not know `durability`, but see `flush.messages=1` for a topic with `durability=fsync`.
    @Test
    void durabilityReplacesFlushMessagesButNotTheReverse() {
        var fsync = new ConfigEdit("durability", Op.SET, "fsync");
        assertAccepted(ORDERS, fsync);
        assertAccepted(ORDERS, new ConfigEdit("flush.messages", Op.DELETE, null));
        assertEquals(Map.of("durability", "fsync"), cluster.image().config(ORDERS));

        assertAccepted(ORDERS, fsync);
        assertAccepted(ORDERS, new ConfigEdit("flush.messages", Op.SET, "1000"));
        assertEquals(
                Map.of("durability", "fsync", "flush.messages", "1000"),
                cluster.image().config(ORDERS));

        assertAccepted(ORDERS, new ConfigEdit("flush.messages", Op.SET, "1"));
        assertAccepted(ORDERS, new ConfigEdit("durability", Op.SET, "page-cache"));
        assertEquals(Map.of("durability", "page-cache"), cluster.image().config(ORDERS));

        assertAccepted(ORDERS, new ConfigEdit("flush.messages", Op.SET, "9"));
        assertEquals(
                Map.of("durability", "page-cache", "flush.messages", "9"),
                cluster.image().config(ORDERS));
    }

    @Test
    void aReplacementThroughAnOlderNodeKeepsWhatKafkaDoesNotHave() {
        assertAccepted(ORDERS, new ConfigEdit("schema.validation", Op.SET, "id"));
        assertEquals(
                Errors.NONE, replace(ORDERS, new ConfigEntry("segment.ms", "7")).code());
        assertEquals(
                Map.of("schema.validation", "id", "segment.ms", "7"),
                cluster.image().config(ORDERS));
    }

    @Test
    void oldAlterConfigsReplacesEverything() {
        assertAccepted(ORDERS, new ConfigEdit("retention.ms", Op.SET, "5"));
        assertEquals(
                Errors.NONE, replace(ORDERS, new ConfigEntry("segment.ms", "7")).code());
        assertEquals(Map.of("segment.ms", "7"), cluster.image().config(ORDERS));

        assertEquals(
                new AlteredConfigs(ORDERS, Errors.INVALID_REQUEST, "Null value not supported for : segment.ms"),
                replace(ORDERS, new ConfigEntry("segment.ms", null)));
    }

    @Test
    void changesOfAResourceAreAtomic() {
        assertRefused(
                Errors.INVALID_CONFIG,
                "Unknown topic config name: retention.mz; did you mean retention.ms?",
                ORDERS,
                new ConfigEdit("segment.ms", Op.SET, "7"),
                new ConfigEdit("retention.mz", Op.SET, "5"));
        assertEquals(Map.of(), cluster.image().config(ORDERS));
    }

    @Test
    void conflictingSettingsAreRejected() {
        assertAccepted(ORDERS, new ConfigEdit("max.compaction.lag.ms", Op.SET, "5"));
        assertRefused(
                Errors.INVALID_CONFIG,
                "conflict topic config setting min.compaction.lag.ms (6) > max.compaction.lag.ms (5)",
                ORDERS,
                new ConfigEdit("min.compaction.lag.ms", Op.SET, "6"));
    }

    @Test
    void compactedTopicsKeepWhatConsumersHaveConsumed() {
        var consumers = new ConfigEdit("retention.consumers", Op.SET, "billing,audit");
        var compact = new ConfigEdit("cleanup.policy", Op.SET, "compact,delete");
        var message = "A topic with cleanup.policy=compact cannot have retention.consumers.";
        assertRefused(Errors.INVALID_CONFIG, message, ORDERS, compact, consumers);
        assertAccepted(ORDERS, consumers);
        assertRefused(Errors.INVALID_CONFIG, message, ORDERS, compact);
        assertAccepted(ORDERS, compact, new ConfigEdit("retention.consumers", Op.DELETE, null));
        assertRefused(
                Errors.INVALID_CONFIG,
                "Invalid value for configuration retention.consumers: '*,audit' must be a list of up to 100 groups, or"
                        + " *",
                ORDERS,
                new ConfigEdit("retention.consumers", Op.SET, "*,audit"));
    }

    @Test
    void theResourceMustExist() {
        var set = new ConfigEdit("retention.ms", Op.SET, "5");
        assertRefused(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                "The topic 'nothing' does not exist.",
                ConfigResource.topic("nothing"),
                set);
        assertRefused(
                Errors.INVALID_REQUEST, "Default topic resources are not allowed.", ConfigResource.topic(""), set);
        assertRefused(Errors.BROKER_ID_NOT_REGISTERED, "No node with id 9 found.", ConfigResource.broker(9), set);
        assertRefused(Errors.INVALID_REQUEST, "Invalid negative broker ID.", ConfigResource.broker(-1), set);
        assertRefused(
                Errors.INVALID_REQUEST,
                "Unable to parse broker name as a base 10 number.",
                new ConfigResource(ConfigResource.Kind.BROKER, "one"),
                set);
        assertRefused(
                Errors.INVALID_REQUEST, "Default group resources are not allowed.", ConfigResource.group(""), set);
        assertRefused(
                Errors.INVALID_REQUEST,
                "Subscription name can't be empty",
                new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, ""),
                set);
    }

    @Test
    void everyTypeOfResourceHasItsOwnSettings() {
        assertAccepted(ConfigResource.ALL_BROKERS, new ConfigEdit("log.retention.ms", Op.SET, "5"));
        assertAccepted(ConfigResource.broker(1), new ConfigEdit("log.retention.ms", Op.SET, "6"));
        assertAccepted(ConfigResource.group("g"), new ConfigEdit("consumer.session.timeout.ms", Op.SET, "50000"));
        var metrics = new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, "m");
        assertAccepted(metrics, new ConfigEdit("interval.ms", Op.SET, "1000"));
        assertRefused(
                Errors.INVALID_CONFIG,
                "Unknown group config name: consumer.session.timeout.m; did you mean consumer.session.timeout.ms?",
                ConfigResource.group("g"),
                new ConfigEdit("consumer.session.timeout.m", Op.SET, "50000"));
        assertRefused(
                Errors.INVALID_REQUEST,
                "Cannot update these configs dynamically: node.id; start the server with another value",
                ConfigResource.ALL_BROKERS,
                new ConfigEdit("node.id", Op.SET, "6"));
        assertRefused(
                Errors.INVALID_REQUEST,
                "Unknown broker config name: log.retention.mz; did you mean log.retention.ms?",
                ConfigResource.ALL_BROKERS,
                new ConfigEdit("log.retention.mz", Op.SET, "6"));
        assertEquals(
                Errors.INVALID_REQUEST,
                alter(ConfigResource.ALL_BROKERS, new ConfigEdit("log.index.interval.bytes", Op.SET, "never"))
                        .code());
        assertEquals(
                Errors.INVALID_REQUEST,
                alter(metrics, new ConfigEdit("interval.ms", Op.SET, "1")).code());
        assertEquals(
                Errors.INVALID_CONFIG,
                alter(metrics, new ConfigEdit("match", Op.SET, "nobody=.*")).code());
        assertEquals("5", cluster.image().config(ConfigResource.ALL_BROKERS).get("log.retention.ms"));
    }

    @Test
    void minInSyncReplicasCannotBeSetForOneBroker() {
        var two = new ConfigEdit("min.insync.replicas", Op.SET, "2");
        assertRefused(
                Errors.INVALID_CONFIG,
                "Broker-level min.insync.replicas cannot be altered: all nodes must agree on it. Set it for the topic,"
                        + " or for the cluster as the default of all brokers.",
                ConfigResource.broker(1),
                two);
        assertEquals(
                Errors.INVALID_CONFIG,
                replace(ConfigResource.broker(1), new ConfigEntry("min.insync.replicas", "2"))
                        .code());
        assertEquals(Map.of(), cluster.image().config(ConfigResource.broker(1)));
        assertAccepted(ORDERS, two);
        assertAccepted(ConfigResource.ALL_BROKERS, two);
    }

    @Test
    void malformedRequestsAreRejectedAsByKafka() {
        assertRefused(
                Errors.INVALID_REQUEST,
                "Error due to duplicate config keys",
                ORDERS,
                new ConfigEdit("retention.ms", Op.SET, "5"),
                new ConfigEdit("retention.ms", Op.SET, "6"));
        assertRefused(
                Errors.INVALID_REQUEST,
                "Null value not supported for : retention.ms, segment.ms",
                ORDERS,
                new ConfigEdit("retention.ms", Op.SET, null),
                new ConfigEdit("segment.ms", Op.APPEND, null));
        assertRefused(
                Errors.INVALID_CONFIG,
                "The configuration value cannot be added because it exceeds the maximum value size of 32767 bytes.",
                ORDERS,
                new ConfigEdit("follower.replication.throttled.replicas", Op.SET, "1:1," + "1".repeat(32767)));
        var edits = new ConfigEdits(ORDERS, List.of(new ConfigEdit("retention.ms", Op.SET, "5")));
        var response = (ConfigsAltered) cluster.execute(new AlterConfigs(List.of(edits, edits), false));
        assertEquals(
                List.of("Each resource must appear at most once.", "Each resource must appear at most once."),
                response.resources().stream().map(AlteredConfigs::message).toList());
        assertTrue(cluster.image().config(ORDERS).isEmpty());
    }

    @Test
    void validateOnlyChangesNothing() {
        var edits = new ConfigEdits(ORDERS, List.of(new ConfigEdit("retention.ms", Op.SET, "5")));
        var decided = cluster.decide(new AlterConfigs(List.of(edits), true));
        assertEquals(List.of(), decided.records());
        assertEquals(
                Errors.NONE,
                ((ConfigsAltered) decided.response()).resources().get(0).code());
    }

    @Test
    void anUnchangedSettingNeedsNoRecord() {
        assertAccepted(ORDERS, new ConfigEdit("retention.ms", Op.SET, "5"));
        var edits = new ConfigEdits(ORDERS, List.of(new ConfigEdit("retention.ms", Op.SET, "5")));
        assertEquals(
                List.of(),
                cluster.decide(new AlterConfigs(List.of(edits), false)).records());
    }

    /// An earlier release may have accepted them.
    @Test
    void storedSettingsThatAreNotValidDoNotPreventOtherChanges() {
        var node = ConfigResource.broker(1);
        var group = ConfigResource.group("billing");
        cluster.apply(List.of(
                new ConfigSet(node, "num.partitions", "7"),
                new ConfigSet(node, "min.insync.replicas", "2"),
                new ConfigSet(group, "share.delivery.count.limit", "99")));
        assertAccepted(node, new ConfigEdit("log.retention.ms", Op.SET, "5"));
        assertAccepted(group, new ConfigEdit("share.session.timeout.ms", Op.SET, "50000"));
        assertAccepted(node, new ConfigEdit("num.partitions", Op.DELETE, null));
        assertEquals(
                Map.of("min.insync.replicas", "2", "log.retention.ms", "5"),
                cluster.image().config(node));
        assertEquals(
                Errors.INVALID_REQUEST,
                alter(node, new ConfigEdit("num.partitions", Op.SET, "7")).code());
    }

    private void assertAccepted(ConfigResource of, ConfigEdit... edits) {
        assertEquals(new AlteredConfigs(of, Errors.NONE, null), alter(of, edits));
    }

    private void assertRefused(Errors code, String message, ConfigResource of, ConfigEdit... edits) {
        assertEquals(new AlteredConfigs(of, code, message), alter(of, edits));
    }

    private AlteredConfigs alter(ConfigResource of, ConfigEdit... edits) {
        var response = cluster.execute(new AlterConfigs(List.of(new ConfigEdits(of, List.of(edits))), false));
        return ((ConfigsAltered) response).resources().get(0);
    }

    private AlteredConfigs replace(ConfigResource of, ConfigEntry... entries) {
        var response = cluster.execute(new ReplaceConfigs(List.of(new NewConfigs(of, List.of(entries))), false));
        return ((ConfigsAltered) response).resources().get(0);
    }
}
