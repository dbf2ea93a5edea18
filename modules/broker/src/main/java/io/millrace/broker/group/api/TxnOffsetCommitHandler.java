package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.broker.group.OffsetCommitTxnVerifier;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.txn.ProducerIdAndEpoch;
import io.millrace.metadata.image.Deletion;
import io.millrace.metadata.image.ReservedTopics;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicView;
import io.millrace.metadata.image.UndoImage;
import io.millrace.model.Promise;
import io.millrace.model.access.Operation;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// TxnOffsetCommit, versions 0 to 6: commits offsets as part of a producer's transaction. They take effect when
/// the transaction commits, and are discarded when it aborts. Otherwise as [OffsetCommitHandler].
public final class TxnOffsetCommitHandler
        implements ApiHandler<TxnOffsetCommitRequestData, TxnOffsetCommitResponseData> {

    /// Clients of older versions treat `COORDINATOR_LOAD_IN_PROGRESS` as a fatal error.
    private static final int FIRST_VERSION_WITH_LOAD_IN_PROGRESS = 2;

    /// From this version on topics are identified by id, and clients understand `GROUP_ID_NOT_FOUND`.
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 6;

    private final GroupCommandRouter groups;
    private final TxnCoordinatorClient txnCoordinator;

    public TxnOffsetCommitHandler(GroupCommandRouter groups, TxnCoordinatorClient txnCoordinator) {
        this.groups = groups;
        this.txnCoordinator = txnCoordinator;
    }

    @Override
    public Promise<TxnOffsetCommitResponseData> handle(RequestContext context, TxnOffsetCommitRequestData request) {
        var response = new TxnOffsetCommitResponseData();
        var positions = context.connectionState().positions();
        var stale = new StaleCommits(
                context.image(), positions, request.groupId(), request.generationIdOrMemberEpoch(), true);
        var entries = new OffsetCommitEntries(context, context.version() >= FIRST_VERSION_WITH_TOPIC_IDS, stale);
        for (var topic : request.topics()) response.topics().add(addTopic(context, topic, entries));
        if (entries.offsets().isEmpty()) return Promise.completed(response);
        if (request.groupId().isEmpty()) {
            entries.complete(new Refused(Errors.INVALID_GROUP_ID));
            return Promise.completed(response);
        }

        var producer = new ProducerIdAndEpoch(request.producerId(), request.producerEpoch());
        var verifier =
                new OffsetCommitTxnVerifier(txnCoordinator, request.transactionalId(), producer, context.version());
        var member = new MemberRef(request.memberId(), request.groupInstanceId());
        var unknownGroupError = context.version() >= FIRST_VERSION_WITH_TOPIC_IDS
                ? Errors.GROUP_ID_NOT_FOUND
                : Errors.ILLEGAL_GENERATION;
        var group = request.groupId();
        int generation = request.generationIdOrMemberEpoch();
        LongFunction<GroupCommand> command = token ->
                new CommitOffsets(token, group, generation, member, entries.offsets(), unknownGroupError, -1, producer);
        return groups.submit(context.shard(), group, verifier, command).map(result -> {
            entries.complete(toClient(context, result));
            return response;
        });
    }

    private static GroupResponse toClient(RequestContext context, GroupResponse result) {
        boolean isFatalToClient = result instanceof Refused(var code, var _)
                && code == Errors.COORDINATOR_LOAD_IN_PROGRESS
                && context.version() < FIRST_VERSION_WITH_LOAD_IN_PROGRESS;
        return isFatalToClient ? new Refused(Errors.COORDINATOR_NOT_AVAILABLE) : result;
    }

    private static TxnOffsetCommitResponseTopic addTopic(
            RequestContext context, TxnOffsetCommitRequestTopic topic, OffsetCommitEntries entries) {

        var existing = entries.findTopic(topic.name(), topic.topicId()).or(() -> successorOf(context, topic.topicId()));
        var response = new TxnOffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
        int last = 0;
        for (var partition : topic.partitions()) last = Math.max(last, partition.partitionIndex());
        for (var partition : topic.partitions()) {
            int index = partition.partitionIndex();
            var partitionResponse = new TxnOffsetCommitResponsePartition().setPartitionIndex(index);
            response.partitions().add(partitionResponse);
            if (entries.dropIfStale(
                    existing,
                    index,
                    last,
                    partition.committedOffset(),
                    partition.committedLeaderEpoch(),
                    partitionResponse::setErrorCode)) continue;
            entries.add(
                    existing,
                    index,
                    partition.committedOffset(),
                    partition.committedLeaderEpoch(),
                    partition.committedMetadata(),
                    partitionResponse::setErrorCode);
        }
        return response;
    }

    /// Kafka's producer repeats a commit with the id of a deleted topic for ever, and cannot even abort meanwhile.
    /// It has looked that id up by name, so the name counts, as in earlier versions.
    private static Optional<Topic> successorOf(RequestContext context, Uuid id) {
        return UndoImage.lastDeletion(context.image(), id)
                .map(Deletion::name)
                .or(() -> context.image().views().stream()
                        .filter(view -> ReservedTopics.continues(view.id(), id))
                        .map(TopicView::name)
                        .findFirst())
                .filter(name -> context.access().allowsForTopic(Operation.READ, name))
                .flatMap(context.image()::readableTopic);
    }
}
