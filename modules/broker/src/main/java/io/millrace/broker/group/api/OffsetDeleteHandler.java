package io.millrace.broker.group.api;

import io.millrace.broker.group.GroupCommandRouter;
import io.millrace.coordinator.group.state.GroupCommand.DeleteOffsets;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupResponse.OffsetsDeleted;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.TopicPartitions;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.RequestContext;
import io.millrace.request.coordinator.GroupErrorMapping;
import io.millrace.wire.KeyedLists;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartitionCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;

/// OffsetDelete, version 0: deletes committed offsets of a group.
public final class OffsetDeleteHandler implements ApiHandler<OffsetDeleteRequestData, OffsetDeleteResponseData> {

    private final GroupCommandRouter groups;

    public OffsetDeleteHandler(GroupCommandRouter groups) {
        this.groups = groups;
    }

    @Override
    public Promise<OffsetDeleteResponseData> handle(RequestContext context, OffsetDeleteRequestData request) {
        var group = request.groupId();
        if (group.isEmpty()) return Promise.completed(refused(context, Errors.INVALID_GROUP_ID));

        var requested = partitionsByTopic(request);
        var response = new OffsetDeleteResponseData()
                .setTopics(new OffsetDeleteResponseTopicCollection(KeyedLists.capacityFor(requested.size())));
        var topics = new ArrayList<TopicPartitions>();
        var pending = new ArrayList<OffsetDeleteResponsePartition>();
        var image = context.image();
        requested.forEach((name, partitions) -> {
            var existing = image.readableTopic(name);
            var topicResponse = new OffsetDeleteResponseTopic()
                    .setName(name)
                    .setPartitions(
                            new OffsetDeleteResponsePartitionCollection(KeyedLists.capacityFor(partitions.size())));
            var indexes = new ArrayList<Integer>();
            for (int index : partitions) {
                var partitionResponse = new OffsetDeleteResponsePartition().setPartitionIndex(index);
                topicResponse.partitions().add(partitionResponse);
                if (existing.isEmpty() || existing.get().partition(index).isEmpty()) {
                    partitionResponse.setErrorCode(context.countError(Errors.UNKNOWN_TOPIC_OR_PARTITION)
                            .code());
                } else {
                    indexes.add(index);
                    pending.add(partitionResponse);
                }
            }
            existing.ifPresent(existingTopic ->
                    topics.add(new TopicPartitions(existingTopic.name(), existingTopic.id(), indexes)));
            response.topics().add(topicResponse);
        });
        return groups.submit(context.shard(), group, token -> new DeleteOffsets(token, group, topics))
                .map(result -> fillErrorCodes(context, response, pending, result));
    }

    /// The requested partitions by topic, each once.
    private static Map<String, Set<Integer>> partitionsByTopic(OffsetDeleteRequestData request) {
        var topics = new LinkedHashMap<String, Set<Integer>>();
        for (var topic : request.topics()) {
            var partitions = topics.computeIfAbsent(topic.name(), _ -> new LinkedHashSet<>());
            topic.partitions().forEach(partition -> partitions.add(partition.partitionIndex()));
        }
        return topics;
    }

    private static OffsetDeleteResponseData fillErrorCodes(
            RequestContext context,
            OffsetDeleteResponseData response,
            List<OffsetDeleteResponsePartition> pending,
            GroupResponse result) {
        return switch (result) {
            case OffsetsDeleted deleted -> {
                for (int i = 0; i < pending.size(); i++) {
                    var code = deleted.partitions().get(i).code();
                    pending.get(i).setErrorCode(context.countError(code).code());
                }
                yield response;
            }
            case Refused refused -> refused(context, refused.code());
            default -> throw GroupErrorMapping.unexpectedResponse(result);
        };
    }

    private static OffsetDeleteResponseData refused(RequestContext context, Errors code) {
        return new OffsetDeleteResponseData().setErrorCode(GroupErrorMapping.toClientCode(context, code));
    }
}
