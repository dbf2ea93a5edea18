package io.millrace.client.cost;

import io.millrace.client.config.ChangeSettings;
import io.millrace.client.config.Setting;
import io.millrace.client.config.Setting.Synonym;
import io.millrace.client.plan.Cost;
import io.millrace.client.plan.Cost.Kind;
import io.millrace.config.ConfigSource;
import io.millrace.config.SettingRegistry;
import io.millrace.config.TopicDefaults;
import io.millrace.model.ByteSizeText;
import io.millrace.model.DurationText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Works out the values that settings have before and after a change, also where a default begins to apply. Pure.
///
/// @param changes  null resets a setting
/// @param settings of the resource as they are; for all nodes, those of any node; empty if they are unknown
record SettingChange(ConfigResource resource, Map<String, @Nullable String> changes, List<Setting> settings) {

    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");

    /// The old and the new value of each setting that gets another value.
    List<Cost> costs() {
        var costs = new ArrayList<Cost>();
        for (var name : changes.keySet()) {
            var absent = settings.isEmpty() ? "unknown" : "none";
            var from = before(name);
            var to = after(name);
            if (from.equals(to) && !settings.isEmpty()) continue;
            var text = "%s %s -> %s%s"
                    .formatted(
                            name,
                            from.map(value -> readable(name, value)).orElse(absent),
                            to.map(value -> readable(name, value)).orElse(absent),
                            changes.get(name) == null ? " (the default)" : "");
            boolean isRetention = RetentionRules.SETTINGS.stream()
                    .anyMatch(rule -> namesOf(rule).contains(name));
            costs.add(new Cost(isRetention ? Kind.RETENTION : Kind.CHANGE, subject(), text, null));
        }
        return costs;
    }

    String subject() {
        return ChangeSettings.subject(resource.type(), resource.name());
    }

    /// @param name of a setting of the resource; for a node also that of a topic's setting, which gives its
    ///             default
    Optional<String> before(String name) {
        return valueWith(name, Map.of());
    }

    Optional<String> after(String name) {
        return valueWith(name, changes);
    }

    /// Whether the change names a setting, or one of its defaults.
    boolean concerns(String name) {
        return !Collections.disjoint(namesOf(name), changes.keySet());
    }

    /// The most specific source wins, and there the finest unit.
    private Optional<String> valueWith(String name, Map<String, @Nullable String> changed) {
        var names = namesOf(name);
        var source = source();
        var values = new ArrayList<Synonym>();
        for (var setting : settings) if (names.contains(setting.name())) values.addAll(synonymsOf(setting));
        values.removeIf(each -> each.source() == source.id() && changed.containsKey(each.name()));
        // the own values of the described node say nothing about the other nodes
        if (source == ConfigSource.CLUSTER) values.removeIf(each -> each.source() == ConfigSource.NODE.id());
        if (resource.type() == ConfigResource.Type.BROKER) values.removeIf(each -> !names.contains(each.name()));
        for (var each : names) {
            var value = changed.get(each);
            if (value != null) values.add(new Synonym(each, value.strip(), source.id()));
        }
        return values.stream()
                .min(Comparator.comparing((Synonym each) -> each.source() == ConfigSource.DEFAULT.id())
                        .thenComparingInt(Synonym::source)
                        .thenComparingInt(each -> names.indexOf(each.name())))
                .map(winner -> inUnitOf(name, winner));
    }

    /// Kafka lists no synonyms for some defaults.
    private static List<Synonym> synonymsOf(Setting setting) {
        if (!setting.synonyms().isEmpty() || setting.value() == null) return setting.synonyms();
        return List.of(new Synonym(setting.name(), setting.value(), ConfigSource.DEFAULT.id()));
    }

    private ConfigSource source() {
        return switch (resource.type()) {
            case TOPIC -> ConfigSource.TOPIC;
            case GROUP -> ConfigSource.GROUP;
            case CLIENT_METRICS -> ConfigSource.CLIENT_METRICS;
            default -> resource.isDefault() ? ConfigSource.CLUSTER : ConfigSource.NODE;
        };
    }

    private static List<String> namesOf(String name) {
        return Stream.concat(
                        Stream.of(name),
                        TopicDefaults.of(name).stream().map(unit -> unit.key().name()))
                .toList();
    }

    private static String inUnitOf(String name, Synonym synonym) {
        for (var unit : TopicDefaults.of(name))
            if (unit.key().name().equals(synonym.name()) && SettingRegistry.isValid(synonym.name(), synonym.value()))
                return unit.toTopicValue(synonym.value());
        return synonym.value();
    }

    private static String readable(String name, String value) {
        if (!NUMBER.matcher(value).matches()) return value.isEmpty() ? "none" : value;
        long number = Long.parseLong(value);
        if (number == -1 && (name.contains("retention.") || name.contains(".ttl."))) return "unlimited";
        if (number >= 0 && name.endsWith(".ms")) return DurationText.formatShort(number);
        return number >= 0 && name.endsWith(".bytes") ? ByteSizeText.format(number) : value;
    }
}
