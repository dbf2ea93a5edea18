package io.millrace.client.config;

import io.millrace.client.Call;
import io.millrace.client.NodeRequests;
import io.millrace.client.RequestSender;
import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigSource;
import io.millrace.metadata.image.ConfigResource;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The effective value of a setting of a topic or node.
///
/// @param value  null if it is secret
/// @param source what it is set for, in the words of `millrace config list`
public record Setting(String name, @Nullable String value, String source, String documentation) {

    /// The source of a topic's own settings.
    public static final String TOPIC = "topic";

    /// The source of a group's own settings.
    public static final String GROUP = "group";

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int TOPICS_PER_REQUEST = 500;

    /// The settings of a topic by name; empty if the client may not see them.
    public static Optional<List<Setting>> ofTopic(RequestSender kafka, String topic)
            throws IOException, InterruptedException {
        return describe(kafka, kafka.nodeId(), ConfigResource.Kind.TOPIC, topic, TIMEOUT);
    }

    /// The settings of many topics, by topic. Topics that do not exist, or whose settings the client may not see, are
    /// left out.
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
                                .setResourceType((byte) ConfigResource.Kind.TOPIC.code())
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
        return describe(kafka, node, ConfigResource.Kind.BROKER, Integer.toString(node), NodeRequests.TIMEOUT);
    }

    /// The settings of a topic, a group or the node that is asked; empty if the client may not see them.
    public static Optional<List<Setting>> of(RequestSender kafka, ConfigResource.Kind kind, String name)
            throws IOException, InterruptedException {
        return describe(kafka, kafka.nodeId(), kind, name, TIMEOUT);
    }

    private static Optional<List<Setting>> describe(
            RequestSender kafka, int node, ConfigResource.Kind kind, String name, Duration timeout)
            throws IOException, InterruptedException {
        var request = new DescribeConfigsRequestData()
                .setIncludeSynonyms(true)
                .setIncludeDocumentation(kind == ConfigResource.Kind.TOPIC)
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType((byte) kind.code())
                        .setResourceName(name)));
        var result = kafka.send(node, Call.of(request), timeout).results().getFirst();
        if (result.errorCode() != Errors.NONE.code()) return Optional.empty();
        return Optional.of(result.configs().stream()
                .map(Setting::of)
                .sorted(Comparator.comparing(Setting::name))
                .toList());
    }

    /// Changes settings, all or none of them.
    ///
    /// @param config null resets a setting to its default
    public static AlterConfigsResourceResponse alter(
            RequestSender kafka, ConfigResource.Kind kind, String name, Map<String, ? extends @Nullable String> config)
            throws IOException, InterruptedException {
        return change(kafka, kind, name, config, false);
    }

    /// What [#alter] would answer. Changes nothing.
    public static AlterConfigsResourceResponse validate(
            RequestSender kafka, ConfigResource.Kind kind, String name, Map<String, ? extends @Nullable String> config)
            throws IOException, InterruptedException {
        return change(kafka, kind, name, config, true);
    }

    private static AlterConfigsResourceResponse change(
            RequestSender kafka,
            ConfigResource.Kind kind,
            String name,
            Map<String, ? extends @Nullable String> config,
            boolean validateOnly)
            throws IOException, InterruptedException {
        var changes = new AlterableConfigCollection();
        config.forEach((setting, value) -> changes.add(new AlterableConfig()
                .setName(setting)
                .setValue(value)
                .setConfigOperation((value == null ? OpType.DELETE : OpType.SET).id())));
        var resource = new AlterConfigsResource()
                .setResourceType((byte) kind.code())
                .setResourceName(name)
                .setConfigs(changes);
        var request = new IncrementalAlterConfigsRequestData()
                .setValidateOnly(validateOnly)
                .setResources(
                        new AlterConfigsResourceCollection(List.of(resource).iterator()));
        // a node changes only its own settings
        var response = kind == ConfigResource.Kind.BROKER
                ? kafka.send(Integer.parseInt(name), Call.of(request), kafka.timeout())
                : kafka.send(Call.of(request));
        return response.responses().getFirst();
    }

    private static Setting of(DescribeConfigsResourceResult entry) {
        var documentation = entry.documentation();
        return new Setting(entry.name(), entry.value(), sourceOf(entry), documentation == null ? "" : documentation);
    }

    /// Topic settings that Kafka does not have are listed as read-only defaults, so that nobody copies them to Kafka;
    /// their synonyms have the true source.
    private static String sourceOf(DescribeConfigsResourceResult entry) {
        boolean hasTrueSource = entry.readOnly()
                && entry.configSource() == ConfigSource.DEFAULT.id()
                && !entry.synonyms().isEmpty();
        byte id = hasTrueSource ? entry.synonyms().getFirst().source() : entry.configSource();
        return Arrays.stream(ConfigSource.values())
                .filter(source -> source.id() == id)
                .map(source -> switch (source) {
                    case TOPIC -> TOPIC;
                    case NODE -> "broker";
                    case CLUSTER -> "cluster";
                    case STARTUP -> "static";
                    case DEFAULT -> "default";
                    case CLIENT_METRICS -> "client-metrics";
                    case GROUP -> GROUP;
                })
                .findFirst()
                .orElse("unknown");
    }
}
