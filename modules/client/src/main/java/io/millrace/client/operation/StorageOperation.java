package io.millrace.client.operation;

import io.millrace.metadata.storage.StorageCodec;
import io.millrace.model.metrics.DecodedSize;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.operation.PrivateOperation;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// A question to one node about the object store, or a job for that node. A refusal is a [StorageAnswer.Failed].
public final class StorageOperation
        extends PrivateOperation<
                StorageQuery,
                StorageAnswer,
                ListPartitionReassignmentsRequestData,
                ListPartitionReassignmentsResponseData> {

    public static final StorageOperation STORAGE = new StorageOperation();

    private StorageOperation() {
        super(ApiKeys.LIST_PARTITION_REASSIGNMENTS, PrivateTag.STORAGE);
    }

    @Override
    public ListPartitionReassignmentsRequestData request(StorageQuery question) {
        return tag().add(
                        StorageCodec.encode(question),
                        new ListPartitionReassignmentsRequestData().setTopics(List.of()));
    }

    @Override
    public StorageQuery readRequest(ListPartitionReassignmentsRequestData request, DecodedSize size) {
        return StorageCodec.decodeQuery(contents(request), size);
    }

    @Override
    public ListPartitionReassignmentsResponseData response(
            ListPartitionReassignmentsRequestData request, StorageAnswer answer) {
        return tag().add(StorageCodec.encode(answer), new ListPartitionReassignmentsResponseData());
    }

    @Override
    public Optional<StorageAnswer> readResponse(ListPartitionReassignmentsResponseData response) {
        return tag().find(response).map(StorageCodec::decodeAnswer);
    }

    @Override
    public ListPartitionReassignmentsResponseData refusal(
            ListPartitionReassignmentsRequestData request, Errors code, String reason) {
        return response(request, new StorageAnswer.Failed(code, reason));
    }
}
