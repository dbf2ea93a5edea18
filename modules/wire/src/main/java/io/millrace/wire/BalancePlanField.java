package io.millrace.wire;

import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;

/// What the controller would move, as a tagged field of ListPartitionReassignments: Kafka's request only has the
/// reassignments in progress. Other clients do not request the field.
public final class BalancePlanField {

    private BalancePlanField() {}

    /// Requests a plan, and no reassignments.
    public static ListPartitionReassignmentsRequestData newRequest(PlanRequest plan) {
        return PrivateTag.BALANCE_PLAN.add(plan.encode(), new ListPartitionReassignmentsRequestData());
    }

    /// Empty if the client asks for reassignments in progress.
    ///
    /// @throws IllegalArgumentException when the field is invalid
    public static Optional<PlanRequest> requested(ListPartitionReassignmentsRequestData request) {
        return PrivateTag.BALANCE_PLAN.find(request).map(PlanRequest::decode);
    }

    public static void write(BalancePlan plan, ListPartitionReassignmentsResponseData response) {
        PrivateTag.BALANCE_PLAN.add(plan.encode(), response);
    }

    /// Empty if the node does not know the plan.
    public static Optional<BalancePlan> read(ListPartitionReassignmentsResponseData response) {
        return PrivateTag.BALANCE_PLAN.find(response).map(BalancePlan::decode);
    }
}
