package io.millrace.cli.apply;

import io.millrace.cli.command.CommandException;
import io.millrace.client.RequestSender;
import io.millrace.client.alter.TopicChange;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.CreateTopics;
import io.millrace.client.topic.TopicSpec;
import io.millrace.config.ImplausibleValues;
import io.millrace.config.SettingRegistry;
import io.millrace.config.SettingRegistry.Scope;
import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.model.owner.OwnedObject;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A topic in the file, or the topic of a queue in the file.
///
/// @param config has plain numbers for times and sizes, so that it can be compared with the cluster's settings
record TopicEntry(
        Entry entry,
        String name,
        @Nullable Integer partitions,
        @Nullable Boolean keepsOrder,
        @Nullable Integer replicas,
        SortedMap<String, String> config) {

    static final List<String> FIELDS = List.of("name", "partitions", "keep-order", "replicas", "config");

    static final String CONSUMERS = TopicSettings.RETENTION_CONSUMERS.name();
    private static final int MAX_PARTITIONS = 1_000_000;

    static TopicEntry of(Entry entry) throws CommandException {
        var config = entry.settings("config");
        if (config.containsKey(TopicSettings.REPLICATION_FACTOR.name()))
            throw entry.invalid("config", "use the field replicas instead of the setting replication.factor");
        if (config.containsKey(ViewSettings.SOURCE.name()))
            throw entry.invalid("config", "a view belongs in the list views");
        try {
            config.replaceAll((setting, typed) -> SettingRegistry.plainText(Scope.TOPIC, setting, typed));
        } catch (IllegalArgumentException e) {
            // the exit code of a value that the cluster refuses
            throw CommandException.failed(entry.place() + ": " + e.getMessage(), null, e);
        }
        return new TopicEntry(
                entry,
                entry.required("name"),
                entry.count("partitions", MAX_PARTITIONS),
                entry.flag("keep-order"),
                entry.count("replicas", Short.MAX_VALUE),
                config);
    }

    /// Whether the topic is to delete the records that certain groups have consumed.
    boolean namesConsumers() {
        var consumers = items(config.getOrDefault(CONSUMERS, ""));
        return !consumers.isEmpty() && !consumers.contains(TopicSettings.ALL_CONSUMERS);
    }

    /// The same topic, which also keeps its records for these queues.
    TopicEntry keptFor(Collection<String> queues) {
        var consumers = items(config.getOrDefault(CONSUMERS, ""));
        consumers.addAll(queues);
        var changed = new TreeMap<>(config);
        changed.put(CONSUMERS, String.join(",", consumers));
        return new TopicEntry(entry, name, partitions, keepsOrder, replicas, changed);
    }

    Plan plan(RequestSender kafka, ExistingTopics existing) throws Exception {
        if (!existing.has(name))
            return new Plan(
                    List.of(new CreateTopics(new TopicSpec(name, partitions, replicas, config))), creationWarnings());
        if (existing.view(name).isPresent())
            throw CommandException.failed(
                    name + " exists, and is a view", "delete the view first, or choose another name");
        var present = existing.config(name);
        var changed = new TreeMap<>(config);
        changed.entrySet().removeIf(setting -> isSame(setting.getValue(), present.get(setting.getKey())));
        var newPartitions = Objects.equals(partitions, existing.partitions(name)) ? null : partitions;
        var newReplicas = Objects.equals(replicas, existing.replicas(name)) ? null : replicas;
        return TopicChange.plan(kafka, new TopicSpec(name, newPartitions, newReplicas, changed), keepsOrder);
    }

    /// The warnings about implausible values, for a topic that does not exist yet.
    List<String> creationWarnings() throws CommandException {
        return ImplausibleValues.ofTopic(name, entry.settings("config"));
    }

    /// Resets the settings that the entry lacks.
    Plan prune(Map<String, String> present) {
        var resets = new TreeMap<String, @Nullable String>();
        for (var setting : present.keySet())
            if (!config.containsKey(setting) && !isImplied(setting, present)) resets.put(setting, null);
        return resets.isEmpty() ? Plan.of() : Plan.of(ChangeSettings.ofTopic(name, resets));
    }

    /// The cluster describes fsync under both of its names, whichever the entry uses.
    private boolean isImplied(String setting, Map<String, String> present) {
        var fsync = Map.of(TopicSettings.DURABILITY.name(), "fsync", TopicSettings.FLUSH_MESSAGES.name(), "1");
        return Objects.equals(present.get(setting), fsync.get(setting))
                && fsync.entrySet().stream().anyMatch(each -> isSame(each.getValue(), config.get(each.getKey())));
    }

    /// The cluster describes numbers, flags and lists in its own spelling.
    static boolean isSame(String wanted, @Nullable String present) {
        if (present == null) return false;
        if (present.equals("true") || present.equals("false")) return present.equalsIgnoreCase(wanted.strip());
        try {
            return new BigDecimal(wanted.strip()).compareTo(new BigDecimal(present.strip())) == 0;
        } catch (NumberFormatException _) {
            return items(wanted).equals(items(present));
        }
    }

    private static Set<String> items(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    static List<?> export(ExistingTopics existing, Selection selection, boolean withDefaults)
            throws IOException, InterruptedException {
        var entries = new ArrayList<Object>();
        for (var name : selection.topics(existing)) {
            if (existing.view(name).isPresent() || existing.isOfQueue(name)) continue;
            var entry = fields(existing, name, existing.chosenReplicas(name));
            if (withDefaults) entry = ClusterFile.withDefaults(entry, fields(existing, name, existing.replicas(name)));
            var config = export(selection.settings(OwnedObject.topic(name), existing.config(name)));
            entry.putAll(ClusterFile.entry("config", config));
            entries.add(entry);
        }
        return entries;
    }

    private static Map<String, @Nullable Object> fields(
            ExistingTopics existing, String name, @Nullable Integer replicas) {
        return ClusterFile.entry("name", name, "partitions", existing.partitions(name), "replicas", replicas);
    }

    /// The fields whose values somebody has chosen in the cluster, without `config`.
    Map<String, @Nullable Object> chosenFields(ExistingTopics existing) throws IOException, InterruptedException {
        return existing.has(name) ? fields(existing, name, existing.chosenReplicas(name)) : Map.of();
    }

    static Map<String, Object> export(Map<String, String> config) {
        var values = new TreeMap<String, Object>();
        config.forEach(
                (setting, value) -> values.put(setting, ClusterFile.plain(ImplausibleValues.toTyped(setting, value))));
        return values;
    }
}
