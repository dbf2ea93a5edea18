package io.millrace.broker.admin;

import io.millrace.broker.admin.ListedSetting.Exposure;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigSource;
import io.millrace.config.ConfigValues;
import io.millrace.config.DeadLetterSettings;
import io.millrace.config.DescribedSetting;
import io.millrace.config.SettingRegistry;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides how the settings of a resource are shown to Kafka's tools. [SettingWrites] interprets their requests by
/// the same listing, so a tool cannot erase what it was not shown.
final class SettingListing {

    /// What Millrace sets for a queue's own topic, besides [TopicSettings#WITHOUT_RETENTION].
    private static final List<ConfigKey<?>> OF_QUEUES =
            List.of(TopicSettings.RETENTION_CONSUMERS, TopicSettings.DELIVERY_DELAY);

    private static final Set<String> NAMES_OF_QUEUES = TopicSettings.ofQueue("").keySet();

    /// What Millrace sets when it creates a dead-letter topic.
    private static final List<ConfigKey<?>> OF_DEAD_LETTERS = List.of(
            TopicSettings.DEAD_LETTER_QUEUE,
            TopicSettings.MAX_MESSAGE_BYTES,
            TopicSettings.RETENTION,
            TopicSettings.CLEANUP_POLICY);

    /// The values among these that are the same for every queue.
    private static final Map<String, String> FIXED_FOR_DEAD_LETTERS =
            Map.of(TopicSettings.DEAD_LETTER_QUEUE.name(), "true", TopicSettings.CLEANUP_POLICY.name(), "delete");

    private final EffectiveConfig configs;

    SettingListing(EffectiveConfig configs) {
        this.configs = configs;
    }

    /// The settings for the sender of a request. Millrace's clients of 0.5 do not look for the true source in the
    /// synonyms, and would not recognise a queue's own topic by implied settings.
    List<ListedSetting> of(RequestContext request, ConfigResource resource, Predicate<String> isWanted) {
        var settings = of(request.image(), resource, isWanted);
        return OwnClients.haveSent(request)
                ? settings.stream().map(ListedSetting::unprotected).toList()
                : settings;
    }

    /// The settings whose names are wanted. A topic that this node does not know yet has the defaults.
    ///
    /// @param resource if it is a single node, then this node
    List<ListedSetting> of(ClusterImage image, ConfigResource resource, Predicate<String> isWanted) {
        var name = resource.name();
        var described = switch (resource.kind()) {
            case TOPIC -> describeTopic(image, resource, isWanted);
            case BROKER -> name.isEmpty() ? configs.describeClusterDefaults(image) : configs.describeBroker(image);
            case GROUP -> configs.describeGroup(image, name);
            case CLIENT_METRICS -> configs.describeClientMetrics(image, name);
        };
        var stored = image.config(resource);
        return described.stream()
                .filter(setting -> isWanted.test(setting.key().name()))
                .map(setting -> list(image, resource, stored, setting))
                .toList();
    }

    private List<DescribedSetting> describeTopic(ClusterImage image, ConfigResource topic, Predicate<String> isWanted) {
        var view = image.view(topic.name());
        if (view.isPresent()) return EffectiveConfig.describeView(view.get().settings(image));
        int replicas = image.topic(topic.name())
                .map(found -> found.partitions().getFirst().original().size())
                .orElse(1);
        return configs.describeTopic(image, image.config(topic), replicas, image.hasSplits(topic.name()), isWanted);
    }

    /// @param stored the settings of the resource itself
    ListedSetting list(
            ClusterImage image, ConfigResource resource, Map<String, String> stored, DescribedSetting setting) {
        var safeValue = resource.kind() == ConfigResource.Kind.TOPIC
                ? safeValueOf(image, resource.name(), stored, setting.key())
                : null;
        var exposure = switch (resource.kind()) {
            case TOPIC -> exposureInTopic(stored, setting, safeValue);
            case BROKER -> SettingRegistry.isDynamic(setting.key().name()) ? Exposure.PLAIN : Exposure.STATIC;
            case GROUP, CLIENT_METRICS -> Exposure.PLAIN;
        };
        return new ListedSetting(setting, exposure, safeValue);
    }

    private static Exposure exposureInTopic(
            Map<String, String> stored, DescribedSetting setting, @Nullable String safeValue) {
        var name = setting.key().name();
        boolean isDeclared = stored.containsKey(name) && isDeclared(name, stored);
        if (!SettingRegistry.isTopicSettingOfKafka(name)) return isDeclared ? Exposure.DECLARED : Exposure.HIDDEN;
        if (isDeclared || setting.source() != ConfigSource.TOPIC) return Exposure.PLAIN;
        var value = stored.get(name);
        boolean isDerived = value == null; // flush.messages, from durability
        return isDerived || Objects.equals(value, safeValue) ? Exposure.IMPLIED : Exposure.PLAIN;
    }

    /// The value by which a stored setting keeps fsync, or a queue's jobs or dead letters; null for other
    /// settings.
    private @Nullable String safeValueOf(
            ClusterImage image, String topic, Map<String, String> stored, ConfigKey<?> key) {
        var value = stored.get(key.name());
        if (value == null) return null;
        if (key.equals(TopicSettings.DURABILITY)) return value.equals("fsync") ? value : null;
        var values = ConfigValues.of(stored);
        if (OF_DEAD_LETTERS.contains(key) && isOfDeadLetters(image, topic, values))
            return FIXED_FOR_DEAD_LETTERS.getOrDefault(key.name(), value);
        if (!isOfQueue(image, topic, values)) return null;
        return OF_QUEUES.contains(key) ? value : TopicSettings.WITHOUT_RETENTION.get(key.name());
    }

    /// The list is not validated, because a later release may have stored names that this release does not have.
    private static boolean isDeclared(String name, Map<String, String> stored) {
        var key = TopicSettings.MANIFEST_SETTINGS;
        return name.equals(key.name())
                || key.parser().parse(stored.getOrDefault(key.name(), "")).contains(name);
    }

    /// A dead-letter topic that Millrace has created has the default name, and a size limit that allows for
    /// headers.
    private boolean isOfDeadLetters(ClusterImage image, String topic, ConfigValues stored) {
        return stored.isSet(TopicSettings.DEAD_LETTER_QUEUE.name())
                && stored.isSet(TopicSettings.MAX_MESSAGE_BYTES.name())
                && DeadLetterSettings.defaultGroup(topic, configs.serverValues(image))
                        .isPresent();
    }

    /// A queue's own topic names a share group of the same name as its consumer, has an empty list of them,
    /// or has all settings of [TopicSettings#ofQueue].
    /// A manifest may change their values, but not the settings of that group.
    private static boolean isOfQueue(ClusterImage image, String topic, ConfigValues stored) {
        var group = image.config(new ConfigResource(ConfigResource.Kind.GROUP, topic));
        boolean hasShareGroup = group.keySet().stream().anyMatch(name -> name.startsWith("share."));
        var policy = image.ownPolicy(topic);
        var consumers = policy.consumers();
        if (!NAMES_OF_QUEUES.stream().allMatch(stored::isSet))
            return hasShareGroup
                    && (consumers.contains(topic)
                            || (consumers.isEmpty() && OF_QUEUES.stream().allMatch(key -> stored.isSet(key.name()))));
        if (hasShareGroup) return true;
        return policy.allowsDelays() && (consumers.isEmpty() || consumers.contains(topic));
    }
}
