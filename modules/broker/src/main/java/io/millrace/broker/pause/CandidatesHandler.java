package io.millrace.broker.pause;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.model.Promise;
import io.millrace.model.activity.ChildFetches;
import io.millrace.replica.Shard;
import io.millrace.request.RequestContext;
import io.millrace.wire.operation.Reply;
import java.util.ArrayList;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongFunction;

/// Answers the [CandidateSurvey] of a node.
///
/// @param coordinators submits a command to each group coordinator of this node
public record CandidatesHandler(
        BiFunction<Shard, LongFunction<GroupCommand>, Promise<Map<Integer, GroupResponse>>> coordinators) {

    public Promise<Reply<CandidatesOperation.Answer>> answer(RequestContext context, ChildFetches fetches) {
        return coordinators
                .apply(context.shard(), token -> new GroupCommand.FindCandidates(token, fetches))
                .map(responses -> Reply.of(combine(responses)));
    }

    private static CandidatesOperation.Answer combine(Map<Integer, GroupResponse> responses) {
        var answer = new CandidatesOperation.Answer(new ArrayList<>(), new ArrayList<>());
        responses.forEach((coordinator, response) -> {
            if (!(response instanceof GroupResponse.CandidatesFound(var candidates))) return;
            answer.coordinators().add(coordinator);
            answer.candidates().addAll(candidates);
        });
        return answer;
    }
}
