package io.millrace.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.DynamicConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Compares our definitions of Kafka's settings with the ones in Kafka's own jars.
class KafkaDefinitionsTest {

    private static final List<String> SAMPLES = List.of(
            "",
            "nonsense",
            "true",
            "FALSE",
            "-131073",
            "-131072",
            "-3",
            "-2",
            "-1",
            "0",
            "1",
            "2",
            "4",
            "5",
            "9",
            "10",
            "17",
            "18",
            "22",
            "23",
            "99",
            "100",
            "999",
            "1000",
            "1023",
            "1024",
            "1048575",
            "1048576",
            "2147483639",
            "2147483640",
            "2147483647",
            "2147483648",
            "9223372036854775807",
            "9223372036854775808",
            "-0.1",
            "0.5",
            "1.1",
            "delete",
            "compact",
            "compact,delete",
            "delete,delete",
            "delete,,compact",
            "gzip",
            "GZIP",
            "none",
            "producer",
            "CreateTime",
            "latest",
            "earliest",
            "by_duration:PT1H",
            "by_duration:-PT1H",
            "by_duration:x",
            "read_committed",
            "client_id=a.*",
            "client_id=(",
            "id=x",
            "3600000",
            "3600001",
            "0:1,2:3",
            "*",
            "0-1");

    @ParameterizedTest
    @EnumSource(SettingRegistry.Scope.class)
    void theRegistryHasEveryNameOfKafka(SettingRegistry.Scope of) {
        var missing = new TreeSet<>(KafkaDefinitions.of(of).keySet());
        missing.removeAll(SettingRegistry.names(of));
        assertEquals(Set.of(), missing);
    }

    @Test
    void theRegistryHasNoNameThatKafkaDoesNotHave() {
        assertEquals(
                KafkaDefinitions.of(SettingRegistry.Scope.SERVER).keySet(), new HashSet<>(KafkaSettingNames.SERVER));
        assertEquals(KafkaDefinitions.of(SettingRegistry.Scope.TOPIC).keySet(), new HashSet<>(KafkaSettingNames.TOPIC));
        assertEquals(KafkaDefinitions.of(SettingRegistry.Scope.GROUP).keySet(), new HashSet<>(KafkaSettingNames.GROUP));
        assertEquals(
                KafkaDefinitions.of(SettingRegistry.Scope.CLIENT_METRICS).keySet(),
                new HashSet<>(KafkaSettingNames.CLIENT_METRICS));
        assertEquals(DynamicConfig.Broker.names(), new HashSet<>(KafkaSettingNames.SERVER_DYNAMIC));
    }

    @Test
    void onlyTheseSettingsAreNotKafkas() {
        var ours = new TreeSet<String>();
        for (var of : SettingRegistry.Scope.values()) {
            for (var key : KafkaDefinitions.ours(of))
                if (!KafkaDefinitions.of(of).containsKey(key.name())) ours.add(key.name());
        }
        assertEquals(
                Set.of(
                        "allow.everyone.if.no.acl.found",
                        "certificate.hosts",
                        "client.metrics.enable",
                        "client.metrics.max.series",
                        "cluster.advertise",
                        "cluster.await.second.node",
                        "cluster.balance",
                        "cluster.balance.grace.ms",
                        "cluster.balance.moves",
                        "cluster.demotion.enable",
                        "cluster.demotion.probation.ms",
                        "cluster.listen",
                        "cluster.restored",
                        "cluster.session.timeout.ms",
                        "delivery.log.retention.ms",
                        "delegation.token.master.key",
                        "delivery.delay",
                        "delivery.delay.ms",
                        "delivery.ttl.ms",
                        "partitioner",
                        "partitioner.enforce",
                        "partitions.keep.order",
                        "split.quiet.ms",
                        "split.timeout.ms",
                        "manifest.settings",
                        "split.wait.groups",
                        "durability",
                        "follower.replication.throttled.rate",
                        "http.anonymous.ok",
                        "http.insecure.ok",
                        "http.listen",
                        "http.oidc.issuer",
                        "http.oidc.client.id",
                        "http.oidc.client.secret",
                        "http.oidc.redirect.url",
                        "http.oidc.scopes",
                        "http.oidc.userinfo.enable",
                        "http.oidc.login.parameters",
                        "http.oidc.logout.parameters",
                        "sasl.oauthbearer.fallback.claim.name",
                        "authorizer.groups.claim",
                        "insecure.ok",
                        "volatile.data.ok",
                        "leader.replication.throttled.rate",
                        "leadership.allowed",
                        "link.iam.brokers",
                        "sasl.scram.plain.users.enable",
                        "log.dir.reserve.bytes",
                        "log.durability",
                        "log.record.validation",
                        "process.roles.change",
                        "producer.id.eviction.idle.ms",
                        "log.remote.storage.enable",
                        "log.scrub.bytes.per.second",
                        "log.scrub.interval.ms",
                        "monitoring.listen",
                        "monitoring.token",
                        "metrics.otlp.endpoint",
                        "metrics.otlp.headers",
                        "metrics.otlp.interval.ms",
                        "object.store.access.key.id",
                        "object.store.cache.bytes",
                        "object.store.delete.delay.ms",
                        "object.store.backup.retention.ms",
                        "auto.create.topics.keep.partitions",
                        "object.store.azure.account.key",
                        "object.store.azure.sas.token",
                        "object.store.azure.workload.identity",
                        "object.store.endpoint",
                        "object.store.max.loss.ms",
                        "object.store.path.style",
                        "object.store.proxy",
                        "object.store.ca.file",
                        "object.store.kms.key.id",
                        "object.store.read.only",
                        "object.store.region",
                        "object.store.secret.access.key",
                        "object.store.url",
                        "record.validation",
                        "retention.consumers",
                        "schema.validation",
                        "share.order",
                        "share.paused",
                        "share.priority",
                        "share.queue.resume.offsets",
                        "share.queue.topics",
                        "split.wait",
                        "share.retry.backoff.max.ms",
                        "share.retry.backoff.ms",
                        "replica.catchup.bytes.per.second",
                        "replica.lag.max.bytes",
                        "partition.idle.ms",
                        "election.restart.wait.ms",
                        "replicas.move.to",
                        "replication.factor",
                        "super.users"),
                ours);
    }

    @Test
    void everyTopicAndGroupSettingIsValidated() {
        for (var of : List.of(
                SettingRegistry.Scope.TOPIC, SettingRegistry.Scope.GROUP, SettingRegistry.Scope.CLIENT_METRICS)) {
            var unchecked = new TreeSet<>(KafkaDefinitions.of(of).keySet());
            KafkaDefinitions.ours(of).forEach(key -> unchecked.remove(key.name()));
            unchecked.remove("internal.segment.bytes");
            assertEquals(Set.of(), unchecked);
        }
    }

    @ParameterizedTest
    @EnumSource(SettingRegistry.Scope.class)
    void typesAreKafkas(SettingRegistry.Scope of) {
        for (var key : KafkaDefinitions.ours(of)) {
            var kafka = KafkaDefinitions.of(of).get(key.name());
            if (kafka != null) assertEquals(kafka.type.name(), key.type().name(), key.name());
        }
    }

    @ParameterizedTest
    @EnumSource(SettingRegistry.Scope.class)
    void defaultsAndRangesAreKafkasUnlessDocumented(SettingRegistry.Scope of) {
        var wrong = new ArrayList<String>();
        for (var key : KafkaDefinitions.ours(of)) {
            var kafka = KafkaDefinitions.of(of).get(key.name());
            if (kafka == null) continue;
            var differences = new ArrayList<String>();
            if (!isDefaultInSeveralUnits(key.name())
                    && !KafkaDefinitions.defaultText(kafka).equals(key.defaultText()))
                differences.add("default %s, Kafka's %s".formatted(key.defaultText(), kafka.defaultValue));
            for (var sample : SAMPLES)
                if (!isUnset(key, sample) && accepts(key, sample) != KafkaDefinitions.accepts(of, kafka, sample))
                    differences.add("'%s' is taken here: %s".formatted(sample, accepts(key, sample)));
            boolean says = !key.documentation().differenceFromKafka().isEmpty();
            if (says != !differences.isEmpty())
                wrong.add("%s says it is unlike Kafka: %s; it differs in %s".formatted(key.name(), says, differences));
        }
        assertEquals("", String.join("\n", wrong));
    }

    @Test
    void topicSettingsHaveTheSameServerDefaultsAsInKafka() {
        var kafka = ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS;
        for (var key : TopicSettings.ALL) {
            var ours = TopicDefaults.of(key.name()).stream()
                    .map(twin -> twin.key().name())
                    .toList();
            if (List.of(TopicSettings.DURABILITY, TopicSettings.RECORD_VALIDATION, TopicSettings.REMOTE_STORAGE)
                    .contains(key)) assertEquals(List.of("log." + key.name()), ours);
            else
                assertEquals(
                        kafka.getOrDefault(key.name(), List.of()).stream()
                                .map(ConfigSynonym::name)
                                .toList(),
                        ours,
                        key.name());
        }
    }

    @Test
    void dynamicSettingsAreDynamicInKafkaToo() {
        for (var key : ServerSettings.ALL) {
            if (Set.of(
                            "client.metrics.enable",
                            "cluster.balance",
                            "cluster.balance.grace.ms",
                            "cluster.balance.moves",
                            "cluster.demotion.enable",
                            "cluster.demotion.probation.ms",
                            "election.restart.wait.ms",
                            "leadership.allowed",
                            "log.durability",
                            "log.record.validation",
                            "log.scrub.bytes.per.second",
                            "log.scrub.interval.ms",
                            "replica.catchup.bytes.per.second",
                            "replicas.move.to")
                    .contains(key.name())) continue;
            if (SettingRegistry.isDynamic(key.name()))
                assertEquals(true, DynamicConfig.Broker.names().contains(key.name()), key.name());
        }
        assertEquals(true, SettingRegistry.isDynamic("log.retention.ms"));
        assertEquals(true, SettingRegistry.isDynamic("log.cleaner.threads"));
        assertEquals(true, SettingRegistry.isDynamic("max.connection.creation.rate"));
        assertEquals(true, SettingRegistry.isDynamic("sasl.enabled.mechanisms"));
        assertEquals(true, SettingRegistry.isDynamic("listener.name.external.ssl.keystore.location"));
        assertEquals(false, SettingRegistry.isDynamic("log.retention.hours"));
        assertEquals(false, SettingRegistry.isDynamic("num.partitions"));
        assertEquals(false, SettingRegistry.isDynamic("node.id"));
    }

    /// Kafka has a default for only one setting of each such group, so the resulting value of the topic setting is
    /// compared.
    private static boolean isDefaultInSeveralUnits(String name) {
        return TopicSettings.ALL.stream()
                .map(key -> TopicDefaults.of(key.name()))
                .anyMatch(twins -> twins.size() > 1
                        && twins.stream().anyMatch(twin -> twin.key().name().equals(name)));
    }

    /// Kafka represents an unset value by null, we by an empty text.
    private static boolean isUnset(ConfigKey<?> key, String sample) {
        return sample.isEmpty() && key.defaultText().isEmpty();
    }

    private static boolean accepts(ConfigKey<?> key, String text) {
        try {
            key.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
