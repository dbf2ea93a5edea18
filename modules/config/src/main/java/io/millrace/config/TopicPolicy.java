package io.millrace.config;

import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the effective settings of a topic mean: its own, and those that it inherits. No other code interprets their
/// texts.
///
/// A node builds it from its layers of settings, and a client from the answer to DescribeConfigs. Immutable.
public final class TopicPolicy extends OwnTopicPolicy {

    private static final String COMPACT = "compact";
    private static final String DELETE = "delete";

    private TopicPolicy(Function<String, @Nullable String> texts) {
        super(texts);
    }

    /// @param effective the settings of a topic, with those that it inherits
    public static TopicPolicy of(ConfigValues effective) {
        return new TopicPolicy(effective::text);
    }

    /// @param effective the text of a setting by its name, also if it is inherited; null for the built-in default
    public static TopicPolicy of(Function<String, @Nullable String> effective) {
        return new TopicPolicy(effective);
    }

    /// The effective settings of a topic.
    ///
    /// A topic with splits or [#consumers] does not inherit compaction, which would bring deleted keys back, or
    /// delete records before they are consumed. The controller refuses such a default, but not the settings that a
    /// node starts with. The topic gets no `delete` in its place, because nobody has chosen that.
    ///
    /// @param defaults  what the topics of this node inherit, under the names of topic settings
    /// @param own       the settings of the topic itself
    /// @param hasSplits whether it has grown in key order
    public static ConfigValues inherit(ConfigValues defaults, Map<String, String> own, boolean hasSplits) {
        var inherited = of(defaults);
        if (!inherited.isCompacted() || (!hasSplits && ofOwn(own).consumers().isEmpty()))
            return defaults.overriddenBy(own);
        var withoutCompaction = inherited.deletesByRetention() ? DELETE : "";
        return defaults.overriddenBy(Map.of(TopicSettings.CLEANUP_POLICY.name(), withoutCompaction))
                .overriddenBy(own);
    }

    /// Whether only the last record of each key is kept.
    public boolean isCompacted() {
        return items(TopicSettings.CLEANUP_POLICY).contains(COMPACT);
    }

    /// Whether `retention.ms` and `retention.bytes` apply.
    public boolean deletesByRetention() {
        return items(TopicSettings.CLEANUP_POLICY).contains(DELETE);
    }

    /// Whether the topic is compacted, and the last record of each key stays for ever.
    public boolean isOnlyCompacted() {
        return isCompacted() && !deletesByRetention();
    }
}
