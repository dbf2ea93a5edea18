package io.millrace.queue.sharestate;

import io.millrace.coordinator.sharestate.ShareCommand;
import io.millrace.coordinator.sharestate.ShareCoordinatorConfig;
import io.millrace.coordinator.sharestate.SharePartition;
import io.millrace.coordinator.sharestate.ShareRecord;
import io.millrace.coordinator.sharestate.ShareResponse;
import io.millrace.coordinator.sharestate.ShareStateMachine;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.metadata.image.TopicView;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.LogRecord;
import io.millrace.queue.delay.DelayedQueries;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.host.TaskExecutor;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.CoordinatorKind;
import io.millrace.request.coordinator.CoordinatorRuntime;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Hosts the share coordinator of this node: one state machine for each partition of `__share_group_state` that
/// the node leads. Also holds the clients with which it reaches the share coordinators on other nodes.
public final class ShareCoordinator {

    private final CoordinatorRuntime<ShareStateMachine, ShareCommand, ShareRecord, ShareResponse> coordinators;

    private final PerShard<ShareStateClient> clients;

    /// Dead letters must not delay the requests about states.
    private final PerShard<BrokerClients> deadLetterClients;

    private final PerShard<BrokerClients> relayClients;
    private final ShardContext context;
    private final Shards shards;

    public ShareCoordinator(ShardContext context, Shards shards, ShareCoordinatorConfig config) {
        this.context = context;
        this.shards = shards;
        this.coordinators = new CoordinatorRuntime<>(new Kind(config), context, shards);
        var brokers = BrokerClients.perShard(context, shards, "share group state");
        this.clients = new PerShard<>(
                shards, shard -> new ShareStateClient(shard, context.nodeId(), context.clock(), brokers.of(shard)));
        this.deadLetterClients = BrokerClients.perShard(context, shards, "dead letters");
        this.relayClients = BrokerClients.perShard(context, shards, "acknowledgements");
    }

    /// Starts and stops coordinators according to the partitions that this node leads. Called on the shard's loop
    /// after the shard has applied a new metadata image.
    ///
    /// @param before the shard's previous image
    public void onMetadataUpdate(Shard shard, ClusterImage before) {
        coordinators.onMetadataUpdate(shard);
        var delta = shard.image().deltaSince(before);
        var deleted = Stream.concat(
                        delta.deleted().stream().map(Topic::id),
                        delta.deletedViews().stream().map(TopicView::id))
                .filter(id -> shard.image().readableTopic(id).isEmpty())
                .map(ShareCommand.TopicDeleted::new)
                .toList();
        for (var coordinator : coordinators.coordinatorsOn(shard))
            coordinator.executeConcerning(deleted, ShareStateMachine::concerningDeletions);
    }

    /// Closes the shard's coordinators and clients when the node shuts down. Called on the shard's loop.
    public void close(Shard shard) {
        coordinators.close(shard);
        clients.of(shard).close();
        deadLetterClients.of(shard).close();
        relayClients.of(shard).close();
    }

    /// The clients with which a shard passes acknowledgements on to the new leaders of partitions.
    public BrokerClients relayClients(Shard shard) {
        return relayClients.of(shard);
    }

    /// The state of all share groups, wherever it is.
    public ShareStateStore stateStore() {
        return new RemoteShareStateStore(clients::of);
    }

    /// Tells whether share groups can begin in further partitions.
    public ShareStateCapacity capacity() {
        return new ShareStateCapacity(clients::of);
    }

    /// Whether no coordinator on this node lacks the capacity for so many further states of a group.
    Promise<Boolean> hasCapacity(Shard caller, String group, int states) {
        return coordinators
                .submitToEach(caller, token -> new ShareCommand.CheckCapacity(token, group, states))
                .map(answers -> !answers.containsValue(new ShareResponse.Refused(Errors.POLICY_VIOLATION)));
    }

    /// Its requests are rare and may be slow, like those for dead letters.
    public KeyOrderCheck keyOrderCheck(DelayedQueries delayed) {
        return new KeyOrderCheck(stateStore(), delayed, deadLetterClients::of);
    }

    /// Writes records to the dead-letter topics of their groups.
    public DeadLetters deadLetters(DeadLetterTopics topics) {
        return new DeadLetterWriter(context, shards, topics, deadLetterClients::of);
    }

    /// Submits a command about a partition to its coordinator. The promise completes on the loop of `caller`: with
    /// the state machine's response, or with [ShareResponse.Refused] if this node is not the coordinator or is
    /// temporarily unable to respond.
    ///
    /// @param caller  the shard of the calling event loop
    /// @param command creates the command, given the token that links the response to it
    Promise<ShareResponse> submit(Shard caller, SharePartition partition, LongFunction<ShareCommand> command) {
        return coordinators.callCoordinator(
                caller,
                partition.coordinatorKey(),
                (owner, coordinator) -> exists(owner, partition)
                        ? coordinator.submit(command)
                        : Promise.completed(new ShareResponse.Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION)));
    }

    private static boolean exists(Shard shard, SharePartition partition) {
        return shard.image()
                .readableTopic(partition.topicId())
                .flatMap(topic -> topic.partition(partition.partition()))
                .isPresent();
    }

    private record Kind(ShareCoordinatorConfig config)
            implements CoordinatorKind<ShareStateMachine, ShareCommand, ShareRecord, ShareResponse> {

        @Override
        public String topic() {
            return TopicNameRules.SHARE_GROUP_STATE;
        }

        @Override
        public ShareStateMachine newStateMachine(long heapBytes, MemoryAccount shared) {
            return new ShareStateMachine(config, heapBytes, shared);
        }

        @Override
        public List<Budget<ShareStateMachine>> budgets() {
            return List.of(new Budget<>(
                    ClientState.SHARE_STATES, ShareStateMachine::usedPercent, ShareStateMachine::usedBytes));
        }

        @Override
        public LogRecord encode(ShareRecord record, long timestampMs) {
            return ShareRecordCodec.encode(record, timestampMs);
        }

        @Override
        public Optional<ShareRecord> decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
            return ShareRecordCodec.decode(key, value);
        }

        @Override
        public ShareRecord withTime(ShareRecord record, LongUnaryOperator convert) {
            return record instanceof ShareRecord.Snapshot snapshot
                    ? snapshot.withWriteTime(convert.applyAsLong(snapshot.writtenMs()))
                    : record;
        }

        @Override
        public ShareCommand loadedCommand(Shard shard) {
            return new ShareCommand.Loaded();
        }

        @Override
        public Duration commitTimeout() {
            return Duration.ofMillis(config.commitTimeoutMs());
        }

        @Override
        public ShareResponse errorResponse(Errors code) {
            return new ShareResponse.Refused(code);
        }

        @Override
        public TaskExecutor<ShareCommand> taskExecutor(
                Shard shard, PartitionId partition, int epoch, BooleanSupplier isClosed) {
            return new ShareLogPruner(shard, partition);
        }
    }
}
