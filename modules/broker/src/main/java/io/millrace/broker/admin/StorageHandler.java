package io.millrace.broker.admin;

import io.millrace.metadata.image.UnreadableRecordException;
import io.millrace.metadata.storage.StorageCodec;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.model.storage.StorageAnswer;
import io.millrace.model.storage.StorageQuery;
import io.millrace.request.Access;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.tiering.report.StorageQueries;
import io.millrace.wire.PrivateTag;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.Errors;

/// Answers the ListPartitionReassignments requests that have a [PrivateTag#STORAGE], and passes other requests on.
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
        var field = PrivateTag.STORAGE.find(request);
        if (field.isEmpty()) return ordinary.handle(context, request);
        return answer(context, field.get()).map(answer -> {
            if (answer instanceof StorageAnswer.Failed failed) context.countError(failed.code());
            return PrivateTag.STORAGE.add(StorageCodec.encode(answer), new ListPartitionReassignmentsResponseData());
        });
    }

    private Promise<StorageAnswer> answer(RequestContext context, ByteBuffer field) {
        StorageQuery query;
        try {
            query = StorageCodec.decodeQuery(field);
        } catch (UnreadableRecordException e) {
            return Promise.completed(new StorageAnswer.Failed(Errors.INVALID_REQUEST, String.valueOf(e.getMessage())));
        }
        var refusal = checkRights(context.access(), query);
        return refusal.isPresent()
                ? Promise.completed(refusal.get())
                : queries.answer(context.shard(), query, context.access());
    }

    private static Optional<StorageAnswer> checkRights(Access access, StorageQuery query) {
        return switch (query) {
            case StorageQuery.Status _, StorageQuery.ListBackups _ -> Optional.empty();
            case StorageQuery.Verify _ -> checkAlter(access, "verifying the object store");
            case StorageQuery.Discard _ -> checkAlter(access, "discarding objects");
            case StorageQuery.Flush _, StorageQuery.Upload _ -> checkAlter(access, "flushing");
            case StorageQuery.RestoreTopic restore ->
                checkAlter(access, "restoring a topic").or(() -> checkTopics(access, restore));
        };
    }

    private static Optional<StorageAnswer> checkAlter(Access access, String action) {
        return access.allowsInCluster(Operation.ALTER)
                ? Optional.empty()
                : Optional.of(new StorageAnswer.Failed(
                        Errors.CLUSTER_AUTHORIZATION_FAILED, action + " needs permission to alter the cluster"));
    }

    /// A restore reveals the old records of one topic in another topic.
    private static Optional<StorageAnswer> checkTopics(Access access, StorageQuery.RestoreTopic restore) {
        boolean mayCreate =
                access.allowsInCluster(Operation.CREATE) || access.allowsForTopic(Operation.CREATE, restore.newName());
        return mayCreate && access.allowsForTopic(Operation.READ, restore.topic())
                ? Optional.empty()
                : Optional.of(new StorageAnswer.Failed(
                        Errors.CLUSTER_AUTHORIZATION_FAILED,
                        "this restore needs the permissions to read %s and to create %s"
                                .formatted(restore.topic(), restore.newName())));
    }
}
