package io.millrace.client.operation;

import io.millrace.metadata.image.OwnerCodec;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.owner.OwnerChange;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.Done;
import io.millrace.wire.operation.PrivateOperation;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Changes the owners of objects: all of them, or none. The response has one result for all changes.
public final class OwnerChangeOperation
        extends PrivateOperation<
                OwnerChangeOperation.Changes,
                Done,
                IncrementalAlterConfigsRequestData,
                IncrementalAlterConfigsResponseData> {

    public static final OwnerChangeOperation OWNER_CHANGE = new OwnerChangeOperation();

    /// @param validateOnly checks only the permissions, because the objects need not exist yet
    public record Changes(List<OwnerChange> all, boolean validateOnly) {}

    private OwnerChangeOperation() {
        super(ApiKeys.INCREMENTAL_ALTER_CONFIGS, PrivateTag.OWNERS);
    }

    @Override
    public IncrementalAlterConfigsRequestData request(Changes changes) {
        return tag().add(
                        OwnerCodec.encodeChanges(changes.all()),
                        new IncrementalAlterConfigsRequestData().setValidateOnly(changes.validateOnly()));
    }

    @Override
    public Changes readRequest(IncrementalAlterConfigsRequestData request, DecodedSize size) {
        return new Changes(OwnerCodec.decodeChanges(contents(request), size), request.validateOnly());
    }

    @Override
    public IncrementalAlterConfigsResponseData response(IncrementalAlterConfigsRequestData request, Done answer) {
        return new IncrementalAlterConfigsResponseData()
                .setResponses(List.of(new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()));
    }

    @Override
    public Optional<Done> readResponse(IncrementalAlterConfigsResponseData response) {
        return response.responses().stream().findFirst().flatMap(result -> Done.unlessError(result.errorCode()));
    }

    @Override
    public IncrementalAlterConfigsResponseData refusal(
            IncrementalAlterConfigsRequestData request, Errors code, String reason) {
        var result = new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                .setErrorCode(code.code())
                .setErrorMessage(reason);
        return new IncrementalAlterConfigsResponseData().setResponses(List.of(result));
    }
}
