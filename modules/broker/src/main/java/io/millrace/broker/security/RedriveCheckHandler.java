package io.millrace.broker.security;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.metadata.rights.RedriveRights;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.RedriveCheckField;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

/// Tells a client whether it may send dead letters to the topic that their headers name ([RedriveCheckField]). The
/// client need not be allowed to see the ACLs that decide it.
public final class RedriveCheckHandler implements ApiHandler<MetadataRequestData, MetadataResponseData> {

    private final ApiHandler<MetadataRequestData, MetadataResponseData> metadata;
    private final AccessPolicy policy;

    /// @param metadata answers the rest of the request
    public RedriveCheckHandler(ApiHandler<MetadataRequestData, MetadataResponseData> metadata, AccessPolicy policy) {
        this.metadata = metadata;
        this.policy = policy;
    }

    @Override
    public Promise<MetadataResponseData> handle(RequestContext context, MetadataRequestData request) {
        var deadLetters = RedriveCheckField.deadLetterTopic(request);
        if (deadLetters.isEmpty()) return metadata.handle(context, request);
        var source = sourceOf(request);
        boolean mayRead = context.access().allowsForTopic(Operation.READ, deadLetters.get());
        var image = context.image();
        var obstacle = source.flatMap(name -> obstacle(image, mayRead, deadLetters.get(), name));
        var addressees = source.filter(_ -> mayRead)
                .map(name -> RedriveRights.addressees(image, deadLetters.get(), name))
                .orElse(Set.of());
        return metadata.handle(context, request).map(response -> {
            obstacle.ifPresent(reason -> RedriveCheckField.writeObstacle(reason, response));
            if (image.level().includes(ClusterLevel.QUEUES)) RedriveCheckField.writeAddressees(addressees, response);
            source.flatMap(image::topic)
                    .map(topic -> image.links().mirror(topic.id()))
                    .ifPresent(mirror ->
                            RedriveCheckField.writeFormerId(mirror.origin().topicId(), response));
            return response;
        });
    }

    /// The source is not in the request any more if the client may not describe it: then it cannot write either.
    private static Optional<String> sourceOf(MetadataRequestData request) {
        var topics = request.topics();
        return topics == null || topics.size() != 1
                ? Optional.empty()
                : Optional.ofNullable(topics.getFirst().name());
    }

    private Optional<String> obstacle(ClusterImage image, boolean mayRead, String deadLetters, String source) {
        var rules = policy.rules(image);
        if (rules == null) return Optional.empty();
        return mayRead
                ? RedriveRights.obstacle(rules, image, deadLetters, source)
                : Optional.of("the user may not read the dead letters");
    }
}
