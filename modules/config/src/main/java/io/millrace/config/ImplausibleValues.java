package io.millrace.config;

import io.millrace.model.ByteSizeText;
import io.millrace.model.DurationText;
import io.millrace.model.Unit;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds times and sizes that are valid, but were probably meant in another unit: `retention.ms=7`.
///
/// Such a number is refused if it would delete records, and otherwise gets a warning. It is judged as it was typed,
/// because a unit shows what was meant: `7ms`.
public final class ImplausibleValues {

    private static final long SECOND_MS = 1000;
    private static final long MINUTE_MS = 60 * SECOND_MS;
    private static final long DAY_MS = Duration.ofDays(1).toMillis();
    private static final long HOUR_SECONDS = Duration.ofHours(1).toSeconds();
    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();
    private static final long DAY_MINUTES = Duration.ofDays(1).toMinutes();
    private static final long KIB = 1 << 10;
    private static final long MIB = 1 << 20;

    /// A smaller age in seconds is more likely a number of days or hours.
    private static final long MIN_AGE_SECONDS = 1000;

    /// Jobs with a time to live of some seconds are common.
    private static final long MIN_TTL_SECONDS = 10;

    /// With the digits of all scripts, which are valid in a setting.
    private static final Pattern NUMBER = Pattern.compile("\\+?\\p{Nd}{1,18}");

    /// The usual numbers of months, with the unit of minutes.
    private static final Pattern MONTHS = Pattern.compile("(1|2|3|6|12)m");

    /// @param isImplausible for a number in the unit of the setting
    /// @param deletes       whether records are lost by such a value
    /// @param effect        what the value does
    private record Rule(LongPredicate isImplausible, boolean deletes, String effect) {}

    private static final Map<String, Rule> RULES = Map.of(
            "retention.ms",
            new Rule(ImplausibleValues::isOddRetention, true, "older records are deleted, read or not"),
            "retention.bytes",
            new Rule(bytes -> bytes < MIB, true, "a partition deletes older records beyond that, read or not"),
            "delete.retention.ms",
            new Rule(ImplausibleValues::isOddTime, true, "consumers that are further behind miss tombstones"),
            "delivery.ttl.ms",
            new Rule(ImplausibleValues::isOddTime, true, "share groups do not get older records"),
            "min.compaction.lag.ms",
            new Rule(ImplausibleValues::isOddTime, true, "compaction may delete older values of a key"),
            "local.retention.ms",
            new Rule(ImplausibleValues::isOddTime, false, "older records are only in the object store"),
            "local.retention.bytes",
            new Rule(bytes -> bytes > 0 && bytes < MIB, false, "records beyond that are only in the object store"),
            "segment.ms",
            new Rule(ImplausibleValues::isOddTime, false, "each partition begins a new file that often"),
            "max.compaction.lag.ms",
            new Rule(ImplausibleValues::isOddTime, false, "the topic is compacted that often"),
            "max.message.bytes",
            new Rule(bytes -> bytes > 0 && bytes < KIB, false, "larger batches are refused"));

    private ImplausibleValues() {}

    /// Refuses an implausible value that would delete records.
    ///
    /// @param name of a topic setting, or of the server setting that is its default
    /// @throws IllegalArgumentException with a message that names the setting, and says what to write instead
    public static void requirePlausible(String name, String typed) {
        var setting = topicSettingOf(name);
        if (isRefused(setting, typed))
            throw new IllegalArgumentException("%s=%s %s"
                    .formatted(name, typed.strip(), explain(setting, name + "=", Long.parseLong(typed.strip()))));
    }

    /// The same for an option or a field with the meaning of [TopicSettings#RETENTION] or
    /// [TopicSettings#DELIVERY_TTL].
    ///
    /// @param bare the unit of a number without one: seconds or milliseconds
    /// @throws IllegalArgumentException with a message that continues a sentence about the text
    public static void requirePlausible(ConfigKey<Duration> like, String typed, Unit bare) {
        if (!NUMBER.matcher(typed.strip()).matches()) return;
        long value = Long.parseLong(typed.strip());
        if (bare == Unit.MILLISECONDS) {
            if (isRefused(like.name(), typed)) throw new IllegalArgumentException(explain(like.name(), "", value));
            return;
        }
        boolean isTtl = like.equals(TopicSettings.DELIVERY_TTL);
        if (isTtl ? value > 0 && value < MIN_TTL_SECONDS : value < MIN_AGE_SECONDS)
            throw new IllegalArgumentException("is in seconds, which is rarely meant: %s; to confirm it, write %ds"
                    .formatted(value == 0 ? "nothing would be kept" : guess("", "days", value + "d"), value));
    }

    /// The value of a topic setting as a user has to type it: with its unit, if the number alone is refused.
    public static String toTyped(String name, String plain) {
        return isRefused(name, plain) ? plain.strip() + (isTime(name) ? "ms" : "B") : plain;
    }

    /// The warnings for the settings of a topic, as parts of sentences.
    public static List<String> ofTopic(String topic, Map<String, ? extends @Nullable String> typed) {
        return typed.keySet().stream()
                .flatMap(
                        name -> Optional.<String>ofNullable(typed.get(name))
                                .flatMap(text -> warning(name, name, text.strip()))
                                .stream())
                .map(warning -> "topic " + topic + ": " + warning)
                .toList();
    }

    /// The warning for a server setting that is the default of a topic's retention, in the same unit. The settings
    /// that a node starts with are Kafka's, so there a warning takes the place of the refusal.
    public static Optional<String> ofServer(String name, String typed) {
        return name.startsWith("log.retention.")
                ? warning(topicSettingOf(name), name, typed.strip())
                : Optional.empty();
    }

    /// The topic setting whose default `name` is, in the same unit; otherwise `name` itself.
    private static String topicSettingOf(String name) {
        for (var setting : RULES.keySet())
            for (var synonym : TopicDefaults.of(setting))
                if (synonym.factor() == 1 && synonym.key().name().equals(name)) return setting;
        return name;
    }

    private static boolean isRefused(String setting, String typed) {
        return isImplausible(setting, typed.strip()) && ruleOf(setting).deletes();
    }

    private static boolean isImplausible(String setting, String text) {
        return RULES.containsKey(setting)
                && NUMBER.matcher(text).matches()
                && ruleOf(setting).isImplausible().test(Long.parseLong(text));
    }

    private static Optional<String> warning(String setting, String name, String text) {
        var months = MONTHS.matcher(text);
        if (setting.equals(TopicSettings.RETENTION.name()) && months.matches())
            return Optional.of("%s=%s is in minutes, not months: %s; for months, write days, as in %1$s=%dd"
                    .formatted(name, text, ruleOf(setting).effect(), 30 * Long.parseLong(months.group(1))));
        if (!isImplausible(setting, text)) return Optional.empty();
        return Optional.of("%s=%s %s".formatted(name, text, explain(setting, name + "=", Long.parseLong(text))));
    }

    /// @param prefix what the user types before the value
    private static String explain(String setting, String prefix, long value) {
        boolean isTime = isTime(setting);
        var advice = value == 0
                ? "for no limit, write %s-1".formatted(prefix)
                : isTime ? timeAdvice(prefix, value) : sizeAdvice(prefix, value);
        return "is in %s, so it means %s: %s; %s; to confirm it, write %d%s"
                .formatted(
                        isTime ? Unit.MILLISECONDS : Unit.BYTES,
                        isTime ? DurationText.formatShort(value) : ByteSizeText.format(value),
                        ruleOf(setting).effect(),
                        advice,
                        value,
                        isTime ? "ms" : "B");
    }

    private static Rule ruleOf(String setting) {
        return Objects.requireNonNull(RULES.get(setting));
    }

    private static boolean isTime(String setting) {
        return setting.endsWith(".ms");
    }

    /// Whole seconds are meant, as in tests. And 0 keeps nothing, whereas elsewhere it often means "no limit".
    private static boolean isOddRetention(long ms) {
        return ms == 0 || isOddTime(ms) || (ms < MINUTE_MS && ms % SECOND_MS != 0);
    }

    private static boolean isOddTime(long ms) {
        return ms > 0 && (ms < SECOND_MS || looksLikeSeconds(ms));
    }

    /// Whether a number is round as seconds, and odd as milliseconds: 3600, 604800.
    private static boolean looksLikeSeconds(long value) {
        return value < DAY_MS
                && ((value % HOUR_SECONDS == 0 && value % SECOND_MS != 0)
                        || (value % DAY_SECONDS == 0 && value % MINUTE_MS != 0));
    }

    private static String timeAdvice(String prefix, long value) {
        if (looksLikeSeconds(value)) return guess(prefix, "seconds", DurationText.formatShort(value * SECOND_MS));
        if (value % DAY_MINUTES == 0) return guess(prefix, "minutes", value / DAY_MINUTES + "d");
        if (value % 24 == 0 && value < SECOND_MS) return guess(prefix, "hours", value + "h");
        if (value < SECOND_MS) return guess(prefix, "days", value + "d");
        return "a time can have a unit, as in %s7d".formatted(prefix);
    }

    private static String sizeAdvice(String prefix, long value) {
        if (value > 10 * KIB) return "a size can have a unit, as in %s10GiB".formatted(prefix);
        var unit = value < 100 && prefix.contains("retention") ? "GiB" : "MiB";
        return guess(prefix, unit, value + unit);
    }

    private static String guess(String prefix, String unit, String value) {
        return "if you meant %s, write %s%s".formatted(unit, prefix, value);
    }
}
