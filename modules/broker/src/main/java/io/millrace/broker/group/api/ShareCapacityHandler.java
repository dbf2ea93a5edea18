package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.ShareGroupCommand.AddShareState;
import io.millrace.model.Promise;
import io.millrace.model.metrics.ClientState;
import io.millrace.queue.sharestate.ShareStateCapacity;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.operation.Done;
import io.millrace.wire.operation.Reply;
import io.millrace.wire.operation.ShareCapacityOperation;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// Answers a [ShareCapacityOperation].
public record ShareCapacityHandler(GroupCommandRouter groups, ShareStateCapacity capacity) {

    public Promise<Reply<Done>> answer(RequestContext context, ShareCapacityOperation.Question question) {
        var group = question.group();
        // without partitions the command writes nothing, and only tells whether the group could be created
        return groups.submit(
                        context.shard(),
                        group,
                        token -> new AddShareState(token, group, new PartitionSet(Map.of()), false))
                .flatMap(result -> result instanceof Refused refused && refused.code() != Errors.NON_EMPTY_GROUP
                        ? Promise.completed(refusal(refused))
                        : checkStates(context, question));
    }

    private Promise<Reply<Done>> checkStates(RequestContext context, ShareCapacityOperation.Question question) {
        return capacity.hasCapacity(context.shard(), question.group(), question.partitions())
                .map(hasCapacity -> hasCapacity
                        ? Reply.of(new Done())
                        : Reply.refused(Errors.POLICY_VIOLATION, ClientState.SHARE_STATES_FULL));
    }

    private static Reply<Done> refusal(Refused refused) {
        var code = GroupErrorMapping.toClientError(refused.code());
        return Reply.refused(code, GroupErrorMapping.messageOf(code.code(), refused.reason()));
    }
}
