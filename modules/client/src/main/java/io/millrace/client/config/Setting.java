package io.millrace.client.config;

import io.millrace.client.Call;
import io.millrace.client.ClientException;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.client.Retries;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigSource;
import io.millrace.config.TopicDefaults;
import io.millrace.config.TopicPolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The effective value of a setting of a topic or node.
///
/// @param value  null if it is secret
/// @param source what it is set for, in the words of `millrace config list`
/// @param synonyms the values from all sources, also those that are overridden
public record Setting(
        String name,
        @Nullable String value,
        String source,
        String documentation,
        boolean isReadOnly,
        boolean isSecret,
        List<Synonym> synonyms) {

    /// A value of the setting, or of a setting of the nodes that is its default.
    ///
    /// @param source the id of a [ConfigSource]
    public record Synonym(String name, String value, byte source) {}

    /// The source of a topic's own settings.
    public static final String TOPIC = "topic";

    /// The source of a group's own settings.
    public static final String GROUP = "group";

    private static final String DEFAULT = "default";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int TOPICS_PER_REQUEST = 500;

    /// The settings of a topic by name; empty if the client may not see them.
    public static Optional<List<Setting>> ofTopic(RequestSender kafka, String topic)
            throws IOException, InterruptedException {
        return of(kafka, ConfigResource.Type.TOPIC, topic);
    }

    /// What the settings of a topic mean; empty if the client may not see them.
    public static Optional<TopicPolicy> policyOf(RequestSender kafka, String topic)
            throws IOException, InterruptedException {
        return ofTopic(kafka, topic).map(Setting::policy);
    }

    /// What these settings of a topic mean. A setting that is not in the list has its built-in default.
    public static TopicPolicy policy(Collection<Setting> settings) {
        var values = new TreeMap<String, String>();
        for (var setting : settings) {
            // a policy tells a setting that the topic lacks from one that is set to its default
            boolean isUnset = setting.source.equals(DEFAULT)
                    && TopicDefaults.of(setting.name).isEmpty();
            if (setting.value != null && !isUnset) values.put(setting.name, setting.value);
        }
        return TopicPolicy.of(values::get);
    }

    /// The settings of many topics, by topic. Topics that do not exist, or whose settings the client may not see,
    /// are left out.
    ///
    /// @param names of the wanted settings; null for all
    public static SortedMap<String, List<Setting>> ofTopics(
            RequestSender kafka, Collection<String> topics, @Nullable List<String> names)
            throws IOException, InterruptedException {
        var settings = new TreeMap<String, List<Setting>>();
        for (var batch : topics.stream()
                .gather(Gatherers.windowFixed(TOPICS_PER_REQUEST))
                .toList()) {
            var request = new DescribeConfigsRequestData().setIncludeSynonyms(true);
            for (var topic : batch)
                request.resources()
                        .add(new DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(topic)
                                .setConfigurationKeys(names));
            for (var result : kafka.send(Call.of(request)).results())
                if (result.errorCode() == Errors.NONE.code())
                    settings.put(
                            result.resourceName(),
                            result.configs().stream().map(Setting::of).toList());
        }
        return settings;
    }

    /// The value of a setting in a list; empty if it is missing or secret.
    public static String valueIn(List<Setting> settings, ConfigKey<?> key) {
        for (var setting : settings) if (setting.name.equals(key.name()) && setting.value != null) return setting.value;
        return "";
    }

    /// The settings of a node; empty if the client may not see them.
    public static Optional<List<Setting>> ofNode(RequestSender kafka, int node)
            throws IOException, InterruptedException {
        return describe(kafka, ConfigResource.Type.BROKER, Integer.toString(node), List.of(), NodeRequests.TIMEOUT);
    }

    /// The settings of a topic, a group or a node; empty if the client may not see them.
    public static Optional<List<Setting>> of(RequestSender kafka, ConfigResource.Type kind, String name)
            throws IOException, InterruptedException {
        return of(kafka, kind, name, List.of());
    }

    /// @param names of the wanted settings; empty for all
    public static Optional<List<Setting>> of(
            RequestSender kafka, ConfigResource.Type kind, String name, List<String> names)
            throws IOException, InterruptedException {
        return describe(kafka, kind, name, names, TIMEOUT);
    }

    /// The settings of any resource, by name. Waits for a node that restarts.
    ///
    /// @throws ClientException if the client may not see them
    public static List<Setting> require(RequestSender kafka, ConfigResource resource)
            throws IOException, InterruptedException {
        return Retries.run(kafka, () -> ask(kafka, resource.type(), resource.name(), List.of(), TIMEOUT));
    }

    /// The values of a list by name, without secrets.
    public static Map<String, String> values(List<Setting> settings) {
        var values = new TreeMap<String, String>();
        for (var setting : settings) if (setting.value != null) values.put(setting.name, setting.value);
        return values;
    }

    private static Optional<List<Setting>> describe(
            RequestSender kafka, ConfigResource.Type kind, String name, List<String> names, Duration timeout)
            throws IOException, InterruptedException {
        try {
            return Optional.of(ask(kafka, kind, name, names, timeout));
        } catch (ClientException _) {
            return Optional.empty();
        }
    }

    private static List<Setting> ask(
            RequestSender kafka, ConfigResource.Type kind, String name, List<String> names, Duration timeout)
            throws IOException, InterruptedException {
        var resource = new DescribeConfigsResource()
                .setResourceType(kind.id())
                .setResourceName(name)
                .setConfigurationKeys(names);
        var request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setIncludeDocumentation(kind == ConfigResource.Type.TOPIC)
                .setResources(List.of(resource));
        var response = kind == ConfigResource.Type.BROKER && !name.isEmpty()
                ? kafka.send(Integer.parseInt(name), Call.of(request), timeout)
                : kafka.send(Call.of(request), timeout);
        var result = response.results().getFirst();
        ClientException.check(result.errorCode(), result.errorMessage(), ChangeSettings.subjectOf(kind, name));
        return result.configs().stream()
                .map(Setting::of)
                .sorted(Comparator.comparing(Setting::name))
                .toList();
    }

    private static Setting of(DescribeConfigsResourceResult entry) {
        var documentation = Objects.requireNonNullElse(entry.documentation(), "");
        var synonyms = entry.synonyms().stream()
                .filter(each -> each.value() != null)
                .map(each -> new Synonym(each.name(), each.value(), each.source()))
                .toList();
        return new Setting(
                entry.name(),
                entry.value(),
                sourceOf(entry),
                documentation,
                entry.readOnly(),
                entry.isSensitive(),
                synonyms);
    }

    /// Some topic settings are listed as defaults, so that Kafka's tools leave them alone. The first synonym has
    /// the true source.
    private static String sourceOf(DescribeConfigsResourceResult entry) {
        byte id = entry.synonyms().isEmpty()
                ? entry.configSource()
                : entry.synonyms().getFirst().source();
        return Arrays.stream(ConfigSource.values())
                .filter(source -> source.id() == id)
                .map(source -> switch (source) {
                    case TOPIC -> TOPIC;
                    case NODE -> "broker";
                    case CLUSTER -> "cluster";
                    case STARTUP -> "static";
                    case DEFAULT -> DEFAULT;
                    case CLIENT_METRICS -> "client-metrics";
                    case GROUP -> GROUP;
                })
                .findFirst()
                .orElse("unknown");
    }
}
