package io.millrace.request.coordinator;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.model.statemachine.StateMachine;
import io.millrace.replica.Partition;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import io.millrace.replica.append.TransactionEnd;
import io.millrace.replica.context.ShardContext;
import io.millrace.request.ColdReads;
import io.millrace.request.FileTaskRunner;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Runs all coordinators of one kind on this node: one [CoordinatorShard] for each partition of their topic that
/// this node leads, on the loop of that partition.
///
/// As in Kafka, the hash of a group or transactional id determines its partition. The number of partitions never
/// changes.
///
/// @param <M> state machine
/// @param <C> command
/// @param <R> record
/// @param <A> response
public final class CoordinatorRuntime<M extends StateMachine<C, R, A>, C, R, A> {

    /// How long after a failure a coordinator is reloaded from its log. The cause may be gone by then.
    private static final long RELOAD_DELAY_NS = 10_000_000_000L;

    private final CoordinatorKind<M, C, R, A> kind;
    private final Shards shards;
    private final int nodeId;
    private final CoordinatorShard.Setup<M, C, R, A> setup;

    /// The coordinators by loop index and partition. Each map is only accessed on its loop.
    private final List<Map<PartitionId, CoordinatorShard<M, C, R, A>>> coordinatorsByLoop = new ArrayList<>();

    /// By loop index, and only accessed on that loop. Images still arrive while the node shuts down, and they
    /// name it as the leader of the partitions that no other node could take.
    private final boolean[] isClosed;

    public CoordinatorRuntime(CoordinatorKind<M, C, R, A> kind, ShardContext context, Shards shards) {
        this.kind = kind;
        this.shards = shards;
        this.isClosed = new boolean[shards.all().size()];
        this.nodeId = context.nodeId();
        var coldReads = new ColdReads(FileTaskRunner.of(context));
        var memory = new CoordinatorMemory<>(kind.budgets(), context.metrics());
        this.setup = new CoordinatorShard.Setup<>(
                kind, context.codecs().reader(), coldReads, context.clock(), context.peers(), memory);
        for (var _ : shards.all()) coordinatorsByLoop.add(new HashMap<>());
    }

    /// Loads the coordinators of partitions that this node has become leader of, and closes those of partitions
    /// that it does not lead any more. Must be called on the shard's loop, after the shard has applied a new
    /// cluster image.
    public void onMetadataUpdate(Shard shard) {
        if (isClosed[shard.loop().index()]) return;
        var coordinators = coordinatorsById(shard);
        for (var id : List.copyOf(coordinators.keySet())) {
            var coordinator = coordinators.get(id);
            if (coordinator != null && !isLeader(shard.image(), id, coordinator.epoch())) {
                coordinators.remove(id);
                coordinator.close(Errors.NOT_COORDINATOR);
            }
        }
        for (var id : shards.partitionsOf(shard, kind.topic())) {
            var state = shard.image().partition(id).orElseThrow();
            if (state.leader() != nodeId || coordinators.containsKey(id)) continue;
            register(shard, id, CoordinatorShard.load(shard, id.topicId(), id.index(), state.leaderEpoch(), setup));
        }
    }

    private boolean isLeader(ClusterImage image, PartitionId id, int epoch) {
        return image.partition(id)
                .filter(state -> state.leader() == nodeId && state.leaderEpoch() == epoch)
                .isPresent();
    }

    /// Closes all coordinators of this shard, because the node shuts down. Must be called on the shard's loop.
    public void close(Shard shard) {
        isClosed[shard.loop().index()] = true;
        var coordinators = coordinatorsById(shard);
        coordinators.values().forEach(coordinator -> coordinator.close(Errors.NOT_COORDINATOR));
        coordinators.clear();
    }

    /// The coordinators of this shard.
    public Collection<CoordinatorShard<M, C, R, A>> coordinatorsOn(Shard shard) {
        return coordinatorsById(shard).values();
    }

    /// The state machines of this shard that have replayed their logs, by partition of the internal topic.
    public Map<Integer, M> loadedOn(Shard shard) {
        var loaded = new TreeMap<Integer, M>();
        coordinatorsById(shard).forEach((id, coordinator) -> {
            var stateMachine = coordinator.stateMachine();
            if (stateMachine != null && coordinator.isLoaded()) loaded.put(id.index(), stateMachine);
        });
        return loaded;
    }

    private Map<PartitionId, CoordinatorShard<M, C, R, A>> coordinatorsById(Shard shard) {
        return coordinatorsByLoop.get(shard.loop().index());
    }

    /// Submits a command to the coordinator of `name`. The promise completes on the caller's loop, with the
    /// response of the state machine, or with an error if this node is not the coordinator of that name or is not
    /// available as such.
    ///
    /// @param caller  the shard of the calling loop
    /// @param name    a group id or transactional id
    /// @param command creates the command, given the token that links the response to it
    public Promise<A> submit(Shard caller, String name, LongFunction<C> command) {
        return callCoordinator(caller, name, (_, coordinator) -> coordinator.submit(command));
    }

    /// Runs `work` with the coordinator of `name`, on the coordinator's loop. Otherwise like [#submit].
    public Promise<A> callCoordinator(
            Shard caller, String name, BiFunction<Shard, CoordinatorShard<M, C, R, A>, Promise<A>> work) {
        var topic = caller.image().topic(kind.topic());
        if (topic.isEmpty()) return Promise.completed(kind.errorResponse(Errors.NOT_COORDINATOR));
        var id = new PartitionId(
                topic.get().id(), partitionOf(name, topic.get().partitions().size()));
        Supplier<A> notCoordinator = () -> kind.errorResponse(Errors.NOT_COORDINATOR);
        return shards.call(
                shards.owner(id.topicId(), id.index()),
                caller,
                owner -> {
                    var coordinator = activeCoordinator(owner, id);
                    return coordinator == null
                            ? Promise.completed(notCoordinator.get())
                            : work.apply(owner, coordinator);
                },
                notCoordinator);
    }

    /// The coordinator of a partition; null if there is none on this node. If it failed and its partition has been
    /// reopened, it is reloaded.
    private @Nullable CoordinatorShard<M, C, R, A> activeCoordinator(Shard owner, PartitionId id) {
        var coordinator = coordinatorsById(owner).get(id);
        return coordinator == null || !coordinator.mustReload()
                ? coordinator
                : register(owner, id, coordinator.reload());
    }

    /// Registers a coordinator. If it fails it is reloaded, even without a request: it has to end transactions
    /// that time out, because consumers wait for that.
    private CoordinatorShard<M, C, R, A> register(
            Shard owner, PartitionId id, CoordinatorShard<M, C, R, A> coordinator) {
        coordinatorsById(owner).put(id, coordinator);
        coordinator.failure().thenAccept(_ -> reloadLater(owner, id, coordinator));
        return coordinator;
    }

    /// Retries until the coordinator could be reloaded, or this node does not lead the partition any more.
    private void reloadLater(Shard owner, PartitionId id, CoordinatorShard<M, C, R, A> failed) {
        owner.loop().schedule(RELOAD_DELAY_NS, () -> {
            if (coordinatorsById(owner).get(id) != failed) return;
            if (failed.canReload()) register(owner, id, failed.reload());
            else reloadLater(owner, id, failed);
        });
    }

    /// Ends a transaction in a partition of this loop: through its coordinator, if there is one.
    public Promise<Errors> endTransaction(Shard owner, Partition partition, TransactionEnd end, long timeoutMs) {
        var coordinator = coordinatorsById(owner).get(partition.id());
        return coordinator == null
                ? partition.endTransaction(end, timeoutMs)
                : coordinator.endTransaction(partition, end, timeoutMs);
    }

    /// Submits a command to every coordinator on this node.
    public Promise<List<A>> submitToAll(Shard caller, LongFunction<C> command) {
        return submitToEach(caller, command).map(responses -> List.copyOf(responses.values()));
    }

    /// The same, with the responses by partition of the internal topic.
    public Promise<Map<Integer, A>> submitToEach(Shard caller, LongFunction<C> command) {
        var responses = shards.all().stream()
                .map(shard -> shards.call(shard, caller, owner -> submitToOwn(owner, command), Map::<Integer, A>of))
                .toList();
        return Promise.allOf(responses).map(maps -> {
            var all = new TreeMap<Integer, A>();
            maps.forEach(all::putAll);
            return all;
        });
    }

    private Promise<Map<Integer, A>> submitToOwn(Shard owner, LongFunction<C> command) {
        var responses = new ArrayList<Promise<Map.Entry<Integer, A>>>();
        for (var id : List.copyOf(coordinatorsById(owner).keySet())) {
            var coordinator = activeCoordinator(owner, id);
            if (coordinator != null)
                responses.add(coordinator.submit(command).map(response -> Map.entry(id.index(), response)));
        }
        return Promise.allOf(responses).map(all -> {
            var byPartition = new TreeMap<Integer, A>();
            for (var response : all) byPartition.put(response.getKey(), response.getValue());
            return byPartition;
        });
    }

    /// The partition of a group id or transactional id. Same rule as in Kafka.
    public static int partitionOf(String name, int partitions) {
        return Utils.abs(name.hashCode()) % partitions;
    }
}
