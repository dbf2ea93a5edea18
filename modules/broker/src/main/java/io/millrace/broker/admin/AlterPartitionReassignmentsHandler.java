package io.millrace.broker.admin;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.PartitionsReassigned;
import io.millrace.metadata.command.ControllerResponse.ReassignedPartition;
import io.millrace.metadata.command.ReplicaCommand.ReassignPartitions;
import io.millrace.metadata.command.ReplicaCommand.Reassignment;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// AlterPartitionReassignments, versions 0 and 1: moves partitions to other nodes, or cancels that. The response
/// is sent when this node has applied the beginning; ListPartitionReassignments shows what is still in progress.
public final class AlterPartitionReassignmentsHandler
        implements ApiHandler<AlterPartitionReassignmentsRequestData, AlterPartitionReassignmentsResponseData> {

    private final Quorum quorum;
    private final MetadataBarrier barrier;

    public AlterPartitionReassignmentsHandler(Quorum quorum, MetadataBarrier barrier) {
        this.quorum = quorum;
        this.barrier = barrier;
    }

    @Override
    public Promise<AlterPartitionReassignmentsResponseData> handle(
            RequestContext context, AlterPartitionReassignmentsRequestData request) {
        boolean mayChangeFactor = request.allowReplicationFactorChange();
        return quorum.submit(
                        new ReassignPartitions(reassignments(request), mayChangeFactor),
                        context.shard().loop(),
                        context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result))
                .map(result -> switch (result) {
                    case PartitionsReassigned(var partitions) ->
                        new AlterPartitionReassignmentsResponseData()
                                .setErrorMessage(null)
                                .setResponses(results(context, partitions));
                    case ControllerResponse.Refused(var code, var message) -> refused(context, code, message);
                    default -> refused(context, Errors.UNKNOWN_SERVER_ERROR, null);
                })
                .map(response -> response.setAllowReplicationFactorChange(mayChangeFactor));
    }

    private static List<Reassignment> reassignments(AlterPartitionReassignmentsRequestData request) {
        var all = new ArrayList<Reassignment>();
        for (var topic : request.topics()) {
            for (var partition : topic.partitions())
                all.add(new Reassignment(
                        new TopicPartitionRef(topic.name(), partition.partitionIndex()), partition.replicas()));
        }
        return all;
    }

    private static AlterPartitionReassignmentsResponseData refused(
            RequestContext context, Errors code, @Nullable String message) {
        return new AlterPartitionReassignmentsResponseData()
                .setErrorCode(context.countError(code).code())
                .setErrorMessage(ErrorMessages.shorten(message));
    }

    private static List<ReassignableTopicResponse> results(
            RequestContext context, List<ReassignedPartition> partitions) {
        var topics = new LinkedHashMap<String, ReassignableTopicResponse>();
        for (var result : partitions) {
            topics.computeIfAbsent(result.partition().topic(), name -> new ReassignableTopicResponse().setName(name))
                    .partitions()
                    .add(new ReassignablePartitionResponse()
                            .setPartitionIndex(result.partition().partition())
                            .setErrorCode(context.countError(result.code()).code())
                            .setErrorMessage(ErrorMessages.shorten(result.message())));
        }
        return List.copyOf(topics.values());
    }
}
