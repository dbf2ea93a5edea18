package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.client.RequestSender;
import io.millrace.client.config.ChangeSettings;
import io.millrace.client.config.Setting;
import io.millrace.client.plan.Permission;
import io.millrace.client.plan.PermissionCheck;
import io.millrace.client.plan.Plan;
import io.millrace.client.topic.TopicSpec;
import io.millrace.config.ConfigKey;
import io.millrace.config.TopicPolicy;
import io.millrace.config.ViewSettings;
import io.millrace.model.access.Operation;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// The settings of a group, a topic or a node, as far as the client may see them.
///
/// @param settings by name; empty if the client may not see them, or the topic does not exist
record ResourceConfig(ConfigResource.Type kind, String name, Map<String, Setting> settings) {

    /// Stands for a topic that a queue does not have.
    static final ResourceConfig NONE = new ResourceConfig(ConfigResource.Type.TOPIC, "", Map.of());

    /// @param keys the wanted settings; none for all
    static ResourceConfig ofGroup(RequestSender kafka, String group, ConfigKey<?>... keys)
            throws IOException, InterruptedException {
        return read(kafka, ConfigResource.Type.GROUP, group, keys);
    }

    /// @param keys the wanted settings; none for all
    static ResourceConfig ofTopic(RequestSender kafka, String topic, ConfigKey<?>... keys)
            throws IOException, InterruptedException {
        return read(kafka, ConfigResource.Type.TOPIC, topic, keys);
    }

    /// The settings that a new topic will have of its own.
    static ResourceConfig of(TopicSpec topic) {
        var settings = new TreeMap<String, Setting>();
        topic.config()
                .forEach((key, value) ->
                        settings.put(key, new Setting(key, value, Setting.TOPIC, "", false, false, List.of())));
        return new ResourceConfig(ConfigResource.Type.TOPIC, topic.name(), settings);
    }

    static ResourceConfig ofAnyNode(RequestSender kafka) throws IOException, InterruptedException {
        return read(kafka, ConfigResource.Type.BROKER, Integer.toString(kafka.nodeId()));
    }

    private static ResourceConfig read(RequestSender kafka, ConfigResource.Type kind, String name, ConfigKey<?>... keys)
            throws IOException, InterruptedException {
        var settings = new TreeMap<String, Setting>();
        var names = Arrays.stream(keys).map(ConfigKey::name).toList();
        for (var setting : Setting.of(kafka, kind, name, names).orElse(List.of()))
            settings.put(setting.name(), setting);
        return new ResourceConfig(kind, name, settings);
    }

    boolean isKnown() {
        return !settings.isEmpty();
    }

    @Nullable
    String text(ConfigKey<?> key) {
        var setting = settings.get(key.name());
        return setting == null ? null : setting.value();
    }

    @Nullable
    Long number(ConfigKey<?> key) {
        return number(key.name());
    }

    @Nullable
    Long number(String key) {
        var setting = settings.get(key);
        var text = setting == null ? null : setting.value();
        return text == null ? null : Long.valueOf(text.strip());
    }

    /// The names of the settings that are not inherited from the cluster.
    List<String> ownNames() {
        return settings.values().stream()
                .filter(setting -> setting.source().equals(Setting.GROUP)
                        || setting.source().equals(Setting.TOPIC))
                .map(Setting::name)
                .toList();
    }

    /// Only the settings that are not inherited, and that do not have these values.
    ResourceConfig ownExcept(Map<String, String> values) {
        var own = new TreeMap<>(settings);
        own.keySet().retainAll(ownNames());
        own.values().removeIf(setting -> Objects.equals(setting.value(), values.get(setting.name())));
        return new ResourceConfig(kind, name, own);
    }

    /// The groups in `retention.consumers` of a topic.
    List<String> consumers() {
        return policy().consumers();
    }

    /// What the settings of a topic mean.
    TopicPolicy policy() {
        return Setting.policy(settings.values());
    }

    /// The topic that has the records: the source of a view, or else this topic.
    String source() {
        var source = text(ViewSettings.SOURCE);
        return source == null || source.isEmpty() ? name : source;
    }

    /// Those of the wanted settings that are known to have another value, as `name=present value`.
    List<String> differences(Map<String, String> wanted) {
        return settings.values().stream()
                .filter(setting -> wanted.containsKey(setting.name())
                        && !Objects.equals(wanted.get(setting.name()), setting.value()))
                .map(setting -> setting.name() + "=" + setting.value())
                .toList();
    }

    /// Changes the settings that are not known to be as wanted.
    Plan change(Map<String, String> wanted) {
        var changes = new TreeMap<>(wanted);
        for (var setting : settings.values()) changes.remove(setting.name(), setting.value());
        return changes.isEmpty() ? Plan.of() : Plan.of(new ChangeSettings(kind, name, changes));
    }

    /// @throws ClientException if the client may not see the settings
    void requireKnown(RequestSender kafka) throws IOException, InterruptedException {
        if (isKnown()) return;
        var needed = kind == ConfigResource.Type.GROUP
                ? Permission.onGroup(Operation.DESCRIBE_CONFIGS, name)
                : Permission.onTopic(Operation.DESCRIBE_CONFIGS, name);
        PermissionCheck.require(kafka, List.of(needed));
        throw new ClientException(
                new Failure.Conflict("the settings of %s cannot be read".formatted(name), "try again"));
    }
}
