package io.millrace.broker.group.api;

import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.SubscriptionParser;
import io.millrace.link.LinkRuntime;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Lets a new member wait while its group still runs at the source of a link; see [LinkRuntime#mayJoin]. Clients
/// ask again after the error that it gets.
public final class MovingGroupCheck {

    private static final String REASON = "The group has not left the source of a link yet.";

    private MovingGroupCheck() {}

    public static ApiHandler<JoinGroupRequestData, JoinGroupResponseData> ofJoins(
            LinkRuntime links, JoinGroupHandler handler) {
        return of(
                links,
                handler,
                request -> request.memberId().isEmpty(),
                JoinGroupRequestData::groupId,
                MovingGroupCheck::topicsOf,
                code -> new JoinGroupResponseData().setErrorCode(code));
    }

    public static ApiHandler<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> ofHeartbeats(
            LinkRuntime links, ConsumerGroupHeartbeatHandler handler) {
        return of(
                links,
                handler,
                request -> request.memberEpoch() == 0,
                ConsumerGroupHeartbeatRequestData::groupId,
                request -> request.subscribedTopicRegex() == null
                                || request.subscribedTopicRegex().isEmpty()
                        ? request.subscribedTopicNames()
                        : null,
                code -> new ConsumerGroupHeartbeatResponseData()
                        .setErrorCode(code)
                        .setErrorMessage(REASON));
    }

    public static ApiHandler<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> ofStreams(
            LinkRuntime links, StreamsGroupHeartbeatHandler handler) {
        return of(
                links,
                handler,
                request -> request.memberEpoch() == 0,
                StreamsGroupHeartbeatRequestData::groupId,
                MovingGroupCheck::topicsOf,
                code -> new StreamsGroupHeartbeatResponseData()
                        .setErrorCode(code)
                        .setErrorMessage(REASON));
    }

    public static ApiHandler<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData> ofShares(
            LinkRuntime links, ShareGroupHeartbeatHandler handler) {
        return of(
                links,
                handler,
                request -> request.memberEpoch() == 0,
                ShareGroupHeartbeatRequestData::groupId,
                ShareGroupHeartbeatRequestData::subscribedTopicNames,
                code -> new ShareGroupHeartbeatResponseData().setErrorCode(code).setErrorMessage(REASON));
    }

    private static @Nullable Collection<String> topicsOf(JoinGroupRequestData request) {
        if (!request.protocolType().equals("consumer")) return null;
        return SubscriptionParser.parseTopics(request.protocols().stream()
                .map(protocol -> OpaqueBytes.of(protocol.metadata()))
                .toList());
    }

    private static @Nullable Collection<String> topicsOf(StreamsGroupHeartbeatRequestData request) {
        if (request.topology() == null) return null;
        var parts = request.topology().subtopologies();
        return parts.stream().allMatch(part -> part.sourceTopicRegex().isEmpty())
                ? parts.stream().flatMap(part -> part.sourceTopics().stream()).toList()
                : null;
    }

    /// @param topics that the member subscribes to; null if they are unknown
    private static <Q extends ApiMessage, R extends ApiMessage> ApiHandler<Q, R> of(
            LinkRuntime links,
            ApiHandler<Q, R> handler,
            Predicate<Q> isNewMember,
            Function<Q, String> group,
            Function<Q, @Nullable Collection<String>> topics,
            Function<Short, R> refusal) {
        return (context, request) -> {
            var mayJoin = isNewMember.test(request)
                    ? links.mayJoin(
                            context.shard(),
                            group.apply(request),
                            () -> Objects.requireNonNullElse(topics.apply(request), List.of()))
                    : Promise.completed(true);
            return mayJoin.flatMap(isAllowed -> isAllowed
                    ? handler.handle(context, request)
                    : Promise.completed(refusal.apply(retryCode(context))));
        };
    }

    private static short retryCode(RequestContext context) {
        return context.countError(Errors.COORDINATOR_LOAD_IN_PROGRESS).code();
    }
}
