package io.millrace.replica;

import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ReplicaCommand.AlterIsr;
import io.millrace.metadata.command.ReplicaCommand.IsrChange;
import io.millrace.metadata.command.ReplicaCommand.IsrMember;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import io.millrace.replica.leader.LeaderState;
import io.millrace.replica.leader.ReplicaLagLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests ISR changes from the controller for the partitions that a shard leads. Changes of one event loop
/// iteration go into one AlterIsr command; the next command is sent after the response to the last.
final class IsrUpdater {

    /// More changes of dormant partitions wait for the next command, so that the controller serves others in
    /// between.
    private static final int MAX_DORMANT_PER_COMMAND = 1_000;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Logger LOG = LoggerFactory.getLogger(IsrUpdater.class);

    private final ShardContext context;
    private final Loop loop;
    private final Supplier<ClusterImage> image;
    private final Set<Partition> due = new LinkedHashSet<>();

    /// The last requested change of each partition that may still be applied, or has been applied without
    /// this node knowing yet.
    private final Map<PartitionId, IsrChange> pendingChanges = new HashMap<>();

    /// The dormant partitions whose pending changes have yet to be sent.
    private final SequencedSet<PartitionId> dueDormant = new LinkedHashSet<>();

    /// Called some time after the change of a dormant partition, which may have failed.
    private final Consumer<PartitionId> retry;

    private boolean isRequestInFlight;
    private long lastReportNs;

    IsrUpdater(ShardContext context, Loop loop, Supplier<ClusterImage> image, Consumer<PartitionId> retry) {
        this.retry = retry;
        this.lastReportNs = context.clock().monotonicNs();
        this.context = context;
        this.loop = loop;
        this.image = image;
    }

    /// Checks at the end of this event loop iteration whether the ISR of `partition` has to change.
    void scheduleCheck(Partition partition) {
        if (due.isEmpty()) loop.atIterationEnd(this::sendChanges);
        due.add(partition);
    }

    /// A follower of any partition has reported its durable offset.
    void onFollowerReport() {
        lastReportNs = context.clock().monotonicNs();
    }

    /// A partition has started a leader epoch here. If its log was only reopened within the epoch, a change
    /// requested before that may still be applied.
    void onEpochStart(Partition partition) {
        dueDormant.remove(partition.id());
        var change = pendingChanges.get(partition.id());
        if (change != null && partition.role().mayStillApply(change))
            partition.role().restoreIsrChange(change);
    }

    /// Adds a follower that has the log of a dormant leader, if the controller would accept it.
    void addToIsr(DormantReplica replica, IsrMember follower) {
        boolean isAcceptable = replica.leadership().accepts(image.get(), follower.id(), follower.epoch());
        if (isAcceptable && !replica.state().inSync().contains(follower.id())) request(replica, List.of(follower));
    }

    /// Requests an ISR for a dormant leader. An earlier change that may still be applied is repeated instead: if
    /// the partition wakes, its commits have to wait for every replica that may be added.
    void request(DormantReplica replica, List<IsrMember> added) {
        var state = replica.state();
        var members = Stream.concat(
                state.inSync().stream().map(node -> LeaderState.member(image.get(), node)), added.stream());
        forgetOutdated(replica);
        pendingChanges.putIfAbsent(
                replica.id(),
                new IsrChange(replica.id(), state.leaderEpoch(), state.partitionEpoch(), members.toList()));
        if (dueDormant.isEmpty()) loop.atIterationEnd(this::sendChanges);
        dueDormant.add(replica.id());
    }

    /// Forgets a change that has been applied, or never can be.
    void forgetOutdated(DormantReplica replica) {
        pendingChanges.computeIfPresent(
                replica.id(),
                (_, last) -> last.partitionEpoch() == replica.state().partitionEpoch() ? last : null);
    }

    private List<IsrChange> takeDormantChanges() {
        var changes = new ArrayList<IsrChange>();
        while (!dueDormant.isEmpty() && changes.size() < MAX_DORMANT_PER_COMMAND) {
            var change = pendingChanges.get(dueDormant.removeFirst());
            if (change != null) changes.add(change);
        }
        return changes;
    }

    private void sendChanges() {
        if (isRequestInFlight || (due.isEmpty() && dueDormant.isEmpty())) return;
        var limits = ReplicaLagLimits.from(
                context.serverValues().apply(image.get()), context.clock().monotonicNs() - lastReportNs);
        var changes = new ArrayList<IsrChange>();
        var requested = new HashMap<PartitionId, Partition>();
        for (var partition : due) {
            var change = partition.role().proposeIsrChange(image.get(), limits);
            if (change == null) {
                pendingChanges.computeIfPresent(
                        partition.id(), (_, last) -> partition.role().mayStillApply(last) ? last : null);
                continue;
            }
            changes.add(change);
            requested.put(partition.id(), partition);
            pendingChanges.put(partition.id(), change);
        }
        due.clear();
        var dormant = takeDormantChanges();
        changes.addAll(dormant);
        if (changes.isEmpty()) return;
        isRequestInFlight = true;
        context.peers()
                .sendCommand(new AlterIsr(context.nodeId(), List.copyOf(changes)), loop)
                .thenAccept(response -> {
                    isRequestInFlight = false;
                    if (!dormant.isEmpty())
                        loop.schedule(RETRY_NS, () -> dormant.forEach(change -> retry.accept(change.partition())));
                    onResponse(response, requested);
                    sendChanges();
                });
    }

    private void onResponse(ControllerResponse response, Map<PartitionId, Partition> requested) {
        if (response instanceof ControllerResponse.IsrAltered(var partitions)) {
            for (var result : partitions) {
                var change = pendingChanges.get(result.partition());
                boolean isRefused = result.state() == null
                        || (change != null && result.state().partitionEpoch() == change.partitionEpoch());
                if (isRefused) pendingChanges.remove(result.partition());
                var partition = requested.remove(result.partition());
                if (partition != null) partition.role().onIsrResponse(result.state());
            }
        } else {
            LOG.info("the ISR of {} partitions could not be changed: {}", requested.size(), response);
        }
        requested.values().forEach(partition -> partition.role().onIsrOutcomeUnknown());
    }
}
