package io.millrace.queue.sharestate;

import static io.millrace.wire.operation.DeliveryCountsOperation.DELIVERY_COUNTS;

import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareState;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.rpc.BrokerClient;
import io.millrace.wire.operation.DeliveryCountsOperation;
import java.util.Collection;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/// Reads and writes the state of share groups with Kafka's requests to their share coordinators.
final class RemoteShareStateStore implements ShareStateStore {

    /// How often a reset is tried again because another request has reset the state at the same time.
    private static final int MAX_RESETS = 5;

    /// Leaders ask coordinators before they answer, so these requests need a channel of their own.
    private static final int LEADER_CHANNEL = 200_001;

    private final Function<Shard, ShareStateClient> clients;

    /// @param clients returns the client of a shard's event loop
    RemoteShareStateStore(Function<Shard, ShareStateClient> clients) {
        this.clients = clients;
    }

    @Override
    public Promise<ReadResult> read(Shard caller, SharePartition partition, int leaderEpoch) {
        var client = clients.apply(caller);
        return readExisting(client, partition, leaderEpoch).flatMap(result -> {
            boolean isMissing = result instanceof ReadResult.Refused(var code) && code == Errors.INVALID_REQUEST;
            return isMissing
                    ? create(caller, partition, ShareState.UNKNOWN_OFFSET)
                            .flatMap(code -> code == Errors.NONE
                                    ? readExisting(client, partition, leaderEpoch)
                                    : Promise.completed(new ReadResult.Refused(code)))
                    : Promise.completed(result);
        });
    }

    private static Promise<ReadResult> readExisting(
            ShareStateClient client, SharePartition partition, int leaderEpoch) {
        return client.send(
                PartitionRequest.read(partition, leaderEpoch),
                result -> new ReadResult.Found(ShareStateMessages.state(result, leaderEpoch)),
                ReadResult.Refused::new);
    }

    private static Promise<Errors> initialize(
            ShareStateClient client, SharePartition partition, int epoch, long startOffset) {
        return client.send(PartitionRequest.initialize(partition, epoch, startOffset), _ -> Errors.NONE, code -> code);
    }

    /// No state has an epoch below 0, so none is replaced.
    @Override
    public Promise<Errors> create(Shard caller, SharePartition partition, long startOffset) {
        return initialize(clients.apply(caller), partition, 0, startOffset)
                .map(code -> code == Errors.FENCED_STATE_EPOCH ? Errors.NONE : code);
    }

    @Override
    public Promise<Errors> write(Shard caller, SharePartition partition, Change change) {
        return clients.apply(caller).writes().write(partition, change);
    }

    @Override
    public Promise<Map<SharePartition, SummaryResult>> summaries(Shard caller, Collection<SharePartition> partitions) {
        return ShareStateSummaries.read(clients.apply(caller), partitions);
    }

    @Override
    public Promise<Boolean> hasFinished(Shard caller, SharePartition partition) {
        var topic = caller.image().readableTopic(partition.topicId());
        var led = topic.flatMap(found -> found.partition(partition.partition())).filter(PartitionState::hasLeader);
        if (led.isEmpty()) return Promise.completed(false);
        var request = DELIVERY_COUNTS.finishedRequest(
                partition.group(), topic.orElseThrow().name(), partition.partition());
        return clients.apply(caller)
                .send(led.get().leader(), LEADER_CHANNEL, ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS, 0, request)
                .map(outcome ->
                        outcome instanceof BrokerClient.Outcome.Response(DescribeShareGroupOffsetsResponseData response)
                                && DeliveryCountsOperation.isFinished(response, partition.topicId()));
    }

    @Override
    public Promise<Errors> reset(Shard caller, SharePartition partition, long startOffset) {
        return reset(clients.apply(caller), partition, startOffset, MAX_RESETS);
    }

    /// The next epoch fences the writers of the previous state. It is refused if it is not the next one any more.
    private static Promise<Errors> reset(
            ShareStateClient client, SharePartition partition, long startOffset, int attempts) {
        return client.<ReadShareGroupStateSummaryResponseData.PartitionResult, Promise<Errors>>send(
                        PartitionRequest.readSummary(partition),
                        result -> initialize(client, partition, result.stateEpoch() + 1, startOffset),
                        Promise::completed)
                .flatMap(initialized -> initialized)
                .flatMap(code -> code == Errors.FENCED_STATE_EPOCH && attempts > 1
                        ? reset(client, partition, startOffset, attempts - 1)
                        : Promise.completed(code));
    }

    /// The coordinator deletes the states of a deleted topic by itself.
    @Override
    public Promise<Errors> delete(Shard caller, SharePartition partition) {
        return clients.apply(caller)
                .send(
                        PartitionRequest.delete(partition),
                        _ -> Errors.NONE,
                        code -> code == Errors.UNKNOWN_TOPIC_OR_PARTITION ? Errors.NONE : code);
    }
}
