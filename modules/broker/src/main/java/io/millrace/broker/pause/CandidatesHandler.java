package io.millrace.broker.pause;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.ApiHandler;
import io.millrace.request.ConnectionState;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;

/// Answers the [CandidateSurvey] of a node.
///
/// @param listing      handles all other ListGroups requests
/// @param coordinators submits a command to each group coordinator of this node
public record CandidatesHandler(
        ApiHandler<ListGroupsRequestData, ListGroupsResponseData> listing,
        BiFunction<Shard, LongFunction<GroupCommand>, Promise<Map<Integer, GroupResponse>>> coordinators)
        implements ApiHandler<ListGroupsRequestData, ListGroupsResponseData> {

    @Override
    public Promise<ListGroupsResponseData> handle(RequestContext context, ListGroupsRequestData request) {
        if (!ConnectionState.isNode(context.connection())) return listing.handle(context, request);
        return CandidatesField.question(request)
                .map(fetches -> coordinators
                        .apply(context.shard(), token -> new GroupCommand.FindCandidates(token, fetches))
                        .map(CandidatesHandler::response))
                .orElseGet(() -> listing.handle(context, request));
    }

    private static ListGroupsResponseData response(Map<Integer, GroupResponse> responses) {
        var answer = new CandidatesField(new ArrayList<>(), new ArrayList<>());
        responses.forEach((coordinator, response) -> {
            if (!(response instanceof GroupResponse.CandidatesFound(var candidates))) return;
            answer.coordinators().add(coordinator);
            answer.candidates().addAll(candidates);
        });
        return answer.toResponse();
    }
}
