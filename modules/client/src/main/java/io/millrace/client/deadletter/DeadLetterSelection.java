package io.millrace.client.deadletter;

import io.millrace.config.TopicSettings;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Which dead letters a user wants.
///
/// @param reason   a part of the reason, in upper or lower case; null for any
/// @param source   the topic that they are from; null for any
/// @param group    the consumer group or connector; null for any
/// @param beforeMs those that were written before this time, in milliseconds since 1970
public record DeadLetterSelection(
        @Nullable String reason,
        @Nullable String source,
        @Nullable String group,
        long beforeMs) {

    /// The topic setting of the dead-letter topics of share groups.
    public static final String TOPIC_SETTING = TopicSettings.DEAD_LETTER_QUEUE.name();

    /// The usual names of dead-letter topics: `dlq.orders`, `orders.DLT`, `orders-dlq`, `orders-dead-letters`.
    private static final Pattern USUAL_NAME =
            Pattern.compile("(^|.*[._-])(dlq|dlt|dead[._-]?letters?)([._-].*|$)", Pattern.CASE_INSENSITIVE);

    /// Whether a topic has dead letters: share groups may write them to it, or its name says so.
    ///
    /// @param setting the value of [#TOPIC_SETTING] for the topic; null if it is not set or not known
    public static boolean isDeadLetterTopic(String topic, @Nullable String setting) {
        return "true".equals(setting) || isUsualName(topic);
    }

    static boolean isUsualName(String topic) {
        return USUAL_NAME.matcher(topic).matches();
    }

    /// Whether a record is an ordinary one: it names no source, and its topic is not called a dead-letter topic.
    public static boolean isOrdinary(String topic, @Nullable DeadLetterOrigin origin) {
        return origin == null && !isUsualName(topic);
    }

    public boolean selects(DeadLetter letter) {
        var origin = letter.origin();
        if (letter.record().timestampMs() >= beforeMs) return false;
        if (origin == null) return reason == null && source == null && group == null;
        return (reason == null || contains(origin.reason(), reason))
                && (source == null || source.equals(origin.topic()))
                && (group == null || group.equals(origin.group()));
    }

    private static boolean contains(String text, String part) {
        return text.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT));
    }
}
