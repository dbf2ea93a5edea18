package io.millrace.client.operation;

import io.millrace.model.metrics.DecodedSize;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.Done;
import io.millrace.wire.operation.PrivateOperation;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Turns access control on for the whole cluster, or lets it have ACLs before that.
public final class AccessControlOperation
        extends PrivateOperation<
                AccessControlOperation.Action,
                Done,
                ListPartitionReassignmentsRequestData,
                ListPartitionReassignmentsResponseData> {

    public static final AccessControlOperation ACCESS_CONTROL = new AccessControlOperation();

    /// What the sender asks for.
    public enum Action {
        PREPARE,
        ENABLE
    }

    private AccessControlOperation() {
        super(ApiKeys.LIST_PARTITION_REASSIGNMENTS, PrivateTag.ACCESS_CONTROL);
    }

    @Override
    public ListPartitionReassignmentsRequestData request(Action action) {
        var request = new ListPartitionReassignmentsRequestData().setTopics(List.of());
        return tag().add(new byte[] {(byte) (action == Action.ENABLE ? 1 : 0)}, request);
    }

    @Override
    public Action readRequest(ListPartitionReassignmentsRequestData request, DecodedSize size) {
        return switch (contents(request).get()) {
            case 0 -> Action.PREPARE;
            case 1 -> Action.ENABLE;
            default -> throw new IllegalArgumentException("this release does not know the action");
        };
    }

    @Override
    public ListPartitionReassignmentsResponseData response(ListPartitionReassignmentsRequestData request, Done done) {
        return tag().add(new ListPartitionReassignmentsResponseData());
    }

    @Override
    public Optional<Done> readResponse(ListPartitionReassignmentsResponseData response) {
        return tag().find(response).map(_ -> new Done());
    }

    @Override
    public ListPartitionReassignmentsResponseData refusal(
            ListPartitionReassignmentsRequestData request, Errors code, String reason) {
        return new ListPartitionReassignmentsResponseData()
                .setErrorCode(code.code())
                .setErrorMessage(reason);
    }
}
