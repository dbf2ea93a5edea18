package io.millrace.broker.group.api;

import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.GroupResponse.ShareOffsetsDeleted;
import io.millrace.coordinator.group.state.ShareGroupCommand.DeleteShareOffsets;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// DeleteShareGroupOffsets, version 0: a share group without members forgets how far it is in these topics.
public final class DeleteShareGroupOffsetsHandler
        implements ApiHandler<DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData> {

    /// The same text as in Kafka.
    private static final String NO_STATE = "There is no offset information to delete.";

    private final BusyWorkers workers;

    public DeleteShareGroupOffsetsHandler(BusyWorkers workers) {
        this.workers = workers;
    }

    @Override
    public Promise<DeleteShareGroupOffsetsResponseData> handle(
            RequestContext context, DeleteShareGroupOffsetsRequestData request) {
        var group = request.groupId();
        if (group.isEmpty()) return Promise.completed(refused(context, new Refused(Errors.INVALID_GROUP_ID)));
        var topicIds = new TreeSet<Uuid>();
        for (var topic : request.topics())
            context.image().readableTopic(topic.topicName()).ifPresent(existing -> topicIds.add(existing.id()));
        return workers.submitIfNone(context.shard(), group, token -> new DeleteShareOffsets(token, group, topicIds))
                .map(result -> switch (result) {
                    case ShareOffsetsDeleted(var codes) -> response(context, request, codes);
                    case Refused refused -> refused(context, refused);
                    default -> throw GroupErrorMapping.unexpectedResponse(result);
                });
    }

    private static DeleteShareGroupOffsetsResponseData refused(RequestContext context, Refused refused) {
        short code = GroupErrorMapping.toClientCode(context, refused.code());
        return new DeleteShareGroupOffsetsResponseData()
                .setErrorCode(code)
                .setErrorMessage(GroupErrorMapping.messageOf(code, refused.reason()));
    }

    private static DeleteShareGroupOffsetsResponseData response(
            RequestContext context, DeleteShareGroupOffsetsRequestData request, Map<Uuid, Errors> codes) {
        var response = new DeleteShareGroupOffsetsResponseData();
        for (var topic : request.topics()) {
            var result = new DeleteShareGroupOffsetsResponseTopic().setTopicName(topic.topicName());
            response.responses().add(result);
            var existing = context.image().readableTopic(topic.topicName());
            var code = existing.isEmpty() ? null : codes.get(existing.get().id());
            if (existing.isPresent() && code != null)
                result.setTopicId(existing.get().id());
            var shown = context.countError(code == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : code);
            if (shown == Errors.NONE) continue;
            boolean hasNoState = existing.isPresent() && code == null;
            result.setErrorCode(shown.code()).setErrorMessage(hasNoState ? NO_STATE : shown.message());
        }
        return response;
    }
}
