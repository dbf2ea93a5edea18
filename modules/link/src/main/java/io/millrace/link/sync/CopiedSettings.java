package io.millrace.link.sync;

import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigSource;
import io.millrace.config.ConfigValues;
import io.millrace.config.SettingRegistry;
import io.millrace.config.TopicPolicy;
import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.link.connection.SourceText;
import io.millrace.metadata.controller.MirrorSettings;
import io.millrace.metadata.image.ClusterLevel;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;

/// The settings of a topic or view of the source, as far as a link copies them.
///
/// @param problem  why the topic cannot be copied; empty if it can
/// @param followed the settings that its mirror gets; of a view, the definition
/// @param dropped  the topic's other settings, each with the reason
public record CopiedSettings(String problem, SortedMap<String, String> followed, SortedMap<String, String> dropped) {

    /// Copied even if the source has them by default, because a default of this cluster could delete or refuse
    /// records.
    private static final List<ConfigKey<?>> ESSENTIAL = List.of(
            TopicSettings.CLEANUP_POLICY,
            TopicSettings.RETENTION,
            TopicSettings.RETENTION_BYTES,
            TopicSettings.DELETE_RETENTION,
            TopicSettings.MIN_COMPACTION_LAG,
            TopicSettings.MAX_MESSAGE_BYTES,
            TopicSettings.MAX_COMPACTION_LAG,
            TopicSettings.TIMESTAMP_AFTER_MAX_MS,
            TopicSettings.TIMESTAMP_BEFORE_MAX_MS,
            TopicSettings.TIMESTAMP_TYPE);

    /// Copied also if they are set for all topics of the source, because clients see their effects.
    private static final List<ConfigKey<?>> INHERITED = List.of(
            TopicSettings.COMPRESSION_TYPE,
            TopicSettings.MAX_DECOMPRESSED_BYTES,
            TopicSettings.MIN_CLEANABLE_RATIO,
            TopicSettings.SEGMENT_MS);

    /// Before Kafka 4.0, the limit of timestamps in each direction that has no limit of its own.
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

    private static final String NO_LIMIT = Long.toString(Long.MAX_VALUE);

    static CopiedSettings of(DescribeConfigsResult result) {
        var followed = new TreeMap<String, String>();
        var dropped = new TreeMap<String, String>();
        var difference = "";
        for (var entry : result.configs()) {
            if (entry.value() == null) continue;
            if (isIn(ViewSettings.ALL, entry.name())) followed.put(entry.name(), entry.value());
            else if (entry.name().equals(TIMESTAMP_DIFFERENCE)) difference = entry.value();
            else add(entry, followed, dropped);
        }
        for (var key : List.of(TopicSettings.TIMESTAMP_AFTER_MAX_MS, TopicSettings.TIMESTAMP_BEFORE_MAX_MS))
            if (!difference.isEmpty()
                    && followed.getOrDefault(key.name(), NO_LIMIT).equals(NO_LIMIT))
                add(new DescribeConfigsResourceResult().setName(key.name()).setValue(difference), followed, dropped);
        return new CopiedSettings(problem(Errors.forCode(result.errorCode()), dropped), followed, dropped);
    }

    private static void add(
            DescribeConfigsResourceResult entry, Map<String, String> followed, Map<String, String> dropped) {
        var name = entry.name();
        var key = SettingRegistry.key(SettingRegistry.Scope.TOPIC, name);
        // Millrace describes the settings that Kafka lacks as defaults, even if they are set
        boolean isOwn = entry.configSource() == ConfigSource.TOPIC.id()
                || (key != null
                        && MirrorSettings.isFollowed(name)
                        && !SettingRegistry.isTopicSettingOfKafka(name)
                        && !entry.value().equals(key.defaultText()));
        boolean isInherited = entry.configSource() != ConfigSource.DEFAULT.id() && isIn(INHERITED, name);
        if (!isOwn && !isInherited && !isIn(ESSENTIAL, name)) return;
        if (key == null) {
            dropped.put(SourceText.excerpt(name), "Millrace has no such setting");
        } else if (!MirrorSettings.isFollowed(name)) {
            dropped.put(name, "each cluster decides placement and durability itself");
        } else {
            try {
                key.parse(entry.value());
                followed.put(name, key.canonicalText(entry.value()));
            } catch (IllegalArgumentException e) {
                dropped.put(name, SourceText.excerpt(String.valueOf(e.getMessage())));
            }
        }
    }

    private static String problem(Errors code, Map<String, String> dropped) {
        if (code == Errors.TOPIC_AUTHORIZATION_FAILED)
            return "the link's user needs permission to describe its settings at the source";
        if (code != Errors.NONE) return "the source answers " + code + " for its settings";
        return ESSENTIAL.stream()
                .map(ConfigKey::name)
                .filter(dropped::containsKey)
                .findFirst()
                .map(name -> name + " cannot be copied: " + dropped.get(name))
                .orElse("");
    }

    private static boolean isIn(List<ConfigKey<?>> keys, String name) {
        return keys.stream().anyMatch(key -> key.name().equals(name));
    }

    public boolean isCompacted() {
        return policy().isCompacted();
    }

    /// What the copied settings mean. They include the cleanup policy that the source's topic inherits.
    TopicPolicy policy() {
        return TopicPolicy.of(ConfigValues.of(followed));
    }

    public boolean isView() {
        return !text(ViewSettings.SOURCE).isEmpty();
    }

    /// Empty if it is not copied.
    public String text(ConfigKey<?> key) {
        return followed.getOrDefault(key.name(), "");
    }

    boolean hasDelays() {
        return policy().hadDelays();
    }

    /// The same without the settings that a cluster at this level does not take yet.
    CopiedSettings at(ClusterLevel level) {
        var taken = new TreeMap<String, String>();
        var others = new TreeMap<>(dropped);
        followed.forEach((name, value) -> {
            if (MirrorSettings.isKnownAt(level, name)) taken.put(name, value);
            else others.put(name, "the upgrade of this cluster is not complete");
        });
        return new CopiedSettings(problem, taken, others);
    }

    /// The same for a topic that has or had delays.
    CopiedSettings withDelays() {
        var all = new TreeMap<>(followed);
        all.putIfAbsent(TopicSettings.DELIVERY_DELAY.name(), TopicSettings.DELIVERY_DELAY.defaultText());
        return new CopiedSettings(problem, all, dropped);
    }
}
