package io.millrace.config;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What those settings of a topic mean that have no server-wide default, so that the topic's own settings are
/// enough to answer. Questions that depend on inherited settings are only in [TopicPolicy].
///
/// Immutable.
public sealed class OwnTopicPolicy permits TopicPolicy {

    private final Function<String, @Nullable String> texts;

    OwnTopicPolicy(Function<String, @Nullable String> texts) {
        this.texts = texts;
    }

    /// @param own the settings of the topic itself; they are not copied
    public static OwnTopicPolicy ofOwn(Map<String, String> own) {
        return new OwnTopicPolicy(own::get);
    }

    /// Whether producers may delay records.
    public final boolean allowsDelays() {
        return text(TopicSettings.DELIVERY_DELAY).equals("on");
    }

    /// Whether producers may have delayed records since the topic was created. The controller never removes
    /// `delivery.delay` from a topic, but sets it to `off`.
    public final boolean hadDelays() {
        return isSet(TopicSettings.DELIVERY_DELAY);
    }

    /// The delay of records that do not ask for one; 0 unless the topic [#allowsDelays].
    ///
    /// @throws IllegalArgumentException if the value is invalid
    public final long defaultDelayMs() {
        return allowsDelays() ? value(TopicSettings.DELIVERY_DELAY_MS).toMillis() : 0;
    }

    /// Whether records can expire for share groups.
    public final boolean hasTimeToLive() {
        return !value(TopicSettings.DELIVERY_TTL).isNegative();
    }

    /// The groups whose consumption deletes records, or [TopicSettings#ALL_CONSUMERS]; empty for none.
    public final List<String> consumers() {
        return items(TopicSettings.RETENTION_CONSUMERS);
    }

    /// Whether consumed records are deleted, but not before this group has consumed them.
    public final boolean waitsFor(String group) {
        var consumers = consumers();
        return consumers.contains(group) || consumers.contains(TopicSettings.ALL_CONSUMERS);
    }

    /// The name of the partitioner that the topic declares; empty if it leaves the choice to its producers.
    public final Optional<String> partitioner() {
        var name = text(TopicSettings.PARTITIONER);
        return name.equals(TopicSettings.PARTITIONER.defaultText()) ? Optional.empty() : Optional.of(name);
    }

    /// Whether keys in other partitions than those of the partitioner are refused.
    public final boolean enforcesPartitioner() {
        return isTrue(TopicSettings.ENFORCE_PARTITIONER);
    }

    /// Whether every growth keeps the order of keys.
    public final boolean keepsOrder() {
        return isTrue(TopicSettings.KEEP_ORDER);
    }

    /// Whether groups that are created after a growth in key order wait at its splits, too.
    public final boolean holdsLaterGroups() {
        return text(TopicSettings.SPLIT_WAIT_GROUPS).equals("all");
    }

    /// Whether share groups may write their dead letters to the topic.
    public final boolean takesDeadLetters() {
        return isTrue(TopicSettings.DEAD_LETTER_QUEUE);
    }

    /// Whether somebody has decided on [#takesDeadLetters], either way.
    public final boolean hasDecidedOnDeadLetters() {
        return isSet(TopicSettings.DEAD_LETTER_QUEUE);
    }

    /// The number of replicas that was chosen for the topic; -1 if it follows the default of the cluster.
    public final int chosenReplicationFactor() {
        return value(TopicSettings.REPLICATION_FACTOR);
    }

    /// Takes any text: a client also asks about settings that nobody has validated yet.
    final List<String> items(ConfigKey<List<String>> key) {
        return Arrays.stream(text(key).split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private boolean isSet(ConfigKey<?> key) {
        return texts.apply(key.name()) != null;
    }

    private boolean isTrue(ConfigKey<Boolean> key) {
        return Boolean.parseBoolean(text(key));
    }

    private <T> T value(ConfigKey<T> key) {
        return key.parse(text(key));
    }

    private String text(ConfigKey<?> key) {
        var text = texts.apply(key.name());
        return text == null ? key.defaultText() : text.strip();
    }
}
