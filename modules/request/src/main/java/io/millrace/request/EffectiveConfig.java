package io.millrace.request;

import io.millrace.config.ClientMetricsSettings;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigSource;
import io.millrace.config.ConfigValues;
import io.millrace.config.CoordinatorSettings;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.DescribedSetting;
import io.millrace.config.GroupSettings;
import io.millrace.config.LayeredServerConfig;
import io.millrace.config.ServerSettings;
import io.millrace.config.SettingRegistry;
import io.millrace.config.ShareGroupSettings;
import io.millrace.config.StreamsGroupSettings;
import io.millrace.config.TopicDefaults;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.placement.NodeSettings;
import io.millrace.metadata.rights.AccessPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Resolves the effective settings of this broker, of topics and of groups, with the source of each value. Dynamic
/// settings from the metadata log override those that the server was started with. Some defaults depend on the
/// number of nodes in the cluster image.
///
/// Any thread may use it.
public final class EffectiveConfig {

    /// Group settings and the server settings from which they take their defaults.
    private static final Map<String, ConfigKey<?>> GROUP_DEFAULTS = withStreamsDefaults(Map.of(
            GroupSettings.CONSUMER_SESSION_MS.name(), CoordinatorSettings.CONSUMERS_SESSION_MS,
            GroupSettings.CONSUMER_HEARTBEAT_MS.name(), CoordinatorSettings.CONSUMERS_HEARTBEAT_MS,
            GroupSettings.CONSUMER_ASSIGNMENT_MS.name(), CoordinatorSettings.CONSUMERS_ASSIGNMENT_MS,
            GroupSettings.SHARE_SESSION_MS.name(), ShareGroupSettings.SESSION_MS,
            GroupSettings.SHARE_HEARTBEAT_MS.name(), ShareGroupSettings.HEARTBEAT_MS,
            GroupSettings.SHARE_ASSIGNMENT_MS.name(), ShareGroupSettings.ASSIGNMENT_MS,
            GroupSettings.SHARE_DELIVERY_LIMIT.name(), ShareGroupSettings.DELIVERY_LIMIT,
            GroupSettings.SHARE_LOCK_MS.name(), ShareGroupSettings.LOCK_MS,
            GroupSettings.SHARE_MAX_LOCKS.name(), ShareGroupSettings.MAX_LOCKS));

    /// The settings of this server as of one image.
    private record Resolved(ClusterImage image, LayeredServerConfig layers, ConfigValues values) {}

    private final int nodeId;
    private final LayeredServerConfig startupConfig;
    private final AccessPolicy accessPolicy;

    /// The latest result of [#resolve], because fetches ask again and again. Volatile: all event loops
    /// share it; if two resolve the settings at once, either result will do.
    private volatile @Nullable Resolved latest;

    /// @param nodeId        the id of this node; as in Kafka, both `node.id` and `broker.id` have it, whichever
    ///                      was set
    /// @param startupConfig the settings that this server was started with, and the defaults that depend on the
    ///                      machine
    public EffectiveConfig(int nodeId, LayeredServerConfig startupConfig) {
        this.nodeId = nodeId;
        var startup = withoutMinInSync(startupConfig.startup());
        for (var idSetting : List.of(ServerSettings.NODE_ID, ServerSettings.BROKER_ID))
            startup.put(idSetting.name(), Integer.toString(nodeId));
        this.startupConfig = new LayeredServerConfig(Map.of(), Map.of(), startup, startupConfig.host());
        this.accessPolicy = AccessPolicy.of(ConfigValues.of(startup));
    }

    /// Removes `min.insync.replicas` from the settings of a single broker. It has no effect there, because leaders
    /// and the controller must use the same value ([MinInSyncReplicas]), so it is not shown either.
    private static Map<String, String> withoutMinInSync(Map<String, String> brokerConfig) {
        var others = new HashMap<>(brokerConfig);
        others.remove(TopicSettings.MIN_INSYNC_REPLICAS.name());
        return others;
    }

    /// The effective values of this server's settings.
    public ConfigValues serverValues(ClusterImage image) {
        return resolve(image).values();
    }

    /// The effective values of this server's settings if `resource` had these dynamic ones.
    ///
    /// @param resource this broker or all brokers; others have no influence
    public ConfigValues changedServerValues(ClusterImage image, ConfigResource resource, Map<String, String> changed) {
        var ofNode = ConfigResource.broker(nodeId);
        var nodeSettings = resource.equals(ofNode) ? changed : image.config(ofNode);
        var sharedSettings =
                resource.equals(ConfigResource.ALL_BROKERS) ? changed : image.config(ConfigResource.ALL_BROKERS);
        return layers(image, withoutInvalid(nodeSettings), withoutInvalid(sharedSettings))
                .values();
    }

    /// The effective values of a topic's settings.
    public ConfigValues topicValues(ClusterImage image, String topic) {
        return TopicPolicy.inherit(
                layers(image).topicDefaults(), image.config(ConfigResource.topic(topic)), image.hasSplits(topic));
    }

    /// Describes the settings of a topic. If the topic itself demands that records are synced before they are
    /// acknowledged, both `durability` and Kafka's `flush.messages` say so: a copy of the settings keeps it.
    ///
    /// @param overrides the settings of the topic itself
    /// @param replicas  its replication factor, which determines the default of `min.insync.replicas`
    public List<DescribedSetting> describeTopic(ClusterImage image, Map<String, String> overrides, int replicas) {
        return describeTopic(image, overrides, replicas, false, _ -> true);
    }

    /// The same for the settings whose names are wanted, of a topic that may have grown in key order.
    public List<DescribedSetting> describeTopic(
            ClusterImage image,
            Map<String, String> overrides,
            int replicas,
            boolean hasSplits,
            Predicate<String> isWanted) {
        var layers = layers(image);
        var described = withBothDurabilities(overrides);
        return TopicSettings.ALL.stream()
                .filter(key -> isWanted.test(key.name()))
                .map(key -> {
                    var setting = layers.describeTopic(key, described);
                    if (key.equals(TopicSettings.MIN_INSYNC_REPLICAS))
                        return withDefault(setting, key.name(), defaultMinInSync(replicas));
                    if (!key.equals(TopicSettings.CLEANUP_POLICY)
                            || setting.isDefault()
                            || overrides.containsKey(key.name())) return setting;
                    var effective = TopicPolicy.inherit(layers.topicDefaults(), overrides, hasSplits);
                    return new DescribedSetting(key, effective.text(key.name()), setting.source(), setting.synonyms());
                })
                .toList();
    }

    /// Describes the settings of a view, which are its definition.
    ///
    /// @param settings see [io.millrace.metadata.image.TopicView#settings]
    public static List<DescribedSetting> describeView(Map<String, String> settings) {
        return ViewSettings.ALL.stream()
                .map(key -> LayeredServerConfig.describeResource(key, settings, ConfigSource.TOPIC))
                .toList();
    }

    private static Map<String, String> withBothDurabilities(Map<String, String> overrides) {
        var durability = TopicSettings.DURABILITY.name();
        var flushMessages = TopicSettings.FLUSH_MESSAGES.name();
        boolean isSynced = "1".equals(overrides.get(flushMessages)) || "fsync".equals(overrides.get(durability));
        if (!isSynced) return overrides;
        var both = new HashMap<>(overrides);
        both.put(durability, "fsync");
        both.putIfAbsent(flushMessages, "1");
        return both;
    }

    /// The default of `min.insync.replicas` for this replication factor.
    private static String defaultMinInSync(int replicas) {
        return Integer.toString(MinInSyncReplicas.defaultFor(replicas));
    }

    /// @param name the setting of the server that has this default
    private static DescribedSetting withDefault(DescribedSetting setting, String name, @Nullable String text) {
        var layers = new ArrayList<>(setting.synonyms());
        layers.set(layers.size() - 1, new DescribedSetting.Synonym(name, text, ConfigSource.DEFAULT));
        return new DescribedSetting(
                setting.key(), setting.isDefault() ? text : setting.text(), setting.source(), layers);
    }

    /// Describes the settings of this broker.
    public List<DescribedSetting> describeBroker(ClusterImage image) {
        var layers = layers(image);
        var keys = new ArrayList<ConfigKey<?>>(ServerSettings.ALL);
        for (var key : TopicDefaults.ALL) if (!keys.contains(key)) keys.add(key);
        keys.addAll(otherSettings(layers));
        return keys.stream().map(layers::describe).toList();
    }

    /// Settings that are set and belong to one listener, or have no effect here.
    private static List<ConfigKey<?>> otherSettings(LayeredServerConfig layers) {
        return layers.values().texts().keySet().stream()
                .filter(name -> SettingRegistry.key(SettingRegistry.Scope.SERVER, name) == null)
                .sorted()
                .<ConfigKey<?>>map(SettingRegistry::describedKey)
                .toList();
    }

    /// Describes the cluster-wide broker settings that are set in the metadata log, without defaults.
    public List<DescribedSetting> describeClusterDefaults(ClusterImage image) {
        var overrides = image.config(ConfigResource.ALL_BROKERS);
        return describeBroker(image).stream()
                .filter(setting -> overrides.containsKey(setting.key().name()))
                .map(setting -> LayeredServerConfig.describeResource(setting.key(), overrides, ConfigSource.CLUSTER))
                .toList();
    }

    public List<DescribedSetting> describeGroup(ClusterImage image, String group) {
        var overrides = image.config(ConfigResource.group(group));
        var layers = layers(image);
        return GroupSettings.ALL.stream()
                .map(key -> {
                    var described = LayeredServerConfig.describeResource(key, overrides, ConfigSource.GROUP);
                    if (key.equals(DeadLetterSettings.TOPIC))
                        return withDefault(
                                described, key.name(), DeadLetterSettings.defaultTopic(group, layers.values()));
                    var serverKey = GROUP_DEFAULTS.get(key.name());
                    if (serverKey == null) return described;
                    return withDefault(
                            described,
                            serverKey.name(),
                            layers.describe(serverKey).text());
                })
                .toList();
    }

    public List<DescribedSetting> describeClientMetrics(ClusterImage image, String name) {
        var overrides = image.config(new ConfigResource(ConfigResource.Kind.CLIENT_METRICS, name));
        return ClientMetricsSettings.ALL.stream()
                .map(key -> LayeredServerConfig.describeResource(key, overrides, ConfigSource.CLIENT_METRICS))
                .toList();
    }

    private LayeredServerConfig layers(ClusterImage image) {
        return resolve(image).layers();
    }

    private Resolved resolve(ClusterImage image) {
        var known = latest;
        if (known != null && known.image() == image) return known;
        var ofNode = image.config(ConfigResource.broker(nodeId));
        var ofAllBrokers = image.config(ConfigResource.ALL_BROKERS);
        var resolved = new Resolved(
                image,
                layers(image, ofNode, ofAllBrokers),
                layers(image, withoutInvalid(ofNode), withoutInvalid(ofAllBrokers))
                        .values());
        latest = resolved;
        return resolved;
    }

    /// Removes values that an earlier release has stored and this one cannot use. They are shown, so that
    /// somebody can correct them, but have no effect.
    private static Map<String, String> withoutInvalid(Map<String, String> dynamicSettings) {
        var valid = new HashMap<>(dynamicSettings);
        valid.entrySet().removeIf(setting -> !SettingRegistry.isValid(setting.getKey(), setting.getValue()));
        return valid;
    }

    private LayeredServerConfig layers(
            ClusterImage image, Map<String, String> ofNode, Map<String, String> ofAllBrokers) {
        var startup = new LinkedHashMap<>(startupConfig.startup());
        startup.putAll(accessPolicy.impliedSettings(image));
        return new LayeredServerConfig(Map.of(), Map.of(), startup, startupConfig.host())
                .withDynamicConfigs(withoutMinInSync(ofNode), ofAllBrokers, NodeSettings.countTakingReplicas(image));
    }

    private static Map<String, ConfigKey<?>> withStreamsDefaults(Map<String, ConfigKey<?>> others) {
        var all = new HashMap<>(others);
        for (var key : StreamsGroupSettings.DEFAULTS) all.put(StreamsGroupSettings.nameInGroup(key), key);
        return Collections.unmodifiableMap(all);
    }
}
