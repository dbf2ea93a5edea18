package io.millrace.broker.admin;

import io.millrace.config.ConfigKey;
import io.millrace.config.ConfigSource;
import io.millrace.config.DescribedSetting;
import io.millrace.config.SettingRegistry;
import io.millrace.metadata.image.ConfigResource;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.LoggerLevels;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.EffectiveConfig;
import io.millrace.request.RequestContext;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;

/// DescribeConfigs, versions 1 to 4: the settings of a resource, each with its value and the source of that value.
///
/// Topic settings that Kafka does not have are listed as read-only defaults, whatever their source: tools such as
/// MirrorMaker copy all others, and Kafka refuses a topic with a setting that it does not know. Their synonyms
/// have the true source.
public final class DescribeConfigsHandler
        implements ApiHandler<DescribeConfigsRequestData, DescribeConfigsResponseData> {

    private final EffectiveConfig configs;
    private final int nodeId;
    private final BrokerLoggers loggers;

    public DescribeConfigsHandler(EffectiveConfig configs, LoggerLevels loggerLevels, int nodeId) {
        this.configs = configs;
        this.nodeId = nodeId;
        this.loggers = new BrokerLoggers(loggerLevels, nodeId);
    }

    @Override
    public Promise<DescribeConfigsResponseData> handle(RequestContext context, DescribeConfigsRequestData request) {
        return Promise.completed(new DescribeConfigsResponseData()
                .setResults(request.resources().stream()
                        .map(resource -> result(context, request, resource))
                        .toList()));
    }

    private DescribeConfigsResult result(
            RequestContext context, DescribeConfigsRequestData request, DescribeConfigsResource resource) {
        if (resource.resourceType() == BrokerLoggers.TYPE) return loggers(context, resource);
        var parsed = AlterConfigsHandlers.resource(resource.resourceType(), resource.resourceName());
        if (parsed.isEmpty()) {
            var message = "resources of type %d have no configuration".formatted(resource.resourceType());
            return refused(context, resource, Errors.INVALID_REQUEST, message);
        }
        return switch (parsed.get().kind()) {
            case TOPIC -> topic(context, request, resource);
            case BROKER -> broker(context, request, resource);
            case GROUP ->
                resource.resourceName().isEmpty()
                        ? refused(context, resource, Errors.INVALID_REQUEST, "Group name must not be empty")
                        : described(request, resource, configs.describeGroup(context.image(), resource.resourceName()));
            case CLIENT_METRICS ->
                resource.resourceName().isEmpty()
                        ? refused(
                                context, resource, Errors.INVALID_REQUEST, "Client metrics subscription name is empty")
                        : described(
                                request,
                                resource,
                                configs.describeClientMetrics(context.image(), resource.resourceName()));
        };
    }

    private DescribeConfigsResult topic(
            RequestContext context, DescribeConfigsRequestData request, DescribeConfigsResource resource) {
        var name = resource.resourceName();
        var nameError = TopicNameRules.validate(name);
        if (nameError.isPresent()) {
            return refused(context, resource, Errors.INVALID_TOPIC_EXCEPTION, nameError.get());
        }
        var view = context.image().view(name);
        if (view.isPresent())
            return described(
                    request, resource, EffectiveConfig.describeView(view.get().settings(context.image())));
        var topic = context.image().topic(name);
        if (topic.isEmpty()) {
            return refused(
                    context, resource, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.UNKNOWN_TOPIC_OR_PARTITION.message());
        }
        var topicConfigs = context.image().config(ConfigResource.topic(name));
        int replicas = topic.get().partitions().getFirst().original().size();
        var settings = configs.describeTopic(context.image(), topicConfigs, replicas, wantedNames(resource));
        return described(request, resource, settings);
    }

    private DescribeConfigsResult broker(
            RequestContext context, DescribeConfigsRequestData request, DescribeConfigsResource resource) {
        if (resource.resourceName().isEmpty()) {
            return described(request, resource, configs.describeClusterDefaults(context.image()));
        }
        if (!resource.resourceName().equals(Integer.toString(nodeId))) {
            var message = "Unexpected broker id, expected %d or empty string, but received %s"
                    .formatted(nodeId, resource.resourceName());
            return refused(context, resource, Errors.INVALID_REQUEST, message);
        }
        return described(request, resource, configs.describeBroker(context.image()));
    }

    private DescribeConfigsResult loggers(RequestContext context, DescribeConfigsResource resource) {
        var refusal = loggers.validateName(resource.resourceName());
        if (refusal != null) return refused(context, resource, refusal.code(), refusal.message());
        return new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setConfigs(loggers.describe(resource));
    }

    private static DescribeConfigsResult described(
            DescribeConfigsRequestData request, DescribeConfigsResource resource, List<DescribedSetting> settings) {
        var isWanted = wantedNames(resource);
        return new DescribeConfigsResult()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setConfigs(settings.stream()
                        .filter(setting -> isWanted.test(setting.key().name()))
                        .map(setting -> entry(request, resource, setting))
                        .toList());
    }

    private static Predicate<String> wantedNames(DescribeConfigsResource resource) {
        var keys = resource.configurationKeys();
        return keys == null || keys.isEmpty() ? _ -> true : new HashSet<>(keys)::contains;
    }

    private static DescribeConfigsResourceResult entry(
            DescribeConfigsRequestData request, DescribeConfigsResource resource, DescribedSetting setting) {
        var name = setting.key().name();
        boolean isOurs = resource.resourceType() == ConfigResource.Kind.TOPIC.code()
                && !SettingRegistry.isTopicSettingOfKafka(name);
        boolean isStatic =
                resource.resourceType() == ConfigResource.Kind.BROKER.code() && !SettingRegistry.isDynamic(name);
        boolean isSecret = setting.key().type() == ConfigKey.Type.PASSWORD;
        var entry = new DescribeConfigsResourceResult()
                .setName(name)
                .setValue(isSecret ? null : setting.text())
                .setReadOnly(isStatic || isOurs)
                .setIsSensitive(isSecret)
                .setConfigSource((isOurs ? ConfigSource.DEFAULT : setting.source()).id())
                .setConfigType(type(setting.key().type()));
        if (request.includeSynonyms()) {
            var synonyms = setting.synonyms().stream()
                    .map(layer -> new DescribeConfigsSynonym()
                            .setName(layer.name())
                            .setValue(isSecret ? null : layer.text())
                            .setSource(layer.source().id()))
                    .toList();
            entry.setSynonyms(synonyms);
        }
        if (request.includeDocumentation())
            entry.setDocumentation(setting.key().documentation().doc());
        return entry;
    }

    private static byte type(ConfigKey.Type type) {
        return switch (type) {
            case BOOLEAN -> 1;
            case STRING -> 2;
            case INT -> 3;
            case SHORT -> 4;
            case LONG -> 5;
            case DOUBLE -> 6;
            case LIST -> 7;
            case PASSWORD -> 9;
        };
    }

    private static DescribeConfigsResult refused(
            RequestContext context, DescribeConfigsResource resource, Errors code, String message) {
        return new DescribeConfigsResult()
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(ErrorMessages.shorten(message))
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName());
    }
}
