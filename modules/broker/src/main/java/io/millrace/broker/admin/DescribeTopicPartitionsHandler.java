package io.millrace.broker.admin;

import io.millrace.metadata.image.Topic;
import io.millrace.model.Promise;
import io.millrace.request.ApiHandler;
import io.millrace.request.AuthorizedOperations;
import io.millrace.request.AutoTopicCreator;
import io.millrace.request.ReachableNodes;
import io.millrace.request.RequestContext;
import io.millrace.wire.KeyedLists;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopicCollection;
import org.apache.kafka.common.protocol.Errors;

/// DescribeTopicPartitions, version 0: describes topics in order of their names, in pages (KIP-966).
public final class DescribeTopicPartitionsHandler
        implements ApiHandler<DescribeTopicPartitionsRequestData, DescribeTopicPartitionsResponseData> {

    private final int maxPartitionsPerPage;

    /// @param maxPartitionsPerPage the most partitions in one response, however many the client asks for
    public DescribeTopicPartitionsHandler(int maxPartitionsPerPage) {
        this.maxPartitionsPerPage = maxPartitionsPerPage;
    }

    @Override
    public Promise<DescribeTopicPartitionsResponseData> handle(
            RequestContext context, DescribeTopicPartitionsRequestData request) {
        var names = new TreeSet<String>();
        if (request.topics().isEmpty()) {
            context.image().readableTopics().forEach(topic -> names.add(topic.name()));
        } else {
            request.topics().stream().map(TopicRequest::name).forEach(names::add);
        }
        var cursor = request.cursor();
        String firstTopic = cursor == null ? "" : cursor.topicName();
        int firstPartition = cursor == null ? 0 : cursor.partitionIndex();
        boolean isListed = request.topics().isEmpty() || cursor == null || names.contains(firstTopic);
        if (firstPartition < 0 || !isListed) return Promise.completed(invalidCursor(context, request));

        int remaining = Math.clamp(request.responsePartitionLimit(), 1, maxPartitionsPerPage);
        var reachableNodes = ReachableNodes.of(context);
        var response = new DescribeTopicPartitionsResponseData();
        var topics = new DescribeTopicPartitionsResponseTopicCollection(KeyedLists.capacityFor(names.size()));
        for (var name : names.tailSet(firstTopic)) {
            if (remaining <= 0) {
                response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(0));
                break;
            }
            int from = name.equals(firstTopic) ? firstPartition : 0;
            var topic = context.image().readableTopic(name);
            if (topic.isEmpty()) {
                topics.mustAdd(unknownTopic(context, name));
                continue;
            }
            int count = topic.get().partitions().size();
            int end = (int) Math.min(count, (long) from + remaining);
            topics.mustAdd(existingTopic(context, reachableNodes, topic.get(), from, end));
            remaining -= Math.max(0, end - from);
            if (end < count) {
                response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(end));
                break;
            }
        }
        return Promise.completed(response.setTopics(topics));
    }

    /// The cursor must name a topic of the list, and a partition.
    private static DescribeTopicPartitionsResponseData invalidCursor(
            RequestContext context, DescribeTopicPartitionsRequestData request) {
        var names = new TreeSet<String>();
        for (var topic : request.topics()) names.add(topic.name());
        var topics = new DescribeTopicPartitionsResponseTopicCollection(KeyedLists.capacityFor(names.size()));
        for (var name : names) topics.mustAdd(refusedTopic(context, name, Errors.INVALID_REQUEST));
        return new DescribeTopicPartitionsResponseData().setTopics(topics);
    }

    private static DescribeTopicPartitionsResponseTopic unknownTopic(RequestContext context, String name) {
        var code =
                AutoTopicCreator.isValidName(name) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.INVALID_TOPIC_EXCEPTION;
        return refusedTopic(context, name, code);
    }

    private static DescribeTopicPartitionsResponseTopic refusedTopic(RequestContext context, String name, Errors code) {
        return new DescribeTopicPartitionsResponseTopic()
                .setErrorCode(context.countError(code).code())
                .setName(name)
                .setTopicId(Uuid.ZERO_UUID)
                .setTopicAuthorizedOperations(AuthorizedOperations.ofTopic(context, name));
    }

    private static DescribeTopicPartitionsResponseTopic existingTopic(
            RequestContext context, ReachableNodes reachableNodes, Topic topic, int from, int end) {
        var partitions = new ArrayList<DescribeTopicPartitionsResponsePartition>();
        for (int i = from; i < end; i++) {
            var state = topic.partitions().get(i);
            partitions.add(new DescribeTopicPartitionsResponsePartition()
                    .setPartitionIndex(i)
                    .setErrorCode(reachableNodes.leaderError(state).code())
                    .setLeaderId(reachableNodes.leader(state))
                    .setLeaderEpoch(state.leaderEpoch())
                    .setReplicaNodes(state.replicas())
                    .setIsrNodes(state.inSync())
                    .setEligibleLeaderReplicas(state.isUnconfirmed() ? List.of() : state.eligibleLeaders())
                    .setLastKnownElr(List.of())
                    .setOfflineReplicas(reachableNodes.offlineReplicas(state)));
        }
        return new DescribeTopicPartitionsResponseTopic()
                .setName(topic.name())
                .setTopicId(topic.id())
                .setIsInternal(topic.isInternal())
                .setPartitions(partitions)
                .setTopicAuthorizedOperations(AuthorizedOperations.ofTopic(context, topic.name()));
    }
}
