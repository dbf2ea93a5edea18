package io.millrace.replica;

import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.fetch.CatchUpThrottle;
import io.millrace.rpc.BrokerClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All shards of this node. Passes tasks from one event loop to another.
///
/// A task crosses threads at most twice: to the loop that owns the partition, and back with the result. When the
/// caller's loop owns the partition, it does not cross at all.
public final class Shards {

    private static final Logger LOG = LoggerFactory.getLogger(Shards.class);

    private final List<Shard> all;
    private final CatchUpThrottle catchUpThrottle = new CatchUpThrottle();

    private List<PartitionExtension.Factory> extensionFactories = List.of();
    private @Nullable PerShard<? extends RemoteReader> remoteReaders;
    private Function<Shard, BrokerClient> localClient = _ -> BrokerClient.NO_PEERS;

    /// Written by the thread that stops the node, and read by all event loops.
    private volatile boolean isStopping;

    /// @param all by the index of their loops
    public Shards(List<Shard> all) {
        this.all = List.copyOf(all);
    }

    public List<Shard> all() {
        return all;
    }

    /// The node is about to end the connections of its clients.
    public void markStopping() {
        isStopping = true;
    }

    /// Whether the end of a connection says nothing about its client.
    public boolean isStopping() {
        return isStopping;
    }

    /// Sets the extensions that every partition gets when it is opened. Called once, before the loops get the
    /// first image.
    public void setExtensions(List<PartitionExtension.Factory> factories) {
        this.extensionFactories = List.copyOf(factories);
    }

    List<PartitionExtension.Factory> extensionFactories() {
        return extensionFactories;
    }

    /// Sets the readers of the object store, if the node has one. Called before the loops get the first image.
    public void setRemoteReaders(PerShard<? extends RemoteReader> readers) {
        this.remoteReaders = readers;
    }

    @Nullable
    RemoteReader remoteReader(Loop loop) {
        return remoteReaders == null ? null : remoteReaders.of(ofLoop(loop));
    }

    /// Sets the in-process client of each loop, with which this node sends requests to itself. Called once, before
    /// the loops get the first image.
    public void setLocalClient(Function<Shard, BrokerClient> localClient) {
        this.localClient = localClient;
    }

    /// The client with which a loop sends requests to this node. It responds to nothing before the node has
    /// started.
    public BrokerClient localClient(Shard shard) {
        return localClient.apply(shard);
    }

    /// Shared, so that the limit holds for the node as a whole.
    CatchUpThrottle catchUpThrottle() {
        return catchUpThrottle;
    }

    /// Whether this node certainly still leads a partition in this epoch. One shard asks the controller for all of
    /// them. Runs on the loop of `caller`.
    Promise<Boolean> isStillLeader(Shard caller, PartitionId partition, int leaderEpoch) {
        if (caller.image().nodes().size() < 2) return Promise.completed(true);
        return call(
                all.getFirst(),
                caller,
                first -> first.leadershipCheck().isStillLeader(partition, leaderEpoch),
                () -> false);
    }

    /// The shard of `loop`.
    public Shard ofLoop(Loop loop) {
        return all.get(loop.index());
    }

    /// The shard that owns a partition: fixed while the process runs, and evenly distributed over the partitions
    /// of a topic.
    public Shard owner(Uuid topic, int partition) {
        return all.get(Math.floorMod(topic.hashCode() + partition, all.size()));
    }

    /// The partitions of a topic that `shard` owns; none if its image has no such topic.
    public List<PartitionId> partitionsOf(Shard shard, String topic) {
        var owned = new ArrayList<PartitionId>();
        var found = shard.image().topic(topic);
        if (found.isEmpty()) return owned;
        var id = found.get().id();
        for (int index = 0; index < found.get().partitions().size(); index++)
            if (owner(id, index) == shard) owned.add(new PartitionId(id, index));
        return owned;
    }

    /// Runs `work` on the loop of `target`; the promise completes on the loop of `caller`.
    ///
    /// @param ifStopped supplies the result if the loop of `target` has stopped because the node shuts down.
    ///                  If the loop of `caller` stops first, the promise never completes.
    public <T> Promise<T> call(Shard target, Shard caller, Function<Shard, Promise<T>> work, Supplier<T> ifStopped) {
        if (target == caller) return work.apply(caller);

        var result = new Promise<T>();
        boolean isQueued = execute(
                target, () -> work.apply(target).thenAccept(value -> execute(caller, () -> result.complete(value))));
        return isQueued ? result : Promise.completed(ifStopped.get());
    }

    /// Adds `work` to the task queue of a shard's loop. Thread-safe.
    ///
    /// @return false when that loop has stopped, so that the task will never run
    public static boolean execute(Shard target, Runnable work) {
        return execute(target.loop(), work);
    }

    public static boolean execute(Loop target, Runnable work) {
        try {
            target.execute(work);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("dropped a task for event loop {}, which has stopped", target.index(), e);
            return false;
        }
    }

    /// Asks every shard with [#call], and completes with their answers in the order of [#all].
    public <T> Promise<List<T>> collect(Shard caller, Function<Shard, T> query, Supplier<T> ifStopped) {
        return Promise.allOf(
                all(), shard -> call(shard, caller, owner -> Promise.completed(query.apply(owner)), ifStopped));
    }
}
