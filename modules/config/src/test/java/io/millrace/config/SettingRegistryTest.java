package io.millrace.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.config.SettingRegistry.Accepted;
import io.millrace.config.SettingRegistry.Known;
import io.millrace.config.SettingRegistry.Scope;
import io.millrace.config.SettingRegistry.Unknown;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingRegistryTest {

    @Test
    void settingsWithAnEffectAreKnown() {
        assertEquals(new Known(ServerSettings.NUM_PARTITIONS), SettingRegistry.find(Scope.SERVER, "num.partitions"));
        assertEquals(new Known(TopicSettings.SEGMENT_BYTES), SettingRegistry.find(Scope.TOPIC, "segment.bytes"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zookeeper.metadata.migration.enable.not",
                "listener.name.",
                "Num.Partitions",
                "log.retention",
                ""
            })
    void otherNamesAreUnknown(String name) {
        assertInstanceOf(Unknown.class, SettingRegistry.find(Scope.SERVER, name));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "num.replica.fetchers",
                "ssl.provider",
                "metrics.jmx.include",
                "replica.alter.log.dirs.io.max.bytes.per.second",
                "listener.name.ssl.keystore.location",
                "listener.name.external.ssl.provider",
                "listener.name.internal.scram-sha-256.sasl.jaas.config",
                "config.providers.file.class",
                "rsm.config.bucket",
                "unclean.leader.election.interval.ms",
                "internal.metadata.log.segment.bytes"
            })
    void otherNamesOfKafkaAreAccepted(String name) {
        assertInstanceOf(Accepted.class, SettingRegistry.find(Scope.SERVER, name));
    }

    @Test
    void settingsForTlsMayBelongToOneListener() {
        var name = "listener.name.external.ssl.client.auth";
        assertEquals(
                new Known(TlsSettings.CLIENT_AUTH.withName(name)).key().name(),
                assertInstanceOf(Known.class, SettingRegistry.find(Scope.SERVER, name))
                        .key()
                        .name());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssl.keystore.key",
                "listener.name.external.ssl.key.password",
                "listener.name.external.plain.sasl.jaas.config",
                "delegation.token.secret.key"
            })
    void secretsAreMarked(String name) {
        assertEquals(ConfigKey.Type.PASSWORD, SettingRegistry.describedKey(name).type());
    }

    @Test
    void acceptedNamesWithATypeAreStillValidated() {
        var found = assertInstanceOf(Accepted.class, SettingRegistry.find(Scope.TOPIC, "preallocate"));
        assertEquals(TopicSettings.PREALLOCATE, found.key());
        assertNull(assertInstanceOf(Accepted.class, SettingRegistry.find(Scope.SERVER, "num.replica.fetchers"))
                .key());
    }

    @ParameterizedTest
    @CsvSource({
        "SERVER, num.partition, num.partitions",
        "SERVER, log.retnetion.hours, log.retention.hours",
        "SERVER, retention.hours, log.retention.hours",
        "SERVER, roll.ms, log.roll.ms",
        "SERVER, LOG_DIRS, log.dirs",
        "SERVER, KAFKA_ADVERTISED_LISTENERS, advertised.listeners",
        "SERVER, kafka.log.retention.ms, log.retention.ms",
        "SERVER, auto.create.topic.enable, auto.create.topics.enable",
        "SERVER, offsets.topic.num.partition, offsets.topic.num.partitions",
        "SERVER, http-listen, http.listen",
        "TOPIC, log.segment.bytes, segment.bytes",
        "TOPIC, retention.mss, retention.ms",
        "TOPIC, cleanup.polcy, cleanup.policy",
        "GROUP, session.timeout.ms, share.session.timeout.ms",
        "SERVER, log.retention, log.retention.ms",
        "CLIENT_METRICS, interval, interval.ms"
    })
    void theMostSimilarNameIsSuggested(Scope of, String given, String meant) {
        assertEquals(new Unknown(given, meant), SettingRegistry.find(of, given));
    }

    @ParameterizedTest
    @ValueSource(strings = {"completely.different.thing", "x", "Schöne Grüße"})
    void nonsenseGetsNoSuggestion(String given) {
        assertEquals(new Unknown(given, null), SettingRegistry.find(Scope.SERVER, given));
    }

    @Test
    void veryLongNamesGetNoSuggestion() {
        assertEquals(
                null,
                SpellingSuggestion.suggest("num.partitions".repeat(100_000), SettingRegistry.names(Scope.SERVER)));
    }

    @Test
    void aTopicSettingIsAcceptedForTheServerWithAHint() {
        var found = assertInstanceOf(Accepted.class, SettingRegistry.findForServer("retention.ms"));
        assertEquals(
                "is a setting of topics and has no effect here; the default of all topics is log.retention.ms",
                found.reason());
        assertInstanceOf(Accepted.class, SettingRegistry.findForServer("share.session.timeout.ms"));
        assertInstanceOf(Accepted.class, SettingRegistry.findForServer("interval.ms"));
        assertInstanceOf(Known.class, SettingRegistry.findForServer("compression.type"));
        assertEquals(
                "is not a setting; did you mean log.dirs?",
                assertInstanceOf(Unknown.class, SettingRegistry.findForServer("log.dirz"))
                        .reason());
    }

    @Test
    void noCurrentSettingOfKafkaIsReportedAsRemoved() {
        var wrong = SettingRegistry.names(Scope.SERVER).stream()
                .filter(name -> RemovedKafkaSettings.hintFor(name).isPresent())
                .toList();
        assertEquals(java.util.List.of(), wrong);
    }
}
