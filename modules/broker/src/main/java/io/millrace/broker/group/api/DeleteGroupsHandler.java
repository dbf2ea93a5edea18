package io.millrace.broker.group.api;

import io.millrace.coordinator.group.state.GroupCommand.Delete;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Done;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConcurrencyLimiter;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.KeyedLists;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResultCollection;
import org.apache.kafka.common.protocol.Errors;

/// DeleteGroups, versions 0 to 3. A group that the request lists twice is deleted once.
public final class DeleteGroupsHandler implements ApiHandler<DeleteGroupsRequestData, DeleteGroupsResponseData> {

    /// Further deletions wait, so that the event loops serve other clients in between.
    private static final int MAX_DELETIONS_AT_A_TIME = 1_000;

    private final BusyWorkers workers;

    public DeleteGroupsHandler(BusyWorkers workers) {
        this.workers = workers;
    }

    @Override
    public Promise<DeleteGroupsResponseData> handle(RequestContext context, DeleteGroupsRequestData request) {
        var limiter = new ConcurrencyLimiter(MAX_DELETIONS_AT_A_TIME);
        var deleted = request.groupsNames().stream()
                .distinct()
                .map(group -> limiter.<GroupResponse>submit(
                                () -> workers.submitIfNone(context.shard(), group, token -> new Delete(token, group)),
                                () -> new Refused(Errors.COORDINATOR_NOT_AVAILABLE))
                        .map(result -> result(context, group, result)))
                .toList();
        return Promise.allOf(deleted)
                .map(results -> new DeleteGroupsResponseData()
                        .setResults(KeyedLists.of(results, DeletableGroupResultCollection::new)));
    }

    private static DeletableGroupResult result(RequestContext context, String group, GroupResponse result) {
        var groupResult = new DeletableGroupResult().setGroupId(group);
        return switch (result) {
            case Done _ -> groupResult;
            case Refused refused -> groupResult.setErrorCode(GroupErrorMapping.toClientCode(context, refused.code()));
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }
}
