package io.millrace.broker.group.api;

import io.millrace.broker.audit.Interventions;
import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupCommand.CommitOffsets;
import io.millrace.coordinator.group.state.GroupCommand.MemberRef;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/// OffsetCommit, versions 2 to 10: commits offsets of a group. Offsets of partitions that do not exist are refused
/// without asking the coordinator.
public final class OffsetCommitHandler implements ApiHandler<OffsetCommitRequestData, OffsetCommitResponseData> {

    /// From this version on clients understand `GROUP_ID_NOT_FOUND`.
    private static final int FIRST_VERSION_WITH_GROUP_ID_NOT_FOUND = 9;

    /// From this version on topics are identified by id.
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 10;

    private final GroupCommandRouter groups;

    public OffsetCommitHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<OffsetCommitResponseData> handle(RequestContext context, OffsetCommitRequestData request) {
        var response = new OffsetCommitResponseData();
        var positions = context.connectionState().positions();
        var stale = new StaleCommits(
                context.image(), positions, request.groupId(), request.generationIdOrMemberEpoch(), false);
        var entries = new OffsetCommitEntries(context, context.version() >= FIRST_VERSION_WITH_TOPIC_IDS, stale);
        for (var topic : request.topics()) response.topics().add(addTopic(topic, entries));
        if (entries.offsets().isEmpty()) return Promise.completed(response);

        var member = new MemberRef(request.memberId(), request.groupInstanceId());
        var unknownGroupError = context.version() >= FIRST_VERSION_WITH_GROUP_ID_NOT_FOUND
                ? Errors.GROUP_ID_NOT_FOUND
                : Errors.ILLEGAL_GENERATION;
        var group = request.groupId();
        int generation = request.generationIdOrMemberEpoch();
        boolean isReset = Interventions.isReset(request, context.clientId());
        LongFunction<GroupCommand> command = token -> new CommitOffsets(
                token,
                group,
                generation,
                member,
                entries.offsets(),
                unknownGroupError,
                request.retentionTimeMs(),
                null,
                isReset);
        return groups.submit(context.shard(), group, command).map(result -> {
            entries.complete(result);
            return response;
        });
    }

    private static OffsetCommitResponseTopic addTopic(OffsetCommitRequestTopic topic, OffsetCommitEntries entries) {
        var existing = entries.findTopic(topic.name(), topic.topicId());
        var response = new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
        int last = 0;
        for (var partition : topic.partitions()) last = Math.max(last, partition.partitionIndex());
        for (var partition : topic.partitions()) {
            int index = partition.partitionIndex();
            var partitionResponse = new OffsetCommitResponsePartition().setPartitionIndex(index);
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
}
