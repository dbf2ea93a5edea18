package io.millrace.broker.txn;

import io.millrace.coordinator.txn.TxnCommand;
import io.millrace.coordinator.txn.TxnCoordinatorConfig;
import io.millrace.coordinator.txn.TxnPartition;
import io.millrace.coordinator.txn.TxnRecord;
import io.millrace.coordinator.txn.TxnResponse;
import io.millrace.coordinator.txn.TxnState;
import io.millrace.coordinator.txn.TxnStateMachine;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.metrics.ClientState;
import io.millrace.model.metrics.MemoryAccount;
import io.millrace.model.record.LogRecord;
import io.millrace.replica.PerShard;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.host.TaskExecutor;
import io.millrace.request.coordinator.BrokerClients;
import io.millrace.request.coordinator.CoordinatorKind;
import io.millrace.request.coordinator.CoordinatorRuntime;
import io.millrace.request.coordinator.TxnCoordinatorClient;
import io.millrace.tiering.cut.HeldCommits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Hosts the transaction coordinator of this node: one state machine for each partition of `__transaction_state`
/// that the node leads. Also holds the clients with which it reaches the coordinators and partition leaders on
/// other nodes.
public final class TransactionCoordinator implements TxnCommandRouter {

    private final CoordinatorRuntime<TxnStateMachine, TxnCommand, TxnRecord, TxnResponse> coordinators;

    /// The response to a marker waits until the marker is committed, so markers have clients of their own.
    private final PerShard<BrokerClients> markerClients;

    private final PerShard<BrokerClients> markerRetryClients;

    private final PerShard<BrokerClients> verificationClients;
    private final Shards shards;
    private final PerShard<CommitGate> gates;
    private final PerShard<CommitDrain> drains;

    /// See [History#firstProducerId]. Written and read by all event loops.
    private volatile long firstProducerId;

    public TransactionCoordinator(ShardContext context, Shards shards, TxnCoordinatorConfig config) {
        this.coordinators = new CoordinatorRuntime<>(new Kind(config), context, shards);
        this.markerClients = BrokerClients.perShard(context, shards, "markers");
        this.markerRetryClients = BrokerClients.perShard(context, shards, "late markers");
        this.verificationClients = BrokerClients.perShard(context, shards, "transactions");
        this.shards = shards;
        this.gates = new PerShard<>(shards, shard -> new CommitGate(shard.loop()));
        this.drains = new PerShard<>(shards, shard -> new CommitDrain(shard.loop(), () -> listPreparedCommits(shard)));
    }

    private Promise<Map<Integer, TxnResponse>> listPreparedCommits(Shard caller) {
        return coordinators.submitToEach(
                caller,
                token -> new TxnCommand.ListAll(token, Set.of(TxnState.PREPARE_COMMIT.kafkaName()), Set.of(), -1));
    }

    /// Holds new commits back, and waits for the markers of earlier commits. Tasks between loops keep their order,
    /// so a commit that has passed its gate reaches its coordinator before the wait begins.
    Promise<HeldCommits> holdCommits(Shard caller, long holdId) {
        return onAllGates(caller, gate -> gate.hold(holdId))
                .flatMap(isHeld -> isHeld ? drains.of(caller).await() : Promise.completed(HeldCommits.NONE));
    }

    /// Whether the hold has lasted until now.
    Promise<Boolean> releaseCommits(Shard caller, long holdId) {
        return onAllGates(caller, gate -> gate.release(holdId));
    }

    private Promise<Boolean> onAllGates(Shard caller, Predicate<CommitGate> action) {
        return Promise.allOf(
                        shards.all(),
                        shard -> shards.call(
                                shard, caller, _ -> Promise.completed(action.test(gates.of(shard))), () -> false))
                .map(results -> !results.contains(false));
    }

    /// Starts and stops coordinators according to the partitions that this node leads. Called on the shard's loop
    /// after the shard has applied a new metadata image.
    public void onMetadataUpdate(Shard shard) {
        firstProducerId = History.of(shard.image()).firstProducerId();
        coordinators.onMetadataUpdate(shard);
    }

    /// Closes the shard's coordinators and clients when the node shuts down. Called on the shard's loop.
    public void close(Shard shard) {
        coordinators.close(shard);
        markerClients.of(shard).close();
        markerRetryClients.of(shard).close();
        verificationClients.of(shard).close();
    }

    /// The client with which partition leaders verify transactions.
    public TxnCoordinatorClient coordinatorClient() {
        return new RemoteTxnCoordinatorClient(verificationClients::of);
    }

    @Override
    public Promise<TxnResponse> submit(Shard caller, String id, LongFunction<TxnCommand> command) {
        var gate = gates.of(caller);
        if (gate.isHeld() && command.apply(0) instanceof TxnCommand.EndTxn end && end.commit())
            return gate.whenOpen().flatMap(_ -> coordinators.submit(caller, id, command));
        return coordinators.submit(caller, id, command);
    }

    @Override
    public Promise<TxnResponse> addPartitions(
            Shard caller, String id, SortedSet<TxnPartition> partitions, LongFunction<TxnCommand> command) {
        return coordinators.callCoordinator(
                caller,
                id,
                (owner, coordinator) -> partitions.stream().allMatch(partition -> exists(owner.image(), partition))
                        ? coordinator.submit(command)
                        : Promise.completed(new TxnResponse.Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION)));
    }

    static boolean exists(ClusterImage image, TxnPartition partition) {
        return image.topic(partition.topic())
                .flatMap(topic -> topic.partition(partition.partition()))
                .isPresent();
    }

    @Override
    public Promise<List<TxnResponse>> submitToAll(Shard caller, LongFunction<TxnCommand> command) {
        return coordinators.submitToAll(caller, command);
    }

    private final class Kind implements CoordinatorKind<TxnStateMachine, TxnCommand, TxnRecord, TxnResponse> {

        private final TxnCoordinatorConfig config;

        Kind(TxnCoordinatorConfig config) {
            this.config = config;
        }

        @Override
        public String topic() {
            return TopicNameRules.TRANSACTION_STATE;
        }

        @Override
        public TxnStateMachine newStateMachine(long heapBytes, MemoryAccount shared) {
            return new TxnStateMachine(config, heapBytes, shared, () -> firstProducerId);
        }

        @Override
        public List<Budget<TxnStateMachine>> budgets() {
            return List.of(new Budget<>(
                    ClientState.TRANSACTIONAL_IDS, TxnStateMachine::usedPercent, TxnStateMachine::usedBytes));
        }

        @Override
        public LogRecord encode(TxnRecord record, long timestampMs) {
            return TxnRecordCodec.encode(record, timestampMs);
        }

        @Override
        public Optional<TxnRecord> decode(@Nullable ByteBuffer key, @Nullable ByteBuffer value) {
            return TxnRecordCodec.decode(key, value);
        }

        @Override
        public TxnRecord withTime(TxnRecord record, LongUnaryOperator convert) {
            if (!(record instanceof TxnRecord.TransactionChanged(var transaction))) return record;
            long updatedMs = convert.applyAsLong(transaction.times().updatedMs());
            return new TxnRecord.TransactionChanged(transaction.withUpdateTime(updatedMs));
        }

        @Override
        public TxnCommand loadedCommand(Shard shard) {
            return new TxnCommand.Loaded();
        }

        @Override
        public TxnResponse errorResponse(Errors code) {
            return new TxnResponse.Refused(code);
        }

        @Override
        public TaskExecutor<TxnCommand> taskExecutor(
                Shard shard, PartitionId partition, int epoch, BooleanSupplier isClosed) {
            return new TxnMarkerSender(shard, epoch, markerClients.of(shard), markerRetryClients.of(shard), isClosed);
        }
    }
}
