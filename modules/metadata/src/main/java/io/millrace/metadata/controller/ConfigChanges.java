package io.millrace.metadata.controller;

import io.millrace.config.GroupSettings;
import io.millrace.config.ServerSettings;
import io.millrace.config.SettingRegistry;
import io.millrace.config.TopicSettings;
import io.millrace.metadata.command.ConfigCommand.AlterConfigs;
import io.millrace.metadata.command.ConfigCommand.ConfigEdit;
import io.millrace.metadata.command.ConfigCommand.ConfigEdits;
import io.millrace.metadata.command.ConfigCommand.ConfigEntry;
import io.millrace.metadata.command.ConfigCommand.NewConfigs;
import io.millrace.metadata.command.ConfigCommand.Op;
import io.millrace.metadata.command.ConfigCommand.ReplaceConfigs;
import io.millrace.metadata.command.ControllerResponse.AlteredConfigs;
import io.millrace.metadata.command.ControllerResponse.ConfigsAltered;
import io.millrace.metadata.controller.ConfigSchema.ConfigError;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.ConfigResource.Kind;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.ConfigSet;
import io.millrace.metadata.image.MetadataRecord.ConfigUnset;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.InsertionOrdered;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Decides config changes. For each resource, either all changes are made or none.
final class ConfigChanges {

    /// As in Kafka, whose config records cannot hold more.
    private static final int MAX_VALUE_LENGTH = Short.MAX_VALUE;

    /// The settings that older releases do not obey, with the first level that those releases do not support.
    static final Map<String, ClusterLevel> LEVELS = InsertionOrdered.copyOf(new TreeMap<>(Map.ofEntries(
            Map.entry(ServerSettings.CORDONED_LOG_DIRS.name(), ClusterLevel.REASSIGNMENT),
            Map.entry(ServerSettings.REPLICAS_MOVE_TO.name(), ClusterLevel.REASSIGNMENT),
            Map.entry(TopicSettings.REPLICATION_FACTOR.name(), ClusterLevel.REASSIGNMENT),
            Map.entry(TopicSettings.DELIVERY_DELAY.name(), ClusterLevel.DELAYED_RECORDS),
            Map.entry(GroupSettings.QUEUE_TOPICS.name(), ClusterLevel.KEPT_JOBS),
            Map.entry(GroupSettings.QUEUE_RESUME.name(), ClusterLevel.KEPT_JOBS),
            Map.entry(TopicSettings.PARTITIONER.name(), ClusterLevel.SPLITS),
            Map.entry(TopicSettings.ENFORCE_PARTITIONER.name(), ClusterLevel.SPLITS),
            Map.entry(TopicSettings.KEEP_ORDER.name(), ClusterLevel.SPLITS),
            Map.entry(TopicSettings.SPLIT_QUIET.name(), ClusterLevel.SPLITS),
            Map.entry(TopicSettings.SPLIT_TIMEOUT.name(), ClusterLevel.SPLITS),
            Map.entry(GroupSettings.SPLIT_WAIT.name(), ClusterLevel.SPLITS),
            Map.entry(GroupSettings.SHARE_PAUSED.name(), ClusterLevel.PAUSED_QUEUES),
            Map.entry(TopicSettings.MANIFEST_SETTINGS.name(), ClusterLevel.PAUSED_FETCHES),
            Map.entry(TopicSettings.SPLIT_WAIT_GROUPS.name(), ClusterLevel.PAUSED_FETCHES))));

    private final ConfigSchema schema;

    ConfigChanges(ConfigSchema schema) {
        this.schema = schema;
    }

    /// The resulting settings of a resource, or the error.
    private sealed interface Outcome {
        record Settings(Map<String, String> all) implements Outcome {}

        record Invalid(Errors code, String message) implements Outcome {}
    }

    ControllerResult alter(ClusterImage image, AlterConfigs command) {
        return change(
                image,
                command.resources(),
                ConfigEdits::resource,
                edits -> applyEdits(image, edits),
                command.validateOnly());
    }

    ControllerResult replace(ClusterImage image, ReplaceConfigs command) {
        return change(
                image,
                command.resources(),
                NewConfigs::resource,
                requested -> applyReplacement(image, requested),
                command.validateOnly());
    }

    /// Adds the records that give a mirror these settings of its source; else returns why it cannot have them.
    Optional<ConfigError> follow(
            ClusterImage image, String topic, Map<String, String> followed, List<MetadataRecord> records) {
        var resource = ConfigResource.topic(topic);
        var before = image.config(resource);
        var after = new TreeMap<>(before);
        after.keySet().removeIf(MirrorSettings::isFollowed);
        after.putAll(followed);
        keepDelays(before, after);
        var error = validate(image, resource, before, after);
        if (error.isEmpty()) addChanges(resource, before, after, records);
        return error;
    }

    /// Why a topic cannot be created with these settings; empty when it can.
    Optional<ConfigError> validateNew(ClusterImage image, ConfigResource topic, List<ConfigEntry> settings) {
        var withoutValue = settings.stream()
                .filter(entry -> entry.value() == null)
                .map(ConfigEntry::name)
                .toList();
        if (!withoutValue.isEmpty())
            return Optional.of(new ConfigError(
                    Errors.INVALID_CONFIG,
                    "Null value not supported for topic configs: " + String.join(",", withoutValue)));
        var all = toMap(topic.kind(), settings);
        return validateLevel(image, topic, all).or(() -> validate(image, topic, Map.of(), all));
    }

    /// The settings by name, with their texts as they are stored.
    Map<String, String> toMap(Kind kind, List<ConfigEntry> settings) {
        var values = new TreeMap<String, String>();
        for (var entry : settings) {
            if (entry.value() != null)
                values.put(entry.name(), schema.canonicalText(kind, entry.name(), entry.value()));
        }
        return values;
    }

    private <T> ControllerResult change(
            ClusterImage image,
            List<T> requested,
            Function<T, ConfigResource> resourceOf,
            Function<T, Outcome> outcomeOf,
            boolean validateOnly) {
        var records = new ArrayList<MetadataRecord>();
        var budget = new HeapBudget(image);
        var results = new ArrayList<AlteredConfigs>();
        var duplicates = DuplicateItems.find(requested.stream().map(resourceOf).toList());
        for (var item : requested) {
            var resource = resourceOf.apply(item);
            var error = duplicates.contains(resource)
                    ? Optional.of(new ConfigError(Errors.INVALID_REQUEST, "Each resource must appear at most once."))
                    : validateResource(image, resource);
            if (error.isEmpty()) {
                switch (outcomeOf.apply(item)) {
                    case Outcome.Invalid(var code, var message) -> error = Optional.of(new ConfigError(code, message));
                    case Outcome.Settings(var all) -> {
                        if (resource.kind() == Kind.TOPIC) keepDelays(image.config(resource), all);
                        error = validateLevel(image, resource, all)
                                .or(() -> validate(image, resource, image.config(resource), all));
                        if (error.isEmpty() && resource.kind() == Kind.TOPIC)
                            error = MirrorSettings.checkChange(
                                            image, resource.name(), changedNames(image.config(resource), all))
                                    .or(() -> ReplicationFactorChange.admit(image, resource.name(), all, budget));
                        if (error.isEmpty()) addChanges(resource, image.config(resource), all, records);
                    }
                }
            }
            results.add(error.map(invalid -> new AlteredConfigs(resource, invalid.code(), invalid.message()))
                    .orElseGet(() -> new AlteredConfigs(resource, Errors.NONE, null)));
        }
        return new ControllerResult(validateOnly ? List.of() : records, new ConfigsAltered(List.copyOf(results)));
    }

    /// Refuses settings that nodes of older releases do not obey, while there may be one.
    private static Optional<ConfigError> validateLevel(
            ClusterImage image, ConfigResource resource, Map<String, String> settings) {
        if (image.level() == ClusterLevel.NEWEST) return Optional.empty();
        var before = image.config(resource);
        return LEVELS.entrySet().stream()
                .filter(setting -> !image.level().includes(setting.getValue()))
                .map(Map.Entry::getKey)
                .filter(name -> settings.containsKey(name) && !Objects.equals(settings.get(name), before.get(name)))
                .findFirst()
                .map(ConfigChanges::needsUpgrade);
    }

    static ConfigError needsUpgrade(String setting) {
        return new ConfigError(
                Errors.UNSUPPORTED_VERSION,
                setting + " cannot be set until the upgrade of the cluster is complete: when all nodes run the new"
                        + " release, type `millrace cluster upgrade`.");
    }

    private Outcome applyEdits(ClusterImage image, ConfigEdits requested) {
        var names = requested.edits().stream().map(ConfigEdit::name).toList();
        if (new HashSet<>(names).size() < names.size()) return duplicateKeysError();
        var withoutValue = requested.edits().stream()
                .filter(edit -> edit.op() != Op.DELETE && edit.value() == null)
                .map(ConfigEdit::name)
                .toList();
        if (!withoutValue.isEmpty()) return nullValuesError(withoutValue);

        var kind = requested.resource().kind();
        var all = new HashMap<>(image.config(requested.resource()));
        for (var edit : requested.edits()) {
            var value = edit.value() == null ? "" : edit.value();
            switch (edit.op()) {
                case SET -> all.put(edit.name(), schema.canonicalText(kind, edit.name(), value));
                case DELETE -> all.remove(edit.name());
                case APPEND, SUBTRACT -> {
                    if (!schema.isList(kind, edit.name()))
                        return new Outcome.Invalid(
                                Errors.INVALID_CONFIG,
                                "Can't %s to key %s because its type is not LIST.".formatted(edit.op(), edit.name()));
                    var current = all.getOrDefault(edit.name(), schema.defaultText(kind, edit.name()));
                    all.put(edit.name(), editList(current, value, edit.op()));
                }
            }
        }
        if (kind == Kind.TOPIC) alignDurability(image, requested.resource(), names, all);
        return new Outcome.Settings(all);
    }

    /// `durability=fsync` and `flush.messages=1` have the same meaning, and clients see both if one of them is
    /// set. A change of `durability` replaces `flush.messages=1`; otherwise it would have no effect. No other
    /// change weakens `durability`: a reconciler that has read `fsync` there sees no need to set it.
    ///
    /// @param named    the settings that the request names
    /// @param settings all settings that the topic would have
    private void alignDurability(
            ClusterImage image, ConfigResource topic, List<String> named, Map<String, String> settings) {
        var durability = TopicSettings.DURABILITY;
        var flushMessages = TopicSettings.FLUSH_MESSAGES.name();
        if (named.contains(durability.name())) {
            if (!named.contains(flushMessages)) settings.remove(flushMessages, "1");
        } else if ("1".equals(image.config(topic).get(flushMessages)) && !"1".equals(settings.get(flushMessages))) {
            var remaining = ConfigSchema.serverConfig(image, schema.server())
                    .topicDefaults()
                    .overriddenBy(settings);
            if (!remaining.get(durability).equals("fsync")) settings.put(durability.name(), "fsync");
        }
    }

    /// `delivery.delay` becomes `off` instead of being removed. So the leaders of the topic know that records may
    /// still wait for the end of a transaction.
    private static void keepDelays(Map<String, String> before, Map<String, String> after) {
        var delay = TopicSettings.DELIVERY_DELAY;
        if (before.containsKey(delay.name())) after.putIfAbsent(delay.name(), delay.defaultText());
    }

    private static String editList(String current, String change, Op op) {
        var items = new ArrayList<>(splitList(current));
        for (var item : splitList(change)) {
            if (op == Op.SUBTRACT) items.remove(item);
            else if (!items.contains(item)) items.add(item);
        }
        return String.join(",", items);
    }

    private static List<String> splitList(String text) {
        return Arrays.stream(text.split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /// A topic keeps the settings that Kafka does not have, because the older node has listed them as defaults.
    private Outcome applyReplacement(ClusterImage image, NewConfigs requested) {
        var names = requested.settings().stream().map(ConfigEntry::name).toList();
        if (new HashSet<>(names).size() < names.size()) return duplicateKeysError();
        var withoutValue = requested.settings().stream()
                .filter(entry -> entry.value() == null)
                .map(ConfigEntry::name)
                .toList();
        if (!withoutValue.isEmpty()) return nullValuesError(withoutValue);
        var settings = toMap(requested.resource().kind(), requested.settings());
        if (requested.resource().kind() == Kind.TOPIC)
            image.config(requested.resource()).forEach((name, value) -> {
                if (!SettingRegistry.isTopicSettingOfKafka(name)) settings.putIfAbsent(name, value);
            });
        return new Outcome.Settings(settings);
    }

    private static Outcome duplicateKeysError() {
        return new Outcome.Invalid(Errors.INVALID_REQUEST, "Error due to duplicate config keys");
    }

    private static Outcome nullValuesError(List<String> names) {
        return new Outcome.Invalid(
                Errors.INVALID_REQUEST, "Null value not supported for : " + String.join(", ", names));
    }

    /// Why the resource does not exist, or cannot have settings; empty when it can.
    private static Optional<ConfigError> validateResource(ClusterImage image, ConfigResource resource) {
        return Optional.ofNullable(
                switch (resource.kind()) {
                    case TOPIC -> validateTopic(image, resource.name());
                    case BROKER -> validateBroker(image, resource.name());
                    case GROUP -> requireName(resource.name(), "Default group resources are not allowed.");
                    case CLIENT_METRICS -> requireName(resource.name(), "Subscription name can't be empty");
                });
    }

    private static @Nullable ConfigError validateTopic(ClusterImage image, String name) {
        if (name.isEmpty()) return new ConfigError(Errors.INVALID_REQUEST, "Default topic resources are not allowed.");
        var invalidName = TopicNameRules.validate(name);
        if (invalidName.isPresent()) return new ConfigError(Errors.INVALID_TOPIC_EXCEPTION, invalidName.get());
        if (image.topic(name).isPresent()) return null;
        if (image.view(name).isPresent())
            return new ConfigError(
                    Errors.INVALID_REQUEST, name + " is a view: create it again to change its definition.");
        return new ConfigError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "The topic '" + name + "' does not exist.");
    }

    private static @Nullable ConfigError validateBroker(ClusterImage image, String name) {
        if (name.isEmpty()) return null;
        int id;
        try {
            id = Integer.parseInt(name);
        } catch (NumberFormatException e) {
            return new ConfigError(Errors.INVALID_REQUEST, "Unable to parse broker name as a base 10 number.");
        }
        if (id < 0) return new ConfigError(Errors.INVALID_REQUEST, "Invalid negative broker ID.");
        if (image.node(id).isPresent()) return null;
        return new ConfigError(Errors.BROKER_ID_NOT_REGISTERED, "No node with id " + id + " found.");
    }

    private static @Nullable ConfigError requireName(String name, String message) {
        return name.isEmpty() ? new ConfigError(Errors.INVALID_REQUEST, message) : null;
    }

    private Optional<ConfigError> validate(
            ClusterImage image, ConfigResource resource, Map<String, String> before, Map<String, String> after) {
        var changed = changedNames(before, after);
        for (var name : changed) {
            if (after.getOrDefault(name, "").length() > MAX_VALUE_LENGTH)
                return Optional.of(new ConfigError(
                        Errors.INVALID_CONFIG,
                        "The configuration value cannot be added because it exceeds the maximum value size of "
                                + MAX_VALUE_LENGTH + " bytes."));
        }
        var rules = new TopicSettingRules(image, schema.server());
        return schema.validate(resource, after, changed).or(() -> switch (resource.kind()) {
            case TOPIC -> rules.validateTopic(resource.name(), before, after, changed);
            case BROKER -> rules.validateDefaults(resource, before, after, changed);
            case GROUP, CLIENT_METRICS -> Optional.empty();
        });
    }

    /// The settings that are new, different or removed.
    private static Set<String> changedNames(Map<String, String> before, Map<String, String> after) {
        var names = new TreeSet<>(before.keySet());
        names.addAll(after.keySet());
        names.removeIf(name -> Objects.equals(before.get(name), after.get(name)));
        return names;
    }

    private static void addChanges(
            ConfigResource resource,
            Map<String, String> before,
            Map<String, String> after,
            List<MetadataRecord> records) {
        new TreeMap<>(after).forEach((name, value) -> {
            if (!value.equals(before.get(name))) records.add(new ConfigSet(resource, name, value));
        });
        new TreeMap<>(before)
                .keySet().stream()
                        .filter(name -> !after.containsKey(name))
                        .forEach(name -> records.add(new ConfigUnset(resource, name)));
    }
}
