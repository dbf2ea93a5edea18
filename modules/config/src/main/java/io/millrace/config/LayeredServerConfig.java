package io.millrace.config;

import io.millrace.model.InsertionOrdered;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The configuration of a server in layers: dynamic settings of this node, dynamic settings of all nodes, the
/// startup configuration, and defaults derived from the machine.
///
/// @param node    from the metadata log, for this node
/// @param cluster from the metadata log, for all nodes
/// @param startup what the server was started with
/// @param host    the machine and the size of the cluster; see [DerivedDefaults]
public record LayeredServerConfig(
        Map<String, String> node,
        Map<String, String> cluster,
        Map<String, String> startup,
        DerivedDefaults.HostResources host) {

    public LayeredServerConfig {
        node = InsertionOrdered.copyOf(node);
        cluster = InsertionOrdered.copyOf(cluster);
        startup = InsertionOrdered.copyOf(startup);
    }

    /// A server without dynamic settings.
    public static LayeredServerConfig of(Map<String, String> startup, DerivedDefaults.HostResources host) {
        return new LayeredServerConfig(Map.of(), Map.of(), startup, host);
    }

    /// A copy with the current dynamic settings from the metadata log.
    ///
    /// @param nodeCount the number of nodes in the cluster that take replicas, at least 1
    public LayeredServerConfig withDynamicConfigs(
            Map<String, String> nodeConfigs, Map<String, String> clusterConfigs, int nodeCount) {
        return new LayeredServerConfig(nodeConfigs, clusterConfigs, startup, host.withNodeCount(nodeCount));
    }

    /// The values of the server settings.
    public ConfigValues values() {
        return ConfigValues.of(DerivedDefaults.of(host))
                .overriddenBy(Map.of(TopicDefaults.REMOTE_STORAGE.name(), Boolean.toString(hasObjectStore())))
                .overriddenBy(startup)
                .overriddenBy(cluster)
                .overriddenBy(node);
    }

    /// What topics inherit, under the topic settings' names and in their units; see [TopicPolicy#inherit].
    public ConfigValues topicDefaults() {
        var defaults = new HashMap<String, String>();
        defaults.put(TopicSettings.REMOTE_STORAGE.name(), defaultText(TopicSettings.REMOTE_STORAGE));
        // logs need it, although topics have no such setting
        var producerExpiration = describe(ServerSettings.PRODUCER_EXPIRATION_MS).text();
        if (producerExpiration != null) defaults.put(ServerSettings.PRODUCER_EXPIRATION_MS.name(), producerExpiration);
        for (var key : TopicSettings.ALL) {
            var serverDefault = serverDefault(key);
            if (serverDefault != null) defaults.put(key.name(), serverDefault.inTopicUnit());
        }
        return ConfigValues.of(defaults);
    }

    /// The value of a server setting and its source.
    public DescribedSetting describe(ConfigKey<?> key) {
        var synonyms = new ArrayList<DescribedSetting.Synonym>();
        addSynonyms(synonyms, key.name());
        var first = synonyms.isEmpty() ? null : synonyms.getFirst();
        var defaultText = toClientText(key, defaultText(key));
        if (defaultText == null)
            defaultText = of(Map.of(), host).fromOtherUnit(key).orElse(null);
        synonyms.add(new DescribedSetting.Synonym(key.name(), defaultText, ConfigSource.DEFAULT));
        return first == null
                ? new DescribedSetting(key, fromOtherUnit(key).orElse(defaultText), ConfigSource.DEFAULT, synonyms)
                : new DescribedSetting(key, first.text(), first.source(), synonyms);
    }

    /// For a setting such as `log.retention.hours`, the time that is in effect, in whichever unit it was given.
    /// Monitoring tools read one unit only, and expect a number.
    private Optional<String> fromOtherUnit(ConfigKey<?> key) {
        for (var topicKey : TopicDefaults.WITH_UNITS) {
            for (var unit : TopicDefaults.of(topicKey.name())) {
                if (!unit.key().name().equals(key.name())) continue;
                var configured = serverDefault(topicKey);
                var text =
                        configured != null && configured.isValid() ? configured.inTopicUnit() : topicKey.defaultText();
                return Optional.of(unit.fromTopicValue(text));
            }
        }
        return Optional.empty();
    }

    /// Whether the node was started with an object store.
    public boolean hasObjectStore() {
        return !startup.getOrDefault(ObjectStoreSettings.URL.name(), "").isEmpty();
    }

    private String defaultText(ConfigKey<?> key) {
        if (key.equals(TopicSettings.REMOTE_STORAGE) || key.equals(TopicDefaults.REMOTE_STORAGE))
            return Boolean.toString(hasObjectStore());
        if (key.documentation().derivation().isEmpty()) return key.defaultText();
        return DerivedDefaults.of(host).getOrDefault(key.name(), key.defaultText());
    }

    /// The value of a topic setting and its source.
    ///
    /// @param topicConfigs the topic's own settings
    public DescribedSetting describeTopic(ConfigKey<?> key, Map<String, String> topicConfigs) {
        var synonyms = new ArrayList<DescribedSetting.Synonym>();
        var configured = topicConfigs.get(key.name());
        if (configured != null) synonyms.add(new DescribedSetting.Synonym(key.name(), configured, ConfigSource.TOPIC));
        for (var source : List.of(ConfigSource.NODE, ConfigSource.CLUSTER, ConfigSource.STARTUP))
            for (var synonym : TopicDefaults.of(key.name()))
                addSynonym(synonyms, synonym.key().name(), source);

        var serverSynonyms = TopicDefaults.of(key.name());
        var defaultName = serverSynonyms.isEmpty()
                ? key.name()
                : serverSynonyms.getFirst().key().name();
        synonyms.add(
                new DescribedSetting.Synonym(defaultName, toClientText(key, defaultText(key)), ConfigSource.DEFAULT));

        if (configured != null) return new DescribedSetting(key, configured, ConfigSource.TOPIC, synonyms);
        var serverDefault = serverDefault(key);
        return serverDefault == null
                ? new DescribedSetting(key, toClientText(key, defaultText(key)), ConfigSource.DEFAULT, synonyms)
                : new DescribedSetting(key, serverDefault.inTopicUnit(), serverDefault.source(), synonyms);
    }

    /// The value of a setting that has no server-wide default: a setting of a group or a client metrics
    /// subscription.
    ///
    /// @param resourceConfigs the resource's own settings
    /// @param source          the source that its own settings have
    public static DescribedSetting describeResource(
            ConfigKey<?> key, Map<String, String> resourceConfigs, ConfigSource source) {
        var defaultSynonym =
                new DescribedSetting.Synonym(key.name(), toClientText(key, key.defaultText()), ConfigSource.DEFAULT);
        var text = resourceConfigs.get(key.name());
        if (text == null)
            return new DescribedSetting(key, defaultSynonym.text(), ConfigSource.DEFAULT, List.of(defaultSynonym));
        return new DescribedSetting(
                key, text, source, List.of(new DescribedSetting.Synonym(key.name(), text, source), defaultSynonym));
    }

    private record ServerDefault(TopicDefaults.ServerSynonym synonym, String text, ConfigSource source) {

        boolean isValid() {
            return SettingRegistry.isValid(synonym.key().name(), text);
        }

        String inTopicUnit() {
            return synonym.toTopicValue(text);
        }
    }

    /// The server-wide default of a topic setting: from the highest layer that has one, and there in the finest
    /// unit.
    private @Nullable ServerDefault serverDefault(ConfigKey<?> key) {
        for (var source : List.of(ConfigSource.NODE, ConfigSource.CLUSTER, ConfigSource.STARTUP)) {
            for (var synonym : TopicDefaults.of(key.name())) {
                var text = layer(source).get(synonym.key().name());
                if (text != null && !text.isEmpty()) return new ServerDefault(synonym, text, source);
            }
        }
        return null;
    }

    private void addSynonyms(List<DescribedSetting.Synonym> synonyms, String name) {
        for (var source : List.of(ConfigSource.NODE, ConfigSource.CLUSTER, ConfigSource.STARTUP))
            addSynonym(synonyms, name, source);
    }

    private void addSynonym(List<DescribedSetting.Synonym> synonyms, String name, ConfigSource source) {
        var text = layer(source).get(name);
        if (text != null) synonyms.add(new DescribedSetting.Synonym(name, text, source));
    }

    private Map<String, String> layer(ConfigSource source) {
        return switch (source) {
            case NODE -> node;
            case CLUSTER -> cluster;
            case STARTUP -> startup;
            case TOPIC, DEFAULT, CLIENT_METRICS, GROUP ->
                throw new IllegalArgumentException("not a server configuration source: " + source);
        };
    }

    /// The text reported to clients: null for an unset number, empty for an empty string or list.
    private static @Nullable String toClientText(ConfigKey<?> key, String text) {
        boolean mayBeEmpty = key.type() == ConfigKey.Type.STRING || key.type() == ConfigKey.Type.LIST;
        return text.isEmpty() && !mayBeEmpty ? null : text;
    }
}
