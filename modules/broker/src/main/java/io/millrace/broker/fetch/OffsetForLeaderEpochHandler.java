package io.millrace.broker.fetch;

import io.millrace.log.EpochEnd;
import io.millrace.model.Promise;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.request.ApiHandler;
import io.millrace.request.IncrementalAnswer;
import io.millrace.request.PartitionLookup;
import io.millrace.request.RequestContext;
import io.millrace.wire.KeyedLists;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;

/// OffsetForLeaderEpoch, versions 2 to 4: returns the end offset of a leader epoch, by which consumers detect that
/// the log was truncated (KIP-320).
public final class OffsetForLeaderEpochHandler
        implements ApiHandler<OffsetForLeaderEpochRequestData, OffsetForLeaderEpochResponseData> {

    private final PartitionLookup lookup;

    public OffsetForLeaderEpochHandler(PartitionLookup lookup) {
        this.lookup = lookup;
    }

    @Override
    public Promise<OffsetForLeaderEpochResponseData> handle(
            RequestContext context, OffsetForLeaderEpochRequestData request) {
        // each partition may have to be opened, which must not hold up the writes of others
        return IncrementalAnswer.of(
                        context,
                        List.copyOf(request.topics()),
                        OffsetForLeaderTopic::topic,
                        topic -> Promise.allOf(
                                        topic.partitions(), requested -> response(context, topic.topic(), requested))
                                .map(all -> new OffsetForLeaderTopicResult()
                                        .setTopic(topic.topic())
                                        .setPartitions(all)),
                        topic -> new OffsetForLeaderTopicResult()
                                .setTopic(topic.topic())
                                .setPartitions(topic.partitions().stream()
                                        .map(requested -> errorResponse(
                                                requested.partition(),
                                                context.countError(Errors.NOT_LEADER_OR_FOLLOWER)))
                                        .toList()),
                        _ -> 0)
                .map(OffsetForLeaderEpochHandler::response);
    }

    private static OffsetForLeaderEpochResponseData response(List<OffsetForLeaderTopicResult> topics) {
        var all = new OffsetForLeaderTopicResultCollection(KeyedLists.capacityFor(topics.size()));
        topics.forEach(all::add);
        return new OffsetForLeaderEpochResponseData().setTopics(all);
    }

    private Promise<EpochEndOffset> response(RequestContext context, String topic, OffsetForLeaderPartition requested) {
        int index = requested.partition();
        return lookup.callReadable(
                context,
                topic,
                index,
                replica -> replica instanceof DormantReplica dormant
                        ? knownResponse(context, dormant, requested)
                        : Optional.empty(),
                (_, partition) -> response(context, partition, requested),
                code -> errorResponse(index, code));
    }

    private static Promise<EpochEndOffset> response(
            RequestContext context, Partition partition, OffsetForLeaderPartition requested) {
        var error = partition.checkLeaderEpoch(requested.currentLeaderEpoch());
        if (error != Errors.NONE)
            return Promise.completed(errorResponse(requested.partition(), context.countError(error)));
        return partition
                .offsetSearch()
                .findEndOfEpoch(requested.leaderEpoch())
                .map(end -> endResponse(requested.partition(), end));
    }

    /// After a change of the leader, the consumers of all partitions ask. Those that have read everything wake none.
    private static Optional<EpochEndOffset> knownResponse(
            RequestContext context, DormantReplica replica, OffsetForLeaderPartition requested) {
        var error = replica.checkLeaderEpoch(requested.currentLeaderEpoch());
        if (error != Errors.NONE) return Optional.of(errorResponse(requested.partition(), context.countError(error)));
        return Optional.ofNullable(replica.endOfEpoch(requested.leaderEpoch()))
                .map(end -> endResponse(requested.partition(), end));
    }

    private static EpochEndOffset endResponse(int index, EpochEnd end) {
        return new EpochEndOffset()
                .setPartition(index)
                .setLeaderEpoch(end.epoch())
                .setEndOffset(end.endOffset());
    }

    private static EpochEndOffset errorResponse(int index, Errors code) {
        return new EpochEndOffset().setPartition(index).setErrorCode(code.code());
    }
}
