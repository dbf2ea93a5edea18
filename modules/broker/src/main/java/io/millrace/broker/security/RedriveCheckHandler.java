package io.millrace.broker.security;

import io.millrace.metadata.rights.RedriveRights;
import io.millrace.model.Promise;
import io.millrace.model.access.AccessRules;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.RedriveCheckField;
import java.util.Optional;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.jspecify.annotations.Nullable;

/// Tells a client whether it may send dead letters to the topic that their headers name ([RedriveCheckField]). The
/// client need not be allowed to see the ACLs that decide it.
public final class RedriveCheckHandler implements ApiHandler<MetadataRequestData, MetadataResponseData> {

    private final ApiHandler<MetadataRequestData, MetadataResponseData> metadata;
    private final @Nullable AccessRules rules;

    /// @param metadata answers the rest of the request
    /// @param rules    null without access control: then everybody may write everywhere
    public RedriveCheckHandler(
            ApiHandler<MetadataRequestData, MetadataResponseData> metadata, @Nullable AccessRules rules) {
        this.metadata = metadata;
        this.rules = rules;
    }

    @Override
    public Promise<MetadataResponseData> handle(RequestContext context, MetadataRequestData request) {
        var obstacle = RedriveCheckField.deadLetterTopic(request).flatMap(topic -> obstacle(context, request, topic));
        if (obstacle.isEmpty()) return metadata.handle(context, request);
        return metadata.handle(context, request).map(response -> {
            RedriveCheckField.writeObstacle(obstacle.get(), response);
            return response;
        });
    }

    private Optional<String> obstacle(RequestContext context, MetadataRequestData request, String deadLetters) {
        var topics = request.topics();
        // the source is not in the request any more if the client may not describe it: then it cannot write either
        if (rules == null || topics == null || topics.size() != 1) return Optional.empty();
        var source = topics.getFirst().name();
        if (source == null) return Optional.empty();
        return context.access().allowsForTopic(Operation.READ, deadLetters)
                ? RedriveRights.obstacle(rules, context.image(), deadLetters, source)
                : Optional.of("the user may not read the dead letters");
    }
}
