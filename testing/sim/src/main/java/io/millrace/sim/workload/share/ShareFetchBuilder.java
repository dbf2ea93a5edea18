package io.millrace.sim.workload.share;

import io.millrace.coordinator.delivery.AcknowledgeType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgePartition;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgeTopic;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchRequestData.ForgottenTopic;

/// Builds the requests of a share session.
///
/// @param epoch that of the session
record ShareFetchBuilder(SimShareMember member, int epoch) {

    private static final int MAX_WAIT_MS = 500;
    private static final int MAX_BYTES = 4_000;
    private static final int MAX_RECORDS = 50;

    /// How much larger the responses may be at the end, when the group has to finish in time.
    private static final int FINAL_FACTOR = 20;

    /// A fetch for records of the `wanted` partitions. A request with a renewal gets none.
    ///
    /// @param known        the partitions of the session so far
    /// @param acknowledged what to acknowledge, by partition
    ShareFetchRequestData request(
            Set<Integer> wanted,
            Set<Integer> known,
            Map<Integer, List<ShareAcknowledgement>> acknowledged,
            SplittableRandom random) {
        int factor = member.client().simulation().isHealed() ? FINAL_FACTOR : 1;
        var request = new ShareFetchRequestData()
                .setGroupId(member.group().spec().name())
                .setMemberId(member.id())
                .setShareSessionEpoch(epoch)
                .setBatchSize(1 + random.nextInt(MAX_RECORDS))
                .setShareAcquireMode((byte) random.nextInt(2));
        if (hasRenewals(acknowledged))
            request.setIsRenewAck(true)
                    .setMaxWaitMs(0)
                    .setMinBytes(0)
                    .setMaxBytes(0)
                    .setMaxRecords(0);
        else
            request.setMaxWaitMs(random.nextInt(MAX_WAIT_MS))
                    .setMinBytes(1)
                    .setMaxBytes(1 + factor * random.nextInt(MAX_BYTES))
                    .setMaxRecords(1 + factor * random.nextInt(MAX_RECORDS));
        addPartitions(request, wanted, known, acknowledged);
        return request;
    }

    /// The request names new partitions and those with acknowledgements. All that are not wanted are removed.
    private void addPartitions(
            ShareFetchRequestData request,
            Set<Integer> wanted,
            Set<Integer> known,
            Map<Integer, List<ShareAcknowledgement>> acknowledged) {
        var topic = new FetchTopic().setTopicId(member.history().id());
        var named = new TreeSet<>(wanted);
        named.removeAll(known);
        named.addAll(acknowledged.keySet());
        for (int partition : named) {
            var fetched = new FetchPartition().setPartitionIndex(partition);
            for (var batch : ShareAcknowledgement.batches(acknowledged.getOrDefault(partition, List.of())))
                fetched.acknowledgementBatches()
                        .add(new ShareFetchRequestData.AcknowledgementBatch()
                                .setFirstOffset(batch.first())
                                .setLastOffset(batch.last())
                                .setAcknowledgeTypes(batch.types()));
            topic.partitions().add(fetched);
        }
        if (!named.isEmpty()) request.topics().add(topic);
        var removed = new TreeSet<>(known);
        removed.addAll(named);
        removed.removeAll(wanted);
        if (!removed.isEmpty())
            request.forgottenTopicsData()
                    .add(new ForgottenTopic().setTopicId(member.history().id()).setPartitions(List.copyOf(removed)));
    }

    /// A request that only acknowledges.
    ShareAcknowledgeRequestData acknowledgement(Map<Integer, List<ShareAcknowledgement>> acknowledged) {
        var topic = new AcknowledgeTopic().setTopicId(member.history().id());
        acknowledged.forEach((partition, all) -> {
            var ofPartition = new AcknowledgePartition().setPartitionIndex(partition);
            for (var batch : ShareAcknowledgement.batches(all))
                ofPartition
                        .acknowledgementBatches()
                        .add(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                                .setFirstOffset(batch.first())
                                .setLastOffset(batch.last())
                                .setAcknowledgeTypes(batch.types()));
            topic.partitions().add(ofPartition);
        });
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(member.group().spec().name())
                .setMemberId(member.id())
                .setShareSessionEpoch(epoch)
                .setIsRenewAck(hasRenewals(acknowledged));
        if (!acknowledged.isEmpty()) request.topics().add(topic);
        return request;
    }

    private static boolean hasRenewals(Map<Integer, List<ShareAcknowledgement>> acknowledged) {
        return acknowledged.values().stream()
                .flatMap(List::stream)
                .anyMatch(each -> each.type() == AcknowledgeType.RENEW);
    }
}
