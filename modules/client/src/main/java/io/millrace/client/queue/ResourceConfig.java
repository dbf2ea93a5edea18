package io.millrace.client.queue;

import io.millrace.client.ClientException;
import io.millrace.client.RequestSender;
import io.millrace.client.config.Setting;
import io.millrace.config.ConfigKey;
import io.millrace.config.TopicSettings;
import io.millrace.config.ViewSettings;
import io.millrace.metadata.image.ConfigResource;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.jspecify.annotations.Nullable;

/// The settings of a group, a topic or a node, as far as the client may see them.
///
/// @param settings by name; empty if the client may not see them, or the topic does not exist
record ResourceConfig(ConfigResource.Kind kind, String name, Map<String, Setting> settings) {

    /// Stands for a topic that a queue does not have.
    static final ResourceConfig NONE = new ResourceConfig(ConfigResource.Kind.TOPIC, "", Map.of());

    static ResourceConfig ofGroup(RequestSender kafka, String group) throws IOException, InterruptedException {
        return read(kafka, ConfigResource.Kind.GROUP, group);
    }

    static ResourceConfig ofTopic(RequestSender kafka, String topic) throws IOException, InterruptedException {
        return read(kafka, ConfigResource.Kind.TOPIC, topic);
    }

    static ResourceConfig ofAnyNode(RequestSender kafka) throws IOException, InterruptedException {
        return read(kafka, ConfigResource.Kind.BROKER, Integer.toString(kafka.nodeId()));
    }

    private static ResourceConfig read(RequestSender kafka, ConfigResource.Kind kind, String name)
            throws IOException, InterruptedException {
        var settings = new TreeMap<String, Setting>();
        for (var setting : Setting.of(kafka, kind, name).orElse(List.of())) settings.put(setting.name(), setting);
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
        var text = text(key);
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

    /// The groups in `retention.consumers` of a topic.
    List<String> consumers() {
        return Arrays.stream(Objects.requireNonNullElse(text(TopicSettings.RETENTION_CONSUMERS), "")
                        .split(",", -1))
                .map(String::strip)
                .filter(group -> !group.isEmpty())
                .toList();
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

    /// Throws what [#alter] would throw, and changes nothing.
    void validate(RequestSender kafka, Map<String, String> changes) throws IOException, InterruptedException {
        if (!changes.isEmpty()) check(Setting.validate(kafka, kind, name, changes));
    }

    /// @param changes null resets a setting
    void alter(RequestSender kafka, Map<String, ? extends @Nullable String> changes)
            throws IOException, InterruptedException {
        if (!changes.isEmpty()) check(Setting.alter(kafka, kind, name, changes));
    }

    private void check(AlterConfigsResourceResponse response) throws ClientException {
        var subject = (kind == ConfigResource.Kind.GROUP ? "group " : "topic ") + name;
        QueueRequests.check(response.errorCode(), response.errorMessage(), subject);
    }
}
