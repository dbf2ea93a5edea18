package io.millrace.broker.access;

import static io.millrace.broker.access.AccessCheck.forEach;
import static io.millrace.broker.access.AccessCheck.joined;

import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.RequestContext;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// The checks of requests about settings. Those of topics and groups need a right for the topic or group, all
/// others one for the cluster.
final class ConfigChecks {

    static final AccessCheck<DescribeConfigsRequestData, DescribeConfigsResponseData> DESCRIBE_CONFIGS = forEach(
            DescribeConfigsRequestData::resources,
            (context, resource) ->
                    isAllowed(context, Operation.DESCRIBE_CONFIGS, resource.resourceType(), resource.resourceName()),
            DescribeConfigsResponseData::new,
            (context, response, refused) -> response.setResults(joined(response.results(), refused, resource -> {
                var code = context.countError(refusalCode(resource.resourceType()));
                return new DescribeConfigsResponseData.DescribeConfigsResult()
                        .setErrorCode(code.code())
                        .setErrorMessage(message(
                                context, Operation.DESCRIBE_CONFIGS, resource.resourceType(), resource.resourceName()))
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName());
            })));

    static final AccessCheck<AlterConfigsRequestData, AlterConfigsResponseData> ALTER_CONFIGS = forEach(
            AlterConfigsRequestData::resources,
            (context, resource) ->
                    isAllowed(context, Operation.ALTER_CONFIGS, resource.resourceType(), resource.resourceName()),
            AlterConfigsResponseData::new,
            (context, response, refused) -> response.setResponses(joined(response.responses(), refused, resource -> {
                var code = context.countError(refusalCode(resource.resourceType()));
                return new AlterConfigsResponseData.AlterConfigsResourceResponse()
                        .setErrorCode(code.code())
                        .setErrorMessage(message(
                                context, Operation.ALTER_CONFIGS, resource.resourceType(), resource.resourceName()))
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName());
            })));

    static final AccessCheck<IncrementalAlterConfigsRequestData, IncrementalAlterConfigsResponseData>
            INCREMENTAL_ALTER_CONFIGS = forEach(
                    IncrementalAlterConfigsRequestData::resources,
                    (context, resource) -> isAllowed(
                            context, Operation.ALTER_CONFIGS, resource.resourceType(), resource.resourceName()),
                    IncrementalAlterConfigsResponseData::new,
                    (context, response, refused) ->
                            response.setResponses(joined(response.responses(), refused, resource -> {
                                var code = context.countError(refusalCode(resource.resourceType()));
                                return new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                                        .setErrorCode(code.code())
                                        .setErrorMessage(message(
                                                context,
                                                Operation.ALTER_CONFIGS,
                                                resource.resourceType(),
                                                resource.resourceName()))
                                        .setResourceType(resource.resourceType())
                                        .setResourceName(resource.resourceName());
                            })));

    private ConfigChecks() {}

    /// The handler refuses unknown types.
    private static boolean isAllowed(RequestContext context, Operation operation, byte type, String name) {
        return switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> context.access().allowsForTopic(operation, name);
            case GROUP -> context.access().allowsForGroup(operation, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS -> context.access().allowsInCluster(operation);
            case UNKNOWN -> true;
        };
    }

    private static String message(RequestContext context, Operation operation, byte type, String name) {
        var right = switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> context.missingRight(operation, ResourceType.TOPIC, name);
            case GROUP -> context.missingRight(operation, ResourceType.GROUP, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN ->
                context.missingRight(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
        };
        return right.message();
    }

    private static Errors refusalCode(byte type) {
        return switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP -> Errors.GROUP_AUTHORIZATION_FAILED;
            case BROKER, BROKER_LOGGER, CLIENT_METRICS, UNKNOWN -> Errors.CLUSTER_AUTHORIZATION_FAILED;
        };
    }
}
