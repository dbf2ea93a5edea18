package io.millrace.sim.split;

import io.millrace.model.Promise;
import io.millrace.sim.client.PartitionContents;
import io.millrace.sim.client.RequestRouter;
import io.millrace.sim.cluster.Site;
import java.util.List;
import java.util.SplittableRandom;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/// A worker of a queue with order by key. Each fetch has a share session of its own.
final class QueueReader extends Reader {

    private static final byte ACCEPT = 1;

    QueueReader(Spec spec, Site site, SplittableRandom random) {
        super(spec, site, random);
    }

    @Override
    Promise<Integer> heartbeat() {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(spec.group())
                .setMemberId(memberId)
                .setMemberEpoch(epoch)
                .setSubscribedTopicNames(List.of(SplitSimulation.TOPIC));
        return toCoordinator(request, 1, ShareGroupHeartbeatResponseData::errorCode)
                .map(outcome -> {
                    epoch = outcome.isOk() ? outcome.value().memberEpoch() : 0;
                    if (outcome.isOk() && outcome.value().assignment() != null)
                        assigned = outcome.value().assignment().topicPartitions().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .toList();
                    return 1_000;
                });
    }

    @Override
    Promise<Boolean> read(int partition) {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(spec.topicId());
        topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(partition));
        var request = new ShareFetchRequestData()
                .setGroupId(spec.group())
                .setMemberId(memberId)
                .setMaxWaitMs(50)
                .setMaxRecords(50)
                .setBatchSize(50);
        request.topics().add(topic);
        return client.router
                .send(
                        leader(partition),
                        request,
                        1,
                        (ShareFetchResponseData all) -> dataIn(all).errorCode(),
                        false)
                .flatMap(outcome ->
                        outcome.isOk() ? process(partition, dataIn(outcome.value())) : Promise.completed(false));
    }

    private Promise<Boolean> process(int partition, ShareFetchResponseData.PartitionData fetched) {
        if (fetched.acquiredRecords().isEmpty()) return Promise.completed(false);
        var records = PartitionContents.of(0, new FetchResponseData.PartitionData().setRecords(fetched.records()))
                .records();
        var accepted = new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(partition);
        for (var range : fetched.acquiredRecords()) {
            records.subMap(range.firstOffset(), range.lastOffset() + 1)
                    .values()
                    .forEach(record -> deliver(partition, record));
            accepted.acknowledgementBatches()
                    .add(new ShareAcknowledgeRequestData.AcknowledgementBatch()
                            .setFirstOffset(range.firstOffset())
                            .setLastOffset(range.lastOffset())
                            .setAcknowledgeTypes(List.of(ACCEPT)));
        }
        var topic = new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(spec.topicId());
        topic.partitions().add(accepted);
        var request = new ShareAcknowledgeRequestData()
                .setGroupId(spec.group())
                .setMemberId(memberId)
                .setShareSessionEpoch(1);
        request.topics().add(topic);
        return client.router
                .send(leader(partition), request, 1, ShareAcknowledgeResponseData::errorCode, false)
                .flatMap(_ -> random.nextInt(10) > 0 ? read(partition) : Promise.completed(true));
    }

    private static RequestRouter.Target leader(int partition) {
        return new RequestRouter.Leader(SplitSimulation.TOPIC, partition);
    }

    private static ShareFetchResponseData.PartitionData dataIn(ShareFetchResponseData response) {
        return response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .findFirst()
                .orElse(new ShareFetchResponseData.PartitionData().setErrorCode(response.errorCode()));
    }
}
