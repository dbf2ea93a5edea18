package io.millrace.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.millrace.config.DerivedDefaults.HostResources;
import io.millrace.config.DescribedSetting.Synonym;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayeredServerConfigTest {

    private static final HostResources LAPTOP = new HostResources(4, 1L << 30, 1_024, true, 1);

    @ParameterizedTest
    @CsvSource({
        "node.id, 1, log.retention.hours, 168",
        "node.id, 1, log.retention.minutes, 10080",
        "node.id, 1, log.roll.hours, 24",
        "node.id, 1, log.roll.jitter.hours, 0",
        "log.retention.ms, 1000, log.retention.hours, 1",
        "log.retention.ms, -1, log.retention.hours, -1",
        "log.retention.ms, 9223372036854775807, log.retention.hours, 2147483647",
        "log.retention.ms, soon, log.retention.hours, 168",
        "log.retention.hours, 2, log.retention.ms, 7200000"
    })
    void everyUnitHasTheTimeThatIsInEffect(String configured, String value, String name, String expected) {
        var key = Objects.requireNonNull(SettingRegistry.key(SettingRegistry.Scope.SERVER, name));
        var described =
                LayeredServerConfig.of(Map.of(configured, value), LAPTOP).describe(key);
        assertEquals(expected, described.text());
        assertEquals(
                LayeredServerConfig.of(Map.of(), LAPTOP).describe(key).text(),
                described.synonyms().getLast().text());
    }

    @Test
    void aTopicUsesTheHighestLayerAndThereTheFinestUnit() {
        var start = Map.of("log.retention.hours", "2", "log.retention.minutes", "90", "log.roll.hours", "1");
        var layers = LayeredServerConfig.of(start, LAPTOP);
        assertEquals(Duration.ofMinutes(90), layers.topicDefaults().get(TopicSettings.RETENTION));
        assertEquals(Duration.ofHours(1), layers.topicDefaults().get(TopicSettings.SEGMENT_MS));

        var changed = layers.withDynamicConfigs(Map.of(), Map.of("log.retention.ms", "-1"), 1);
        assertEquals(Duration.ofMillis(-1), changed.topicDefaults().get(TopicSettings.RETENTION));

        var own = changed.topicDefaults().overriddenBy(Map.of("retention.ms", "7"));
        assertEquals(Duration.ofMillis(7), own.get(TopicSettings.RETENTION));
    }

    @Test
    void topicSettingsAreDescribedWithTheirSource() {
        var layers = new LayeredServerConfig(
                Map.of("log.retention.ms", "5000"),
                Map.of("log.retention.ms", "6000"),
                Map.of("log.retention.hours", "2", "message.max.bytes", "99"),
                LAPTOP);

        var retention = layers.describeTopic(TopicSettings.RETENTION, Map.of());
        assertEquals("5000", retention.text());
        assertEquals(ConfigSource.NODE, retention.source());
        assertEquals(
                List.of(
                        new Synonym("log.retention.ms", "5000", ConfigSource.NODE),
                        new Synonym("log.retention.ms", "6000", ConfigSource.CLUSTER),
                        new Synonym("log.retention.hours", "2", ConfigSource.STARTUP),
                        new Synonym("log.retention.ms", "604800000", ConfigSource.DEFAULT)),
                retention.synonyms());

        var size = layers.describeTopic(TopicSettings.MAX_MESSAGE_BYTES, Map.of("max.message.bytes", "1"));
        assertEquals(ConfigSource.TOPIC, size.source());
        assertEquals("1", size.text());
        assertEquals(3, size.synonyms().size());

        var fromStart = layers.describeTopic(TopicSettings.MAX_MESSAGE_BYTES, Map.of());
        assertEquals("99", fromStart.text());
        assertEquals(ConfigSource.STARTUP, fromStart.source());

        var nobody = layers.describeTopic(TopicSettings.SEGMENT_BYTES, Map.of());
        assertEquals("134217728", nobody.text());
        assertEquals(true, nobody.isDefault());
    }

    @Test
    void hoursAreConvertedForTheTopicButNotInTheSynonyms() {
        var layers = LayeredServerConfig.of(Map.of("log.retention.hours", "2"), LAPTOP);
        var retention = layers.describeTopic(TopicSettings.RETENTION, Map.of());
        assertEquals("7200000", retention.text());
        assertEquals(
                new Synonym("log.retention.hours", "2", ConfigSource.STARTUP),
                retention.synonyms().getFirst());
    }

    @Test
    void serverSettingsAreDescribedWithTheirSource() {
        var layers = LayeredServerConfig.of(Map.of("num.partitions", "9"), LAPTOP);
        var given = layers.describe(ServerSettings.NUM_PARTITIONS);
        assertEquals("9", given.text());
        assertEquals(ConfigSource.STARTUP, given.source());
        assertEquals(4, ConfigSource.STARTUP.id());

        var derived = layers.describe(ServerSettings.NETWORK_THREADS);
        assertEquals("4", derived.text());
        assertEquals(ConfigSource.DEFAULT, derived.source());
        assertEquals(4, layers.values().get(ServerSettings.NETWORK_THREADS));

        var unset = TopicDefaults.of("retention.ms").getLast().key();
        assertEquals("168", layers.describe(unset).text());
        assertNull(layers.describe(ConfigKey.ofInt("optional", 1).optional()).text());
        assertEquals("", layers.describe(ServerSettings.BROKER_RACK).text());
    }

    @Test
    void groupSettingsHaveNoServerDefaults() {
        var key = GroupSettings.ALL.getFirst();
        assertEquals(
                ConfigSource.GROUP,
                LayeredServerConfig.describeResource(key, Map.of(key.name(), "5"), ConfigSource.GROUP)
                        .source());
        assertEquals(
                "1000",
                LayeredServerConfig.describeResource(key, Map.of(), ConfigSource.GROUP)
                        .text());
    }

    @Test
    void everyDerivedDefaultExistsAndIsValid() {
        for (var here : List.of(
                LAPTOP,
                new HostResources(1, 1, 0, false, 1),
                new HostResources(5_000, Long.MAX_VALUE, Long.MAX_VALUE, true, 100))) {
            var derived = LayeredServerConfig.of(Map.of(), here).values().texts();
            var marked = ServerSettings.ALL.stream()
                    .filter(key -> !key.documentation().derivation().isEmpty())
                    .collect(Collectors.toMap(ConfigKey::name, key -> key));
            assertEquals(new TreeSet<>(marked.keySet()), new TreeSet<>(derived.keySet()));
            marked.forEach((name, key) -> key.parse(String.valueOf(derived.get(name))));
        }
    }

    @Test
    void aSingleNodeOnLoopbackHasDefaultsForDevelopment() {
        var values = LayeredServerConfig.of(Map.of(), LAPTOP).values();
        assertEquals(0, values.get(CoordinatorSettings.GROUP_INITIAL_DELAY_MS));
        assertEquals(512, values.get(ServerSettings.MAX_CONNECTIONS));
        assertEquals(1, values.get(CoordinatorSettings.OFFSETS_REPLICATION));
        assertEquals((1L << 30) / 10, values.get(ServerSettings.QUEUED_MAX_BYTES));

        var rack = LayeredServerConfig.of(Map.of(), new HostResources(64, 64L << 30, 1 << 20, false, 5))
                .values();
        assertEquals(3, rack.get(ServerSettings.REPLICATION_FACTOR));
        assertEquals(10_000, rack.get(ServerSettings.MAX_CONNECTIONS));
        assertEquals(9_000, rack.get(ServerSettings.MAX_CONNECTIONS_PER_IP));
    }

    /// Programs let the broker create their topics, and read or write only partition 0 of them: signals of
    /// Debezium would be lost in others.
    @Test
    void topicsThatTheServerCreatesAreKafkas() {
        for (var nodes : List.of(1, 5)) {
            var server = LayeredServerConfig.of(Map.of(), new HostResources(4, 1L << 30, 0, false, nodes))
                    .values();
            assertEquals(true, server.get(ServerSettings.AUTO_CREATE_TOPICS));
            assertEquals(1, server.get(ServerSettings.NUM_PARTITIONS));
        }
    }
}
