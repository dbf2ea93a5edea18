package io.millrace.config;

import io.millrace.model.Unit;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/// Defines a setting: its name, type, default, allowed values and documentation.
///
/// Immutable: `allow`, `doc` and similar methods return a changed copy.
///
/// @param <T>           the type of its value
/// @param name          Kafka's name where Kafka has the same setting
/// @param type          the type that DescribeConfigs reports
/// @param defaultText   the default as text; empty for an optional key. For a derived key, the default on the
///                      smallest machine
/// @param parser        converts text to a value; throws [IllegalArgumentException] with the reason
/// @param bound         which parsed values are allowed
/// @param documentation the documentation of the setting
public record ConfigKey<T>(
        String name, Type type, String defaultText, Parser<T> parser, Bound<T> bound, Documentation documentation) {

    /// The type of a setting in DescribeConfigs.
    public enum Type {
        BOOLEAN,
        SHORT,
        INT,
        LONG,
        DOUBLE,
        STRING,
        LIST,
        /// Text that is shown to nobody.
        PASSWORD
    }

    /// Converts text to a value, or throws [IllegalArgumentException] with the reason.
    @FunctionalInterface
    public interface Parser<T> {
        T parse(String text);
    }

    /// Which values are allowed; `description` completes the sentence "must be ...".
    public record Bound<T>(Predicate<T> predicate, String description) {}

    /// The documentation of a setting.
    ///
    /// @param doc                 what it does, in one or two sentences
    /// @param differenceFromKafka why the default or the range differs from Kafka's; empty when they are the same
    /// @param derivation          how the default is derived; empty when it is constant
    /// @param hasEffect           whether it has an effect in this release; otherwise it is only validated and
    ///                            stored
    public record Documentation(String doc, String differenceFromKafka, String derivation, boolean hasEffect) {}

    public static ConfigKey<Integer> ofInt(String name, int defaultValue) {
        return create(name, Type.INT, Integer.toString(defaultValue), text ->
                (int) parseLong(text, Integer.MIN_VALUE, Integer.MAX_VALUE));
    }

    public static ConfigKey<Long> ofLong(String name, long defaultValue) {
        return create(
                name, Type.LONG, Long.toString(defaultValue), text -> parseLong(text, Long.MIN_VALUE, Long.MAX_VALUE));
    }

    /// A number of bytes, reported to clients as LONG; see [#asInt] for settings that Kafka types as INT.
    public static ConfigKey<Long> ofBytes(String name, long defaultValue) {
        return ofLong(name, defaultValue);
    }

    /// A time in milliseconds; -1, where it is allowed, is `Duration.ofMillis(-1)` and means "without limit".
    public static ConfigKey<Duration> ofMillis(String name, Duration defaultValue) {
        return create(
                name,
                Type.LONG,
                Long.toString(defaultValue.toMillis()),
                text -> Duration.ofMillis(parseLong(text, Long.MIN_VALUE, Long.MAX_VALUE)));
    }

    public static ConfigKey<Boolean> ofBoolean(String name, boolean defaultValue) {
        return create(
                name, Type.BOOLEAN, Boolean.toString(defaultValue), text -> switch (text.toLowerCase(Locale.ROOT)) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> throw new IllegalArgumentException("must be true or false");
                });
    }

    public static ConfigKey<Double> ofDouble(String name, double defaultValue) {
        return create(name, Type.DOUBLE, Double.toString(defaultValue), text -> {
            try {
                return Double.parseDouble(text);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("must be a number", e);
            }
        });
    }

    public static ConfigKey<String> ofString(String name, String defaultValue) {
        return create(name, Type.STRING, defaultValue, text -> text);
    }

    /// A text that is shown to nobody; empty if it is not set.
    public static ConfigKey<String> ofPassword(String name) {
        return create(name, Type.PASSWORD, "", text -> text);
    }

    public static ConfigKey<String> oneOf(String name, String defaultValue, String... choices) {
        return ofString(name, defaultValue).allow(List.of(choices)::contains, "one of " + String.join(", ", choices));
    }

    /// A comma-separated list. Blanks around items are ignored; an empty or repeated item is an error.
    public static ConfigKey<List<String>> ofList(String name, String defaultValue) {
        return create(name, Type.LIST, defaultValue, text -> {
            if (text.isBlank()) return List.of();
            var items = Arrays.stream(text.split(",", -1)).map(String::trim).toList();
            if (items.contains("")) throw new IllegalArgumentException("has an empty item");
            if (new HashSet<>(items).size() != items.size())
                throw new IllegalArgumentException("has the same item twice");
            return items;
        });
    }

    /// A comma-separated list that takes any text, and is empty by default.
    static ConfigKey<List<String>> ofUncheckedList(String name) {
        return create(
                name,
                Type.LIST,
                "",
                text -> Arrays.stream(text.split(",", -1))
                        .map(String::trim)
                        .filter(item -> !item.isEmpty())
                        .toList());
    }

    /// A list whose items must all be in `choices`, without repetition.
    public static ConfigKey<List<String>> subsetOf(String name, String defaultValue, String... choices) {
        return ofList(name, defaultValue)
                .allow(items -> List.of(choices).containsAll(items), "a list of " + String.join(", ", choices));
    }

    private static <T> ConfigKey<T> create(String name, Type type, String defaultText, Parser<T> parser) {
        return new ConfigKey<>(
                name, type, defaultText, parser, new Bound<>(_ -> true, "any"), new Documentation("", "", "", true));
    }

    /// A copy that allows only values that satisfy `predicate`; see [Bound].
    public ConfigKey<T> allow(Predicate<T> predicate, String description) {
        return new ConfigKey<>(name, type, defaultText, parser, new Bound<>(predicate, description), documentation);
    }

    public ConfigKey<T> doc(String doc) {
        return documentation(new Documentation(
                doc, documentation.differenceFromKafka, documentation.derivation, documentation.hasEffect));
    }

    /// A copy that documents why the default or range differs from Kafka's.
    public ConfigKey<T> differsFromKafka(String reason) {
        return documentation(
                new Documentation(documentation.doc, reason, documentation.derivation, documentation.hasEffect));
    }

    /// A copy whose default is derived at startup (see [DerivedDefaults]), or is the value of another setting.
    public ConfigKey<T> derived(String derivation) {
        return documentation(new Documentation(
                documentation.doc, documentation.differenceFromKafka, derivation, documentation.hasEffect));
    }

    /// A copy marked as having no effect in this release.
    public ConfigKey<T> withoutEffect() {
        return documentation(new Documentation(
                documentation.doc, documentation.differenceFromKafka, documentation.derivation, false));
    }

    private ConfigKey<T> documentation(Documentation newDocumentation) {
        return new ConfigKey<>(name, type, defaultText, parser, bound, newDocumentation);
    }

    /// A copy reported to clients as INT. The allowed range must fit into an int.
    public ConfigKey<T> asInt() {
        return new ConfigKey<>(name, Type.INT, defaultText, parser, bound, documentation);
    }

    /// A copy reported to clients as SHORT, and limited to its range.
    public ConfigKey<T> asShort() {
        Parser<T> shortParser = text -> {
            parseLong(text, Short.MIN_VALUE, Short.MAX_VALUE);
            return parser.parse(text);
        };
        return new ConfigKey<>(name, Type.SHORT, defaultText, shortParser, bound, documentation);
    }

    /// A copy under another name, such as the server-wide default of a topic setting.
    public ConfigKey<T> withName(String newName) {
        return new ConfigKey<>(newName, type, defaultText, parser, bound, documentation);
    }

    /// A copy that may be unset: its text and its value are empty then.
    public ConfigKey<Optional<T>> optional() {
        return new ConfigKey<>(
                name,
                type,
                "",
                text -> text.isEmpty() ? Optional.empty() : Optional.of(parser.parse(text)),
                new Bound<>(value -> value.isEmpty() || bound.predicate.test(value.get()), bound.description),
                documentation);
    }

    /// Parses and validates `text`.
    ///
    /// @throws IllegalArgumentException when it is invalid; the message names the setting and what is allowed
    public T parse(String text) {
        return parse(text, "'" + withoutCredentials(text) + "'");
    }

    private T parse(String text, String quoted) {
        T value;
        try {
            value = parser.parse(text.trim());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("%s: %s %s".formatted(name, quoted, e.getMessage()), e);
        }
        if (!bound.predicate.test(value))
            throw new IllegalArgumentException("%s: %s must be %s".formatted(name, quoted, bound.description));
        return value;
    }

    /// Converts a time or a size as people type it, such as `7d`, to the plain number that [#parse] takes. Numbers,
    /// and the values of settings without a [#unit], stay as they are.
    ///
    /// @throws IllegalArgumentException if the text is no number, and no allowed time or size either
    public String plainText(String typed) {
        var unit = unit();
        if (unit.isEmpty() || typed.isBlank() || isNumber(typed.trim())) return typed;
        var quoted = "'" + withoutCredentials(typed) + "'";
        String number;
        try {
            number = Long.toString(unit.get().parse(typed));
        } catch (IllegalArgumentException e) {
            var noLimit = range().startsWith("-1 (no limit)") ? "; -1 means no limit" : "";
            throw new IllegalArgumentException("%s: %s %s%s".formatted(name, quoted, e.getMessage(), noLimit), e);
        }
        parse(number, "%s (%s %s)".formatted(quoted, number, unit.get()));
        return number;
    }

    private boolean isNumber(String text) {
        return type == Type.DOUBLE
                ? text.matches("[+-]?(Infinity|0[xX].+|(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?[dDfF]?)")
                : text.matches("[+-]?\\p{Nd}+");
    }

    /// The unit of a time or a size; empty for other settings. As in Kafka, the end of the name declares it.
    public Optional<Unit> unit() {
        if (type != Type.INT && type != Type.LONG && type != Type.DOUBLE) return Optional.empty();
        if (name.endsWith(".ms")) return Optional.of(Unit.MILLISECONDS);
        if (name.endsWith(".seconds")) return Optional.of(Unit.SECONDS);
        if (name.endsWith(".minutes")) return Optional.of(Unit.MINUTES);
        if (name.endsWith(".hours")) return Optional.of(Unit.HOURS);
        if (name.endsWith(".bytes") || name.endsWith(".buffer.size")) return Optional.of(Unit.BYTES);
        boolean isRate = name.endsWith(".bytes.per.second") || name.endsWith(".throttled.rate");
        return isRate ? Optional.of(Unit.BYTES_PER_SECOND) : Optional.empty();
    }

    /// A text as a message may quote it: if it looks like a URL, without `user:secret@` and without its query.
    /// The key and the signature in a connection string of Azure are hidden too.
    public static String withoutCredentials(String text) {
        return withoutUrlCredentials(text).replaceAll("(?i)\\b(AccountKey|sig)=[^;&]+", "$1=***");
    }

    private static String withoutUrlCredentials(String text) {
        int at = text.lastIndexOf('@');
        int colon = text.indexOf(':');
        if (colon < 0) return text;
        int start = text.startsWith("://", colon) ? colon + 3 : 0;
        var shown = at > colon ? text.substring(0, start) + "***" + text.substring(at) : text;
        int query = shown.indexOf('?', start);
        return start > 0 && query >= 0 ? shown.substring(0, query) + "?***" : shown;
    }

    /// The text of a value as tools expect it, and as Kafka reports it: without blanks around it and around the
    /// items of a list; `true`, not `TRUE`; `168`, not `+0168`. Text that is not valid is only trimmed.
    public String canonicalText(String text) {
        var trimmed = text.trim();
        return switch (type) {
            case BOOLEAN -> trimmed.toLowerCase(Locale.ROOT);
            case SHORT, INT, LONG -> trimmed.matches("[+-]?[0-9]{1,18}") ? "" + Long.parseLong(trimmed) : trimmed;
            case LIST ->
                String.join(
                        ",",
                        Arrays.stream(trimmed.split(",", -1)).map(String::trim).toList());
            case DOUBLE, STRING, PASSWORD -> trimmed;
        };
    }

    public T defaultValue() {
        return parse(defaultText);
    }

    /// The allowed values, as text.
    public String range() {
        return bound.description;
    }

    /// What it does, in one or two sentences.
    public String doc() {
        return documentation.doc;
    }

    private static long parseLong(String text, long min, long max) {
        long value;
        try {
            value = Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("must be a whole number", e);
        }
        if (value < min || value > max)
            throw new IllegalArgumentException("must be a whole number between %d and %d".formatted(min, max));
        return value;
    }
}
