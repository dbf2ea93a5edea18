package io.millrace.broker.admin;

import io.millrace.metadata.image.UnreadableRecordException;
import io.millrace.metadata.storage.StorageCodec;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.tiering.report.StorageQueries;
import io.millrace.wire.StorageField;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Answers the ListPartitionReassignments requests that have a [StorageField], and passes other requests on.
///
/// The check of that API has required the right to describe the cluster. A verification needs the right to alter
/// it too, because the store charges for its requests.
public final class StorageHandler
        implements ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> {

    private final ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> ordinary;
    private final StorageQueries queries;

    /// @param ordinary answers requests without the field
    public StorageHandler(
            ApiHandler<ListPartitionReassignmentsRequestData, ListPartitionReassignmentsResponseData> ordinary,
            StorageQueries queries) {
        this.ordinary = ordinary;
        this.queries = queries;
    }

    @Override
    public Promise<ListPartitionReassignmentsResponseData> handle(
            RequestContext context, ListPartitionReassignmentsRequestData request) {
        var field = StorageField.find(request);
        if (field.isEmpty()) return ordinary.handle(context, request);
        return answer(context, field.get()).map(answer -> {
            if (answer instanceof StorageAnswer.Failed failed) context.countError(failed.code());
            return StorageField.add(StorageCodec.encode(answer), new ListPartitionReassignmentsResponseData());
        });
    }

    private Promise<StorageAnswer> answer(RequestContext context, ByteBuffer field) {
        StorageQuery query;
        try {
            query = StorageCodec.decodeQuery(field);
        } catch (UnreadableRecordException e) {
            return Promise.completed(new StorageAnswer.Failed(Errors.INVALID_REQUEST, String.valueOf(e.getMessage())));
        }
        if (query instanceof StorageQuery.Verify && !context.access().allowsInCluster(Operation.ALTER))
            return Promise.completed(new StorageAnswer.Failed(
                    Errors.CLUSTER_AUTHORIZATION_FAILED,
                    "verifying the object store needs the right to alter the cluster"));
        if (query instanceof StorageQuery.Discard && !context.access().allowsInCluster(Operation.ALTER))
            return Promise.completed(new StorageAnswer.Failed(
                    Errors.CLUSTER_AUTHORIZATION_FAILED, "discarding objects needs the right to alter the cluster"));
        return queries.answer(context.shard(), query);
    }
}
