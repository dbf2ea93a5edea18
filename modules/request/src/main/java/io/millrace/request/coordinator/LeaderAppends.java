package io.millrace.request.coordinator;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.rpc.BrokerClient.Outcome;
import io.millrace.wire.MetadataIndexField;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceDataCollection;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Appends batches of this node to partitions, wherever their leaders are.
public final class LeaderAppends {

    /// With topic ids.
    private static final short PRODUCE_VERSION = 13;

    private static final int PRODUCE_TIMEOUT_MS = 10_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private LeaderAppends() {}

    /// Sends a batch to the leader that the cluster image of `caller` names.
    ///
    /// @param channel see [BrokerClients#send]
    /// @param batch   not changed
    /// @return `NONE` when it is committed; `REQUEST_TIMED_OUT` if there is no response
    public static Promise<Errors> append(
            BrokerClients clients, Shard caller, PartitionId target, int channel, ByteBuffer batch) {
        return send(clients, caller, target, channel, request(target, batch));
    }

    /// The same, but a leader whose metadata is older than that of `caller` refuses the batch.
    public static Promise<Errors> appendWithSameMetadata(
            BrokerClients clients, Shard caller, PartitionId target, int channel, ByteBuffer batch) {
        var request = request(target, batch);
        MetadataIndexField.write(caller.image().index(), request);
        return send(clients, caller, target, channel, request);
    }

    private static Promise<Errors> send(
            BrokerClients clients, Shard caller, PartitionId target, int channel, ProduceRequestData request) {
        int leader =
                caller.image().partition(target).map(state -> state.leader()).orElse(-1);
        if (leader < 0) return Promise.completed(Errors.LEADER_NOT_AVAILABLE);
        return clients.send(leader, channel, ApiKeys.PRODUCE, PRODUCE_VERSION, request, TIMEOUT)
                .map(LeaderAppends::errorOf);
    }

    private static ProduceRequestData request(PartitionId target, ByteBuffer batch) {
        var data = new PartitionProduceData()
                .setIndex(target.index())
                .setRecords(MemoryRecords.readableRecords(batch.duplicate()));
        var topic = new TopicProduceData().setTopicId(target.topicId()).setPartitionData(List.of(data));
        return new ProduceRequestData()
                .setAcks((short) -1)
                .setTimeoutMs(PRODUCE_TIMEOUT_MS)
                .setTopicData(new TopicProduceDataCollection(List.of(topic).iterator()));
    }

    private static Errors errorOf(Outcome outcome) {
        if (!(outcome instanceof Outcome.Response(ProduceResponseData response))) return Errors.REQUEST_TIMED_OUT;
        for (var topic : response.responses())
            for (var partition : topic.partitionResponses()) return Errors.forCode(partition.errorCode());
        return Errors.UNKNOWN_SERVER_ERROR;
    }
}
