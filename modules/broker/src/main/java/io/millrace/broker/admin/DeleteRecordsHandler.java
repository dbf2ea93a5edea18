package io.millrace.broker.admin;

import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.Promise;
import io.millrace.replica.Partition;
import io.millrace.request.ApiHandler;
import io.millrace.request.PartitionLookup;
import io.millrace.request.RequestContext;
import io.millrace.wire.KeyedLists;
import io.millrace.wire.PrivateTag;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResultCollection;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// DeleteRecords, versions 0 to 2: deletes all records before an offset. The response is sent when all in-sync
/// replicas have deleted them, so that they do not reappear with the next leader.
///
/// Refused with `POLICY_VIOLATION` for topics that are only compacted, as in Kafka, and for read-only topics.
public final class DeleteRecordsHandler implements ApiHandler<DeleteRecordsRequestData, DeleteRecordsResponseData> {

    private static final Logger LOG = LoggerFactory.getLogger(DeleteRecordsHandler.class);

    private final PartitionLookup lookup;

    public DeleteRecordsHandler(PartitionLookup lookup) {
        this.lookup = lookup;
    }

    @Override
    public Promise<DeleteRecordsResponseData> handle(RequestContext context, DeleteRecordsRequestData request) {
        var topics = new ArrayList<Promise<DeleteRecordsTopicResult>>();
        partitionsByTopic(request.topics()).forEach((topic, requested) -> {
            var partitions = requested.values().stream()
                    .map(partition -> delete(context, topic, partition, request))
                    .toList();
            topics.add(Promise.allOf(partitions).map(all -> topicResult(topic, all)));
        });
        return Promise.allOf(topics)
                .map(all -> new DeleteRecordsResponseData()
                        .setTopics(KeyedLists.of(all, DeleteRecordsTopicResultCollection::new)));
    }

    /// The results that refuse all partitions of these topics.
    public static List<DeleteRecordsTopicResult> refusals(List<DeleteRecordsTopic> topics, Errors code) {
        var results = new ArrayList<DeleteRecordsTopicResult>();
        partitionsByTopic(topics)
                .forEach((topic, partitions) -> results.add(topicResult(
                        topic,
                        partitions.keySet().stream()
                                .map(index -> refused(index, code))
                                .toList())));
        return results;
    }

    /// The requested partitions by topic and index. If one is repeated, the last offset counts, as in Kafka.
    private static Map<String, Map<Integer, DeleteRecordsPartition>> partitionsByTopic(
            List<DeleteRecordsTopic> requested) {
        var topics = new LinkedHashMap<String, Map<Integer, DeleteRecordsPartition>>();
        for (var topic : requested) {
            var partitions = topics.computeIfAbsent(topic.name(), _ -> new LinkedHashMap<>());
            topic.partitions().forEach(partition -> partitions.put(partition.partitionIndex(), partition));
        }
        return topics;
    }

    private static DeleteRecordsTopicResult topicResult(String topic, List<DeleteRecordsPartitionResult> results) {
        return new DeleteRecordsTopicResult()
                .setName(topic)
                .setPartitions(KeyedLists.of(results, DeleteRecordsPartitionResultCollection::new));
    }

    private Promise<DeleteRecordsPartitionResult> delete(
            RequestContext context, String topic, DeleteRecordsPartition requested, DeleteRecordsRequestData request) {
        int index = requested.partitionIndex();
        // coordinators rely on these records
        if (TopicNameRules.isInternal(topic))
            return Promise.completed(refused(index, context.countError(Errors.INVALID_TOPIC_EXCEPTION)));
        return lookup.callPartition(
                context,
                topic,
                index,
                (_, partition) -> uploadAndDelete(context, partition, requested, request),
                code -> refused(index, code));
    }

    private static Promise<DeleteRecordsPartitionResult> uploadAndDelete(
            RequestContext context,
            Partition partition,
            DeleteRecordsPartition requested,
            DeleteRecordsRequestData request) {
        int timeoutMs = request.timeoutMs();
        boolean needsUpload = PrivateTag.IF_UNDOABLE.isIn(request);
        int index = requested.partitionIndex();
        var deletions = partition.deletions();
        long offset = requested.offset() == -1 ? partition.highWatermark() : requested.offset();
        boolean isValid = partition.isLeader() && deletions.areAllowed() && offset <= partition.highWatermark();
        var uploaded = isValid ? deletions.input().upload(offset, timeoutMs, needsUpload) : Promise.completed(false);
        return uploaded.flatMap(_ -> {
            if (needsUpload
                    && isValid
                    && partition.isLeader()
                    && deletions.input().isMissingInHistory(offset))
                return Promise.completed(
                        PrivateTag.IF_UNDOABLE.add(refused(index, context.countError(Errors.POLICY_VIOLATION))));
            var result = delete(context, partition, index, offset);
            if (result.errorCode() != Errors.NONE.code()) return Promise.completed(result);
            return deletions
                    .whenDeletedOnReplicas(result.lowWatermark(), timeoutMs)
                    .map(code -> code == Errors.NONE ? result : refused(index, context.countError(code)));
        });
    }

    private static DeleteRecordsPartitionResult delete(
            RequestContext context, Partition partition, int index, long offset) {
        if (!partition.isLeader()) return refused(index, context.countError(Errors.NOT_LEADER_OR_FOLLOWER));
        if (!partition.deletions().areAllowed()) return refused(index, context.countError(Errors.POLICY_VIOLATION));
        try {
            return partition
                    .deletions()
                    .deleteOnRequest(offset)
                    .map(start -> new DeleteRecordsPartitionResult()
                            .setPartitionIndex(index)
                            .setLowWatermark(start))
                    .orElseGet(() -> refused(index, context.countError(Errors.OFFSET_OUT_OF_RANGE)));
        } catch (IOException e) {
            LOG.warn("cannot delete records of partition {}-{}", partition.topic(), index, e);
            return refused(index, context.countError(Errors.KAFKA_STORAGE_ERROR));
        }
    }

    private static DeleteRecordsPartitionResult refused(int index, Errors code) {
        return new DeleteRecordsPartitionResult()
                .setPartitionIndex(index)
                .setLowWatermark(-1)
                .setErrorCode(code.code());
    }
}
