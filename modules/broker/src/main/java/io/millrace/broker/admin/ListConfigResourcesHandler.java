package io.millrace.broker.admin;

import io.millrace.metadata.image.ConfigResource.Kind;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.ReachableNodes;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.Errors;

/// ListConfigResources, versions 0 and 1: the names of the resources whose settings can be described. Version 0
/// lists only client metrics subscriptions. Groups and subscriptions are listed if they have settings of their
/// own.
public final class ListConfigResourcesHandler
        implements ApiHandler<ListConfigResourcesRequestData, ListConfigResourcesResponseData> {

    private static final int FIRST_VERSION_WITH_TYPES = 1;

    private static final Set<ConfigResource.Type> ALL_TYPES =
            EnumSet.complementOf(EnumSet.of(ConfigResource.Type.UNKNOWN));

    @Override
    public Promise<ListConfigResourcesResponseData> handle(
            RequestContext context, ListConfigResourcesRequestData request) {
        var requested = requestedTypes(context, request);
        if (requested.contains(ConfigResource.Type.UNKNOWN)) {
            return Promise.completed(new ListConfigResourcesResponseData()
                    .setErrorCode(context.countError(Errors.UNSUPPORTED_VERSION).code()));
        }
        var resources = new ArrayList<ListConfigResourcesResponseData.ConfigResource>();
        for (var type : requested) {
            names(context, type)
                    .map(name -> new ListConfigResourcesResponseData.ConfigResource()
                            .setResourceType(type.id())
                            .setResourceName(name))
                    .forEach(resources::add);
        }
        return Promise.completed(new ListConfigResourcesResponseData().setConfigResources(resources));
    }

    /// An empty list requests all types.
    private static Set<ConfigResource.Type> requestedTypes(
            RequestContext context, ListConfigResourcesRequestData request) {
        if (context.version() < FIRST_VERSION_WITH_TYPES) return Set.of(ConfigResource.Type.CLIENT_METRICS);
        var types = EnumSet.noneOf(ConfigResource.Type.class);
        for (byte type : request.resourceTypes()) types.add(ConfigResource.Type.forId(type));
        return types.isEmpty() ? ALL_TYPES : types;
    }

    private static Stream<String> names(RequestContext context, ConfigResource.Type type) {
        return switch (type) {
            case GROUP -> withSettings(context, Kind.GROUP);
            case CLIENT_METRICS -> withSettings(context, Kind.CLIENT_METRICS);
            case BROKER, BROKER_LOGGER ->
                ReachableNodes.of(context).nodes().stream()
                        .map(broker -> Integer.toString(broker.node().id()));
            case TOPIC ->
                context.image().readableTopics().stream().map(Topic::name).sorted();
            case UNKNOWN -> Stream.of();
        };
    }

    private static Stream<String> withSettings(RequestContext context, Kind kind) {
        return context.image().configuredResources().stream()
                .filter(resource -> resource.kind() == kind)
                .map(resource -> resource.name())
                .sorted();
    }
}
