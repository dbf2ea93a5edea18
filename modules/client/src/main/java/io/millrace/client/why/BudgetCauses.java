package io.millrace.client.why;

import io.millrace.client.NodeMessages;
import io.millrace.model.activity.ClientError;
import io.millrace.model.metrics.ClientState;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// The refusals that are no fault of the client: a memory budget of the cluster is full.
final class BudgetCauses {

    private static final String GROUPS = ClientState.GROUPS.label();
    private static final String SHARE_STATES = ClientState.SHARE_STATES.label();
    private static final String MEMBERS = GROUPS + " or " + ClientState.GROUP_MEMBERS.label();

    /// The budgets for which each API answers `POLICY_VIOLATION`.
    private static final Map<String, String> BUDGETS = Map.of(
            ApiKeys.SHARE_FETCH.name, SHARE_STATES,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS.name, SHARE_STATES + " or " + GROUPS,
            ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS.name, SHARE_STATES + " or " + GROUPS,
            ApiKeys.OFFSET_COMMIT.name, GROUPS,
            ApiKeys.TXN_OFFSET_COMMIT.name, GROUPS,
            ApiKeys.JOIN_GROUP.name, MEMBERS,
            ApiKeys.SYNC_GROUP.name, MEMBERS,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT.name, MEMBERS,
            ApiKeys.SHARE_GROUP_HEARTBEAT.name, MEMBERS,
            ApiKeys.STREAMS_GROUP_HEARTBEAT.name, MEMBERS);

    private BudgetCauses() {}

    /// Empty if the error has another reason. Kafka's share consumers get another code, but the same message.
    static Optional<Cause> ofError(ClientError error) {
        boolean isFull =
                error.kind().code() == Errors.POLICY_VIOLATION || NodeMessages.isShareStateFull(error.message());
        var budget = BUDGETS.get(error.kind().api());
        if (!isFull || budget == null) return Optional.empty();
        return Optional.of(new Cause(
                Cause.Kind.REFUSED,
                "The cluster's memory budget %s is used up, so the group is refused.".formatted(budget),
                "Delete unused groups, queues or topics, or give all nodes a larger heap. This lists the groups:",
                "millrace group list"));
    }
}
