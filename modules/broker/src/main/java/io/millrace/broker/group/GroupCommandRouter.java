package io.millrace.broker.group;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.RequestContext;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/// Routes commands to the coordinator of a group: the shard of the group's partition of `__consumer_offsets`.
public interface GroupCommandRouter {

    /// Submits a command to the coordinator of `group`. The promise completes on the loop of `caller`: with the
    /// state machine's response, or with [GroupResponse.Refused] if this node is not the group's coordinator or is
    /// temporarily unable to respond.
    ///
    /// @param caller  the shard of the calling event loop
    /// @param command creates the command, given the token that links the response to it
    Promise<GroupResponse> submit(Shard caller, String group, LongFunction<GroupCommand> command);

    /// Submits a command that belongs to a transaction, after `verifier` has confirmed that the transaction
    /// includes the group's partition.
    Promise<GroupResponse> submit(
            Shard caller, String group, OffsetCommitTxnVerifier verifier, LongFunction<GroupCommand> command);

    /// Submits a command for each of these groups, to describe it. One without an id is refused.
    ///
    /// @param command  creates the command for a group, given its token
    /// @param toResult what the response for a group becomes
    default <T extends Message> Promise<List<T>> describeEach(
            RequestContext context,
            List<String> groups,
            BiFunction<Long, String, GroupCommand> command,
            BiFunction<String, GroupResponse, T> toResult) {
        return IncrementalAnswer.of(
                context,
                groups,
                group -> group,
                group -> (group.isEmpty()
                                ? Promise.<GroupResponse>completed(new Refused(Errors.INVALID_GROUP_ID))
                                : submit(context.shard(), group, token -> command.apply(token, group)))
                        .map(response -> toResult.apply(group, response)),
                group -> toResult.apply(group, new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)));
    }

    /// A consumer has got these offsets, and will go on from them.
    default void onOffsetsFetched(Shard caller, String group, List<FetchedOffset> offsets) {}

    /// Runs a [RequestedScan].
    default Promise<Boolean> scan(Shard caller, String group) {
        return Promise.completed(true);
    }

    /// Submits a command to every group coordinator shard of this node. The responses are by partition.
    Promise<Map<Integer, GroupResponse>> submitToAll(Shard caller, LongFunction<GroupCommand> command);
}
