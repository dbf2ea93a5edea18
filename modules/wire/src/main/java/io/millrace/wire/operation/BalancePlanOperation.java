package io.millrace.wire.operation;

import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Asks what the controller would move, for `millrace cluster balance` and `node remove`. Kafka's own request
/// lists only the reassignments in progress.
public final class BalancePlanOperation
        extends PrivateOperation<
                PlanRequest,
                BalancePlan,
                ListPartitionReassignmentsRequestData,
                ListPartitionReassignmentsResponseData> {

    public static final BalancePlanOperation BALANCE_PLAN = new BalancePlanOperation();

    private BalancePlanOperation() {
        super(ApiKeys.LIST_PARTITION_REASSIGNMENTS, PrivateTag.BALANCE_PLAN);
    }

    @Override
    public ListPartitionReassignmentsRequestData request(PlanRequest question) {
        return tag().add(question.encode(), new ListPartitionReassignmentsRequestData());
    }

    @Override
    public PlanRequest readRequest(ListPartitionReassignmentsRequestData request, DecodedSize size) {
        return PlanRequest.decode(contents(request));
    }

    @Override
    public ListPartitionReassignmentsResponseData response(
            ListPartitionReassignmentsRequestData request, BalancePlan plan) {
        return tag().add(plan.encode(), new ListPartitionReassignmentsResponseData());
    }

    @Override
    public Optional<BalancePlan> readResponse(ListPartitionReassignmentsResponseData response) {
        return tag().find(response).map(BalancePlan::decode);
    }

    @Override
    public ListPartitionReassignmentsResponseData refusal(
            ListPartitionReassignmentsRequestData request, Errors code, String reason) {
        return new ListPartitionReassignmentsResponseData()
                .setErrorCode(code.code())
                .setErrorMessage(reason);
    }
}
