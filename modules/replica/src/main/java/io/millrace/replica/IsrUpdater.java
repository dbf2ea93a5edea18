package io.millrace.replica;

import io.millrace.metadata.controller.ControllerResponse;
import io.millrace.metadata.controller.ReplicaCommand.AlterIsr;
import io.millrace.metadata.controller.ReplicaCommand.IsrChange;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.net.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests ISR changes from the controller for the partitions that a shard leads. Changes of one event loop
/// iteration go into one AlterIsr command; the next command is sent after the response to the last.
final class IsrUpdater {

    private static final Logger LOG = LoggerFactory.getLogger(IsrUpdater.class);

    private final ShardContext context;
    private final Loop loop;
    private final Supplier<ClusterImage> image;
    private final Set<Partition> due = new LinkedHashSet<>();

    /// The last requested change of each partition that may still be applied, or has been applied without
    /// this node knowing yet.
    private final Map<PartitionId, IsrChange> pendingChanges = new HashMap<>();

    private boolean isRequestInFlight;

    IsrUpdater(ShardContext context, Loop loop, Supplier<ClusterImage> image) {
        this.context = context;
        this.loop = loop;
        this.image = image;
    }

    /// Checks at the end of this event loop iteration whether the ISR of `partition` has to change.
    void scheduleCheck(Partition partition) {
        if (due.isEmpty()) loop.atIterationEnd(this::sendChanges);
        due.add(partition);
    }

    /// A partition has started a leader epoch here. If its log was only reopened within the epoch, a change
    /// requested before that may still be applied.
    void onEpochStart(Partition partition) {
        var change = pendingChanges.get(partition.id());
        if (change != null && partition.role().mayStillApply(change))
            partition.role().restoreIsrChange(change);
    }

    private void sendChanges() {
        if (isRequestInFlight || due.isEmpty()) return;
        var limits = ReplicaLagLimits.from(context.serverValues().apply(image.get()));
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
        if (changes.isEmpty()) return;
        isRequestInFlight = true;
        context.peers()
                .sendCommand(new AlterIsr(context.nodeId(), List.copyOf(changes)), loop)
                .thenAccept(response -> {
                    isRequestInFlight = false;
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
