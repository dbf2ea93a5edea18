package io.millrace.wire;

import io.millrace.model.balance.BalancePlan;
import io.millrace.model.balance.PlanRequest;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/// What the controller would move, as a tagged field of ListPartitionReassignments: Kafka's request only has the
/// reassignments in progress. Other clients do not request the field.
public final class BalancePlanField {

    /// Far above the tags that Kafka assigns.
    private static final int TAG = 20_000;

    private BalancePlanField() {}

    /// Requests a plan, and no reassignments.
    public static ListPartitionReassignmentsRequestData newRequest(PlanRequest plan) {
        var request = new ListPartitionReassignmentsRequestData();
        request.unknownTaggedFields().add(new RawTaggedField(TAG, plan.encode()));
        return request;
    }

    /// Empty if the client asks for reassignments in progress.
    ///
    /// @throws IllegalArgumentException when the field is invalid
    public static Optional<PlanRequest> requested(ListPartitionReassignmentsRequestData request) {
        return request.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG)
                .findFirst()
                .map(field -> PlanRequest.decode(ByteBuffer.wrap(field.data())));
    }

    public static void write(BalancePlan plan, ListPartitionReassignmentsResponseData response) {
        response.unknownTaggedFields().add(new RawTaggedField(TAG, plan.encode()));
    }

    /// Empty if the node does not know the plan.
    public static Optional<BalancePlan> read(ListPartitionReassignmentsResponseData response) {
        return response.unknownTaggedFields().stream()
                .filter(field -> field.tag() == TAG)
                .findFirst()
                .map(field -> BalancePlan.decode(ByteBuffer.wrap(field.data())));
    }
}
