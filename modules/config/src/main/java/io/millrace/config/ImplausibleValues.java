package io.millrace.config;

import io.millrace.model.ByteSizeText;
import io.millrace.model.DurationText;
import io.millrace.model.Unit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds values of topic settings that are valid, but were probably meant in another unit: `retention.ms=7`.
public final class ImplausibleValues {

    private static final long SECOND_MS = 1000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    private static final long HOUR_SECONDS = Duration.ofHours(1).toSeconds();
    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();
    private static final long DAY_MINUTES = Duration.ofDays(1).toMinutes();
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    private static final Pattern NUMBER = Pattern.compile("\\+?\\d{1,18}");

    /// The usual numbers of months, with the unit of minutes.
    private static final Pattern MONTHS = Pattern.compile("(1|2|3|6|12)m");

    /// @param least   the smallest plausible value, in the unit of the setting
    /// @param deletes whether the setting limits what a topic keeps, so that 0 keeps nothing
    /// @param effect  what the value does
    private record Rule(long least, boolean deletes, String effect) {}

    private static final Map<String, Rule> RULES = Map.of(
            "retention.ms", new Rule(MINUTE_MS, true, "older records are deleted, read or not"),
            "retention.bytes", new Rule(MIB, true, "a partition deletes older records beyond that, read or not"),
            "local.retention.ms", new Rule(SECOND_MS, false, "older records are only in the object store"),
            "local.retention.bytes", new Rule(MIB, false, "records beyond that are only in the object store"),
            "segment.ms", new Rule(SECOND_MS, false, "each partition begins a new file that often"),
            "delete.retention.ms", new Rule(SECOND_MS, false, "consumers that are further behind miss tombstones"),
            "delivery.ttl.ms", new Rule(SECOND_MS, false, "share groups do not get older records"),
            "min.compaction.lag.ms", new Rule(SECOND_MS, false, "compaction may delete older values of a key"),
            "max.compaction.lag.ms", new Rule(SECOND_MS, false, "the topic is compacted that often"),
            "max.message.bytes", new Rule(KIB, false, "larger batches are refused"));

    private ImplausibleValues() {}

    /// The warnings for the settings of a topic, as parts of sentences.
    ///
    /// @param typed the values as the user wrote them, because a unit shows what was meant
    public static List<String> ofTopic(String topic, Map<String, ? extends @Nullable String> typed) {
        return typed.keySet().stream()
                .flatMap(
                        name -> Optional.<String>ofNullable(typed.get(name))
                                .flatMap(text -> warning(name, name, text.strip()))
                                .stream())
                .map(warning -> "topic " + topic + ": " + warning)
                .toList();
    }

    /// The warning for a server setting that is the default of a topic's retention, in the same unit.
    public static Optional<String> ofServer(String name, String typed) {
        return name.startsWith("log.retention.")
                ? warning(name.substring("log.".length()), name, typed.strip())
                : Optional.empty();
    }

    private static Optional<String> warning(String topicSetting, String name, String text) {
        var rule = RULES.get(topicSetting);
        if (rule == null) return Optional.empty();
        boolean isTime = topicSetting.endsWith(".ms");
        var months = MONTHS.matcher(text);
        if (isTime && rule.deletes() && months.matches())
            return Optional.of("%s=%s is in minutes, not months: %s; for months, write days, as in %1$s=%dd"
                    .formatted(name, text, rule.effect(), 30 * Long.parseLong(months.group(1))));
        if (!NUMBER.matcher(text).matches()) return Optional.empty();
        long value = Long.parseLong(text);
        if (value == 0 && !rule.deletes()) return Optional.empty();
        if (value >= rule.least() && !(isTime && looksLikeSeconds(value))) return Optional.empty();
        var advice = value == 0
                ? "for no limit, write %s=-1".formatted(name)
                : isTime ? timeAdvice(name, value) : sizeAdvice(name, value);
        return Optional.of("%s=%s is in %s, so it means %s: %s; %s"
                .formatted(
                        name,
                        text,
                        isTime ? Unit.MILLISECONDS : Unit.BYTES,
                        isTime ? DurationText.formatShort(value) : ByteSizeText.format(value),
                        rule.effect(),
                        advice));
    }

    /// Whether a number is round as seconds, and odd as milliseconds: 3600, 604800.
    private static boolean looksLikeSeconds(long value) {
        return (value % HOUR_SECONDS == 0 && value % SECOND_MS != 0)
                || (value % DAY_SECONDS == 0 && value % MINUTE_MS != 0);
    }

    private static String timeAdvice(String name, long value) {
        if (looksLikeSeconds(value)) return guess(name, "seconds", DurationText.formatShort(value * SECOND_MS));
        if (value % DAY_MINUTES == 0) return guess(name, "minutes", value / DAY_MINUTES + "d");
        if (value % 24 == 0 && value < SECOND_MS) return guess(name, "hours", value + "h");
        if (value < SECOND_MS) return guess(name, "days", value + "d");
        return "a time can have a unit, as in %s=7d".formatted(name);
    }

    private static String sizeAdvice(String name, long value) {
        if (value > 10 * KIB) return "a size can have a unit, as in %s=10GiB".formatted(name);
        var unit = value < 100 && name.contains("retention") ? "GiB" : "MiB";
        return guess(name, unit, value + unit);
    }

    private static String guess(String name, String unit, String value) {
        return "if you meant %s, write %s=%s".formatted(unit, name, value);
    }
}
