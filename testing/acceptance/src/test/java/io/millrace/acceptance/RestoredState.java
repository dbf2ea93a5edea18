package io.millrace.acceptance;

import static io.millrace.acceptance.TestTopics.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/// One of each thing that a restore brings back.
final class RestoredState {

    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final List<String> VALUES = List.of("o0", "o1", "o2");

    private static final TopicPartition LOCAL = new TopicPartition("local", 0);
    private static final String SCHEMA = "{\"type\":\"string\"}";
    private static final ClientQuotaEntity ADA = new ClientQuotaEntity(Map.of("user", "ada"));

    private final String clusterId;
    private final Uuid ordersId;
    private final int schemaId;

    /// Creates all of it, the records last.
    RestoredState(BrokerProcess node) throws Exception {
        try (var admin = node.admin();
                var producer = node.producer(Map.of())) {
            clusterId = get(admin.describeCluster().clusterId());
            var created = admin.createTopics(List.of(
                    topic("orders", Map.of("retention.ms", "-1", "min.insync.replicas", "2")),
                    topic("local", Map.of("remote.storage.enable", "false"))));
            get(created.all());
            ordersId = get(created.topicId("orders"));
            get(admin.createTopics(List.of(new NewTopic("orders.eu", Optional.empty(), Optional.empty())
                            .configs(Map.of("view.source", "orders", "view.filter", "region = 'eu'"))))
                    .all());
            createUser(admin);
            schemaId =
                    SchemaRequests.id(SchemaRequests.register(node.httpUri("/subjects/orders-value/versions"), SCHEMA));
            get(admin.alterConsumerGroupOffsets(
                            "billing",
                            Map.of(ORDERS, new OffsetAndMetadata(2, "note"), LOCAL, new OffsetAndMetadata(1)))
                    .all());
            get(admin.alterShareGroupOffsets("workers", Map.of(ORDERS, 1L)).all());
            producer.send(new ProducerRecord<>("local", "lost")).get();
            for (var value : VALUES) {
                var record = new ProducerRecord<String, String>("orders", value);
                record.headers().add("region", (value.equals("o1") ? "eu" : "us").getBytes(UTF_8));
                producer.send(record).get();
            }
        }
    }

    static NewTopic topic(String name, Map<String, String> settings) {
        return new NewTopic(name, Optional.of(1), Optional.empty()).configs(settings);
    }

    private static void createUser(Admin admin) {
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        get(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("ada", credential, "ada-secret")))
                .all());
        var orders = new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL);
        get(admin.createAcls(List.of(new AclBinding(
                        orders, new AccessControlEntry("User:ada", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all());
        get(admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        ADA, List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 1e6)))))
                .all());
    }

    String clusterId() {
        return clusterId;
    }

    /// Without waiting: a node that clients can reach has everything.
    void assertGroups(BrokerProcess node) {
        try (var admin = node.admin()) {
            assertEquals(
                    Map.of(ORDERS, new OffsetAndMetadata(2, "note"), LOCAL, new OffsetAndMetadata(0)),
                    get(admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata()));
            var shared = get(admin.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo("workers"));
            assertEquals(1, TestTopics.getValue(shared, ORDERS).startOffset());
        }
    }

    /// Everything but the groups.
    void assertIsIn(BrokerProcess node) throws IOException {
        assertEquals(
                schemaId, SchemaRequests.id(SchemaRequests.get(node.httpUri("/subjects/orders-value/versions/1"))));
        try (var admin = node.admin();
                var ada = logIn(node, "ada", "ada-secret")) {
            assertNotEquals(clusterId, get(admin.describeCluster().clusterId()));
            assertEquals(
                    ordersId,
                    TestTopics.getValue(
                                    get(admin.describeTopics(List.of("orders")).allTopicNames()), "orders")
                            .topicId());
            var orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
            assertEquals(
                    "-1",
                    TestTopics.getValue(
                                    get(admin.describeConfigs(List.of(orders)).all()), orders)
                            .get("retention.ms")
                            .value());
            assertEquals(
                    Map.of(ADA, Map.of("consumer_byte_rate", 1e6)),
                    get(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()));
            var visible = get(ada.listTopics().names());
            assertTrue(visible.contains("orders") && !visible.contains("local"), visible::toString);
        }
        assertEquals(VALUES, node.values("orders"));
        assertEquals(List.of("o1"), node.values("orders.eu"));
        assertEquals(List.of(), node.values("local"));
    }

    private static Admin logIn(BrokerProcess node, String user, String password) {
        var login = "%s required username=\"%s\" password=\"%s\";"
                .formatted(ScramLoginModule.class.getName(), user, password);
        return Admin.create(Map.of(
                "bootstrap.servers",
                node.detourBootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                login));
    }
}
