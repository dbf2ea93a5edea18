package io.millrace.acceptance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Sends the queries with which consoles and Kafka's command line tools begin, to a broker without access control,
/// quotas and reassignments. They learn that there is nothing, and do not fail.
@ExtendWith(SharedBroker.class)
@Tag("full")
@Tag("protocol")
class ConsoleQueriesScenario {

    @Test
    void allOperationsAreAuthorized(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "authorized", 1);
        var group = TestTopics.uniqueName("authorized");
        try (var admin = TestTopics.admin(broker)) {
            var offsets = Map.of(new TopicPartition(topic, 0), GroupAdminScenario.committedOffset(0));
            TestTopics.get(admin.alterConsumerGroupOffsets(group, offsets).all());

            var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
            assertEquals(
                    Set.of(
                            AclOperation.CREATE,
                            AclOperation.ALTER,
                            AclOperation.DESCRIBE,
                            AclOperation.CLUSTER_ACTION,
                            AclOperation.DESCRIBE_CONFIGS,
                            AclOperation.ALTER_CONFIGS,
                            AclOperation.IDEMPOTENT_WRITE),
                    TestTopics.get(cluster.authorizedOperations()));
            var topics =
                    admin.describeTopics(List.of(topic), new DescribeTopicsOptions().includeAuthorizedOperations(true));
            assertEquals(
                    Set.of(
                            AclOperation.READ,
                            AclOperation.WRITE,
                            AclOperation.CREATE,
                            AclOperation.DELETE,
                            AclOperation.ALTER,
                            AclOperation.DESCRIBE,
                            AclOperation.DESCRIBE_CONFIGS,
                            AclOperation.ALTER_CONFIGS),
                    TestTopics.getValue(TestTopics.get(topics.allTopicNames()), topic)
                            .authorizedOperations());
            var groups = admin.describeConsumerGroups(
                    List.of(group), new DescribeConsumerGroupsOptions().includeAuthorizedOperations(true));
            assertEquals(
                    Set.of(
                            AclOperation.READ,
                            AclOperation.DELETE,
                            AclOperation.DESCRIBE,
                            AclOperation.DESCRIBE_CONFIGS,
                            AclOperation.ALTER_CONFIGS),
                    TestTopics.getValue(TestTopics.get(groups.all()), group).authorizedOperations());
        }
    }

    /// Kafka has the same features at the same levels, and more.
    @Test
    void theFeaturesOfTheClusterAreDescribed(BrokerProcess broker) {
        try (var admin = TestTopics.admin(broker)) {
            var features = TestTopics.get(admin.describeFeatures().featureMetadata());
            var expected = Map.of(
                    "metadata.version", 33,
                    "group.version", 1,
                    "transaction.version", 2,
                    "eligible.leader.replicas.version", 1);
            expected.forEach((name, level) -> {
                var range = new FinalizedVersionRange(level.shortValue(), level.shortValue());
                assertEquals(range, features.finalizedFeatures().get(name), name);
                var supported = TestTopics.getValue(features.supportedFeatures(), name);
                assertTrue(supported.minVersion() <= level && level <= supported.maxVersion(), name + supported);
            });
            assertTrue(features.finalizedFeaturesEpoch().isPresent());
        }
    }

    @Test
    void aclsAreDisabled(BrokerProcess broker) {
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:ada", "*", AclOperation.READ, AclPermissionType.ALLOW));
        try (var admin = TestTopics.admin(broker)) {
            for (var request : List.of(
                    admin.describeAcls(AclBindingFilter.ANY).values(),
                    admin.createAcls(List.of(acl)).all(),
                    admin.deleteAcls(List.of(acl.toFilter())).all())) {
                var failure = assertInstanceOf(SecurityDisabledException.class, AdminScenario.failureOf(request));
                assertTrue(
                        String.valueOf(failure.getMessage()).contains("No Authorizer is configured"),
                        failure::toString);
            }
        }
    }

    @Test
    void noUserHasCredentials(BrokerProcess broker) {
        try (var admin = TestTopics.admin(broker)) {
            assertEquals(
                    Map.of(),
                    TestTopics.get(admin.describeUserScramCredentials().all()));
            var ada = admin.describeUserScramCredentials(List.of("ada"));
            assertEquals(List.of(), TestTopics.get(ada.users()));
            assertInstanceOf(ResourceNotFoundException.class, AdminScenario.failureOf(ada.description("ada")));
            assertInstanceOf(
                    UnsupportedByAuthenticationException.class,
                    AdminScenario.failureOf(admin.describeDelegationToken().delegationTokens()));
        }
    }

    @Test
    void thereAreNoQuotasAndNoReassignments(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "at-rest", 1);
        var user = ClientQuotaFilterComponent.ofEntityType(ClientQuotaEntity.USER);
        var ip = ClientQuotaFilterComponent.ofDefaultEntity(ClientQuotaEntity.IP);
        try (var admin = TestTopics.admin(broker)) {
            for (var filter : List.of(ClientQuotaFilter.all(), ClientQuotaFilter.containsOnly(List.of(user)))) {
                assertEquals(
                        Map.of(),
                        TestTopics.get(admin.describeClientQuotas(filter).entities()));
            }
            assertInstanceOf(
                    InvalidRequestException.class,
                    AdminScenario.failureOf(admin.describeClientQuotas(ClientQuotaFilter.contains(List.of(user, ip)))
                            .entities()));
            assertEquals(
                    Map.of(), TestTopics.get(admin.listPartitionReassignments().reassignments()));
            assertEquals(
                    Map.of(),
                    TestTopics.get(admin.listPartitionReassignments(Set.of(new TopicPartition(topic, 0)))
                            .reassignments()));
        }
    }

    /// Topics and brokers are listed always, groups and client metrics subscriptions if they have settings.
    @Test
    void resourcesWithSettingsAreListed(BrokerProcess broker) {
        var topic = TestTopics.create(broker, "listed", 1);
        var group = TestTopics.uniqueName("listed");
        TestTopics.setGroupConfig(broker, group, "consumer.session.timeout.ms", "50000");
        try (var admin = TestTopics.admin(broker)) {
            var node =
                    TestTopics.get(admin.describeCluster().nodes()).iterator().next();
            assertTrue(listed(admin, Set.of())
                    .containsAll(List.of(
                            new ConfigResource(ConfigResource.Type.TOPIC, topic),
                            new ConfigResource(ConfigResource.Type.BROKER, node.idString()),
                            new ConfigResource(ConfigResource.Type.GROUP, group))));
            assertEquals(
                    Set.of(new ConfigResource(ConfigResource.Type.BROKER, node.idString())),
                    listed(admin, Set.of(ConfigResource.Type.BROKER)));
            assertEquals(Set.of(), listed(admin, Set.of(ConfigResource.Type.CLIENT_METRICS)));
        }
    }

    private static Set<ConfigResource> listed(Admin admin, Set<ConfigResource.Type> types) {
        return Set.copyOf(TestTopics.get(admin.listConfigResources(types, new ListConfigResourcesOptions())
                .all()));
    }

    /// It would otherwise try again until its timeout, without a cause.
    @ParameterizedTest
    @ValueSource(strings = {"PLAIN", "SCRAM-SHA-512"})
    void aClientWithSaslFailsAtOnce(String mechanism, BrokerProcess broker) {
        var module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        var settings = new HashMap<String, Object>(Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                "org.apache.kafka.common.security.%s required username=\"ada\" password=\"secret\";"
                        .formatted(module)));
        try (var admin = Admin.create(settings)) {
            var failure = assertInstanceOf(
                    IllegalSaslStateException.class,
                    AdminScenario.failureOf(admin.describeCluster().clusterId()));
            assertTrue(failure.toString().contains(mechanism), failure::toString);
        }
    }
}
