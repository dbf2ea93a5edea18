package io.millrace.broker.group.api;

import io.millrace.broker.group.FirstOffsets;
import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.broker.group.PartitionEnds;
import io.millrace.coordinator.group.state.CommittedOffset;
import io.millrace.coordinator.group.state.GroupCommand.FetchOffsets;
import io.millrace.coordinator.group.state.GroupCommand.MemberEpoch;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.FetchedOffset;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsFetched;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.DeletedUnreadField;
import io.millrace.wire.EmptyRangeField;
import io.millrace.wire.OwnOffsetField;
import io.millrace.wire.PrivateTag;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// OffsetFetch, versions 1 to 10: returns committed offsets. All versions are handled in the format of version 8,
/// which has several groups; for older versions the response is converted.
///
/// If the client requires stable offsets, those that an open transaction may change are refused with the retriable
/// error `UNSTABLE_OFFSET_COMMIT`.
///
/// Consumers name their partitions, and may get [FirstOffsets] or [ResumeOffsets]. Tools ask for all offsets, and
/// get only what is committed.
public final class OffsetFetchHandler implements ApiHandler<OffsetFetchRequestData, OffsetFetchResponseData> {

    /// From this version on the response has an error code for the whole group.
    private static final int FIRST_VERSION_WITH_ERROR_CODE = 2;

    private static final int FIRST_VERSION_WITH_GROUPS = 8;

    /// From this version on topics are identified by id.
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 10;

    private static final long NO_OFFSET = -1;

    /// Formats one offset for the response.
    @FunctionalInterface
    private interface OffsetFormat {

        OffsetFetchResponsePartitions toResponse(FetchedOffset fetched);
    }

    private final GroupCommandRouter groups;
    private final FirstOffsets firstOffsets;
    private final ResumeOffsets resumeOffsets;

    /// @param starts finds the first offsets of partitions
    public OffsetFetchHandler(GroupCommandRouter groups, PartitionEnds starts) {
        this.firstOffsets = new FirstOffsets(starts);
        this.resumeOffsets = new ResumeOffsets(starts);
        this.groups = groups;
    }

    @Override
    public Promise<OffsetFetchResponseData> handle(RequestContext context, OffsetFetchRequestData request) {
        if (request.groups().size() != 1 || !PrivateTag.SCAN_FIRST.isIn(request)) return fetchAll(context, request);
        return groups.scan(context.shard(), request.groups().getFirst().groupId())
                .flatMap(_ -> fetchAll(context, request));
    }

    private Promise<OffsetFetchResponseData> fetchAll(RequestContext context, OffsetFetchRequestData request) {
        int version = context.version();
        OffsetFormat format = offset -> partition(context, offset, request);
        if (version < FIRST_VERSION_WITH_GROUPS)
            return fetch(context, singleGroup(request), format).map(group -> singleGroupResponse(group, version));

        return IncrementalAnswer.of(
                        context,
                        request.groups(),
                        OffsetFetchRequestGroup::groupId,
                        group -> fetch(context, group, format),
                        group -> response(
                                context,
                                context.image(),
                                group,
                                format,
                                new Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS)))
                .map(OffsetFetchHandler::groupsResponse);
    }

    private static OffsetFetchRequestGroup singleGroup(OffsetFetchRequestData request) {
        var group = new OffsetFetchRequestGroup().setGroupId(request.groupId());
        if (request.topics() == null) return group.setTopics(null);
        for (var topic : request.topics()) {
            group.topics()
                    .add(new OffsetFetchRequestTopics()
                            .setName(topic.name())
                            .setPartitionIndexes(topic.partitionIndexes()));
        }
        return group;
    }

    private Promise<OffsetFetchResponseGroup> fetch(
            RequestContext context, OffsetFetchRequestGroup group, OffsetFormat format) {
        boolean byId = context.version() >= FIRST_VERSION_WITH_TOPIC_IDS;
        var image = context.image();
        var topics = group.topics() == null ? null : existingTopics(image, group.topics(), byId);
        var member = group.memberId() == null && group.memberEpoch() < 0
                ? null
                : new MemberEpoch(group.memberId() == null ? "" : group.memberId(), group.memberEpoch());
        return groups.submit(
                        context.shard(),
                        group.groupId(),
                        token -> new FetchOffsets(token, group.groupId(), member, topics))
                .flatMap(result -> {
                    if (topics == null || !(result instanceof OffsetsFetched found)) return Promise.completed(result);
                    groups.onOffsetsFetched(context.shard(), group.groupId(), found.partitions());
                    return resumeOffsets.raise(context.shard(), found);
                })
                .map(result -> response(context, image, group, format, result))
                .flatMap(response -> topics == null
                        ? Promise.completed(response)
                        : firstOffsets
                                .fillIn(context, response)
                                .map(filled -> FetchedPositions.onFetched(
                                        image, context.connectionState().positions(), filled)));
    }

    /// Leaves out topics with an unknown id: the coordinator knows topics by name.
    private static List<TopicPartitions> existingTopics(
            ClusterImage image, List<OffsetFetchRequestTopics> topics, boolean byId) {
        var requested = new ArrayList<TopicPartitions>(topics.size());
        for (var topic : topics) {
            var existing = byId ? image.readableTopic(topic.topicId()) : image.readableTopic(topic.name());
            if (byId && existing.isEmpty()) continue;
            var id = existing.map(Topic::id).orElse(Uuid.ZERO_UUID);
            requested.add(new TopicPartitions(
                    existing.map(Topic::name).orElse(topic.name()), id, List.copyOf(topic.partitionIndexes())));
        }
        return requested;
    }

    private static OffsetFetchResponseGroup response(
            RequestContext context,
            ClusterImage image,
            OffsetFetchRequestGroup group,
            OffsetFormat format,
            GroupResponse result) {
        boolean byId = context.version() >= FIRST_VERSION_WITH_TOPIC_IDS;
        var response = new OffsetFetchResponseGroup().setGroupId(group.groupId());
        return switch (result) {
            case OffsetsFetched offsets
            when group.topics() == null -> response.setTopics(allOffsets(image, offsets.partitions(), byId, format));
            case OffsetsFetched offsets ->
                response.setTopics(requestedOffsets(
                        context, image, group.topics(), offsets.partitions().iterator(), format));
            case Refused refused ->
                response.setErrorCode(GroupErrorMapping.toClientCode(context, refused.code()))
                        .setTopics(withoutOffsets(group));
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }

    /// Topics with an unknown id come last, as in Kafka.
    private static List<OffsetFetchResponseTopics> requestedOffsets(
            RequestContext context,
            ClusterImage image,
            List<OffsetFetchRequestTopics> topics,
            Iterator<FetchedOffset> offsets,
            OffsetFormat format) {
        boolean byId = context.version() >= FIRST_VERSION_WITH_TOPIC_IDS;
        var all = new ArrayList<OffsetFetchResponseTopics>(topics.size());
        var unknown = new ArrayList<OffsetFetchResponseTopics>();
        for (var topic : topics) {
            var response = new OffsetFetchResponseTopics().setName(topic.name()).setTopicId(topic.topicId());
            boolean isUnknown = byId && image.readableTopic(topic.topicId()).isEmpty();
            for (int index : topic.partitionIndexes()) {
                var result = isUnknown
                        ? partition(index, null)
                                .setErrorCode(context.countError(Errors.UNKNOWN_TOPIC_ID)
                                        .code())
                        : format.toResponse(offsets.next());
                response.partitions().add(result);
            }
            (isUnknown ? unknown : all).add(response);
        }
        all.addAll(unknown);
        return all;
    }

    /// Leaves out offsets of a deleted topic, even if a new topic has its name.
    private static List<OffsetFetchResponseTopics> allOffsets(
            ClusterImage image, List<FetchedOffset> offsets, boolean byId, OffsetFormat format) {
        var byName = new LinkedHashMap<String, OffsetFetchResponseTopics>();
        for (var fetched : offsets) {
            var offset = fetched.offset();
            var id = image.readableTopic(fetched.topic()).map(Topic::id).orElse(Uuid.ZERO_UUID);
            if (offset == null || !offset.mayBelongTo(id) || (byId && id.equals(Uuid.ZERO_UUID))) continue;
            byName.computeIfAbsent(
                            fetched.topic(),
                            name -> new OffsetFetchResponseTopics()
                                    .setName(name)
                                    .setTopicId(id))
                    .partitions()
                    .add(format.toResponse(fetched));
        }
        return new ArrayList<>(byName.values());
    }

    private static List<OffsetFetchResponseTopics> withoutOffsets(OffsetFetchRequestGroup group) {
        var all = new ArrayList<OffsetFetchResponseTopics>();
        if (group.topics() == null) return all;
        for (var topic : group.topics()) {
            var response = new OffsetFetchResponseTopics().setName(topic.name()).setTopicId(topic.topicId());
            for (int index : topic.partitionIndexes()) response.partitions().add(partition(index, null));
            all.add(response);
        }
        return all;
    }

    private static OffsetFetchResponsePartitions partition(
            RequestContext context, FetchedOffset fetched, OffsetFetchRequestData request) {
        if (!request.requireStable() || !fetched.isPending()) {
            var partition = partition(fetched.partition(), fetched.offset());
            if (fetched.offset() != null && PrivateTag.DELETED_UNREAD.isIn(request)) {
                DeletedUnreadField.with(fetched.offset().deleted(), partition);
                EmptyRangeField.with(fetched.offset().empty(), partition);
            }
            boolean isOwn = partition.committedLeaderEpoch() != CommittedOffset.COPIED;
            return OwnOffsetField.with(isOwn && OwnOffsetField.isIn(request), partition)
                    .setCommittedLeaderEpoch(
                            OffsetCommitEntries.visibleEpoch(context, partition.committedLeaderEpoch()));
        }
        return partition(fetched.partition(), null)
                .setErrorCode(context.countError(Errors.UNSTABLE_OFFSET_COMMIT).code());
    }

    private static OffsetFetchResponsePartitions partition(int index, @Nullable CommittedOffset offset) {
        return new OffsetFetchResponsePartitions()
                .setPartitionIndex(index)
                .setCommittedOffset(offset == null ? NO_OFFSET : offset.offset())
                .setCommittedLeaderEpoch(offset == null ? -1 : offset.leaderEpoch())
                .setMetadata(offset == null ? "" : offset.metadata());
    }

    private static OffsetFetchResponseData groupsResponse(List<OffsetFetchResponseGroup> groups) {
        for (var group : groups) {
            if (group.errorCode() != Errors.NONE.code()) group.setTopics(List.of());
        }
        return new OffsetFetchResponseData().setGroups(groups);
    }

    /// Version 1 has no error code for the group, so each partition gets it.
    private static OffsetFetchResponseData singleGroupResponse(OffsetFetchResponseGroup group, int version) {
        var response = new OffsetFetchResponseData().setErrorCode(group.errorCode());
        boolean isRefused = group.errorCode() != Errors.NONE.code();
        if (isRefused && version >= FIRST_VERSION_WITH_ERROR_CODE) return response;
        for (var topic : group.topics()) {
            var old = new OffsetFetchResponseTopic().setName(topic.name());
            for (var partition : topic.partitions()) {
                old.partitions()
                        .add(OwnOffsetField.with(OwnOffsetField.isIn(partition), new OffsetFetchResponsePartition())
                                .setPartitionIndex(partition.partitionIndex())
                                .setCommittedOffset(partition.committedOffset())
                                .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
                                .setMetadata(partition.metadata())
                                .setErrorCode(isRefused ? group.errorCode() : partition.errorCode()));
            }
            response.topics().add(old);
        }
        return response;
    }
}
