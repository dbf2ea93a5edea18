package io.millrace.broker.admin;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.ElectedLeader;
import io.millrace.metadata.command.ControllerResponse.LeadersElected;
import io.millrace.metadata.command.ReplicaCommand.ElectLeaders;
import io.millrace.metadata.command.ReplicaCommand.Election;
import io.millrace.metadata.image.TopicPartitionRef;
import io.millrace.model.Promise;
import io.millrace.quorum.Quorum;
import io.millrace.request.ApiHandler;
import io.millrace.request.ErrorMessages;
import io.millrace.request.MetadataBarrier;
import io.millrace.request.RequestContext;
import io.millrace.wire.PartitionRecoveryField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// ElectLeaders, versions 0 to 2. A preferred election makes the preferred replicas leaders again. An unclean
/// election gives partitions without a leader any live replica as leader, and may lose records. The response is
/// sent when this node has applied the outcome. See also [PartitionRecoveryField].
public final class ElectLeadersHandler implements ApiHandler<ElectLeadersRequestData, ElectLeadersResponseData> {

    private static final int FIRST_VERSION_WITH_ERROR_CODE = 1;

    private final Quorum quorum;
    private final MetadataBarrier barrier;

    public ElectLeadersHandler(Quorum quorum, MetadataBarrier barrier) {
        this.quorum = quorum;
        this.barrier = barrier;
    }

    @Override
    public Promise<ElectLeadersResponseData> handle(RequestContext context, ElectLeadersRequestData request) {
        var election = election(request);
        var partitions = partitions(request);
        if (election.isEmpty()) {
            return Promise.completed(refused(context, partitions, Errors.INVALID_REQUEST));
        }
        return quorum.submitWithRetries(
                        new ElectLeaders(election.get(), partitions),
                        context.shard().loop(),
                        context.requester())
                .flatMap(result -> barrier.whenApplied(context.shard()).map(_ -> result))
                .map(result -> switch (result) {
                    case LeadersElected(var elected) ->
                        new ElectLeadersResponseData().setReplicaElectionResults(results(context, partitions, elected));
                    case ControllerResponse.Refused(var code, var _) -> refused(context, partitions, code);
                    default -> refused(context, partitions, Errors.UNKNOWN_SERVER_ERROR);
                });
    }

    private static Optional<Election> election(ElectLeadersRequestData request) {
        return switch (request.electionType()) {
            case 0 -> Optional.of(Election.PREFERRED);
            case 1 -> Optional.of(PartitionRecoveryField.isIn(request) ? Election.RECOVERY : Election.UNCLEAN);
            default -> Optional.empty();
        };
    }

    private static @Nullable List<TopicPartitionRef> partitions(ElectLeadersRequestData request) {
        if (request.topicPartitions() == null) return null;
        var all = new ArrayList<TopicPartitionRef>();
        for (var topic : request.topicPartitions()) {
            for (int partition : topic.partitions()) all.add(new TopicPartitionRef(topic.topic(), partition));
        }
        return all;
    }

    /// Version 0 has no error code for the whole response, only one per partition.
    private static ElectLeadersResponseData refused(
            RequestContext context, @Nullable List<TopicPartitionRef> partitions, Errors code) {
        var requested = partitions == null ? List.<TopicPartitionRef>of() : partitions;
        var unanswered = requested.stream()
                .map(partition -> new ElectedLeader(partition, code, code.message()))
                .toList();
        var response =
                new ElectLeadersResponseData().setReplicaElectionResults(results(context, requested, unanswered));
        return context.version() < FIRST_VERSION_WITH_ERROR_CODE
                ? response
                : response.setErrorCode(context.countError(code).code());
    }

    /// The results by topic. For a request for all partitions (null) there is an entry for each topic, also if
    /// none of its partitions needed an election, as in Kafka.
    private static List<ReplicaElectionResult> results(
            RequestContext context, @Nullable List<TopicPartitionRef> partitions, List<ElectedLeader> elected) {
        var topics = new LinkedHashMap<String, ReplicaElectionResult>();
        if (partitions == null) {
            for (var topic : context.image().topics())
                topics.put(topic.name(), new ReplicaElectionResult().setTopic(topic.name()));
        }
        for (var leader : elected) {
            topics.computeIfAbsent(leader.partition().topic(), name -> new ReplicaElectionResult().setTopic(name))
                    .partitionResult()
                    .add(new PartitionResult()
                            .setPartitionId(leader.partition().partition())
                            .setErrorCode(context.countError(leader.code()).code())
                            .setErrorMessage(ErrorMessages.shorten(leader.message())));
        }
        return List.copyOf(topics.values());
    }
}
