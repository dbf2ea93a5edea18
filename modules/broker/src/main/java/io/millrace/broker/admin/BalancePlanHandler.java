package io.millrace.broker.admin;

import io.millrace.model.Promise;
import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import io.millrace.net.Loop;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.wire.BalancePlanField;
import java.util.Optional;
import java.util.function.BiFunction;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Adds the controller's plan to ListPartitionReassignments, for `millrace cluster balance` and `node remove`. All
/// other requests go to the handler of reassignments in progress.
public final class BalancePlanHandler
        implements ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {

    private final ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData>
            inProgressHandler;
    private final BiFunction<PlanRequest, Loop, Promise<Optional<BalancePlan>>> plan;

    /// @param plan requests the plan from the controller; the promise completes on the given loop
    public BalancePlanHandler(
            ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> inProgressHandler,
            BiFunction<PlanRequest, Loop, Promise<Optional<BalancePlan>>> plan) {
        this.inProgressHandler = inProgressHandler;
        this.plan = plan;
    }

    @Override
    public Promise<ListPartitionReassignmentsResponseData> handle(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        Optional<PlanRequest> requested;
        try {
            requested = BalancePlanField.requested(request);
        } catch (IllegalArgumentException e) {
            var refused = new ListPartitionReassignmentsResponseData()
                    .setErrorCode(context.countError(Errors.INVALID_REQUEST).code())
                    .setErrorMessage(e.getMessage());
            return Promise.completed(refused);
        }
        if (requested.isEmpty()) return inProgressHandler.handle(context, request);
        return plan.apply(requested.get(), context.shard().loop()).map(current -> {
            var response = new ListPartitionReassignmentsResponseData();
            current.ifPresentOrElse(
                    moves -> BalancePlanField.write(moves, response),
                    () -> response.setErrorCode(
                            context.countError(Errors.NOT_CONTROLLER).code()));
            return response;
        });
    }
}
