package io.millrace.node.cluster;

import io.millrace.log.directory.LogDirectories;
import io.millrace.logdir.PartitionName;
import io.millrace.metadata.command.ControllerCommand;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ControllerResponse.IsrAltered;
import io.millrace.metadata.command.ReplicaCommand.ReportReturnedReplicas;
import io.millrace.metadata.command.ReplicaCommand.ReturnedReplica;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.startup.StartupException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the [StartPlan] of a registered node. The methods block on its disks. The caller sends the reports:
/// a node on its main thread, the simulator with callbacks.
public final class StartSteps {

    private static final Logger LOG = LoggerFactory.getLogger(StartSteps.class);

    private final RecoveryFiles files;
    private final LogDirectories directories;
    private final StartPlan plan;
    private final Queue<StartPlan.Step> steps;

    /// @param current the metadata of the quorum, with the registration
    /// @param logged  reads the metadata in the Raft log of this node; the empty image if there is none
    public StartSteps(
            int node,
            Uuid incarnation,
            RecoveryFiles files,
            LogDirectories directories,
            ClusterImage current,
            Supplier<ClusterImage> logged)
            throws IOException {
        this.files = files;
        this.directories = directories;
        var lost = files.readLost();
        var stored = lost.orElseGet(files::copiedImage);
        // A node that has lost its vote while it was down has no copy, and Raft does not compare its log any more.
        var voters = current.properties().voters();
        if (stored.clusterId().isEmpty() && !voters.isEmpty() && !voters.contains(node)) stored = logged.get();
        this.plan = new StartPlan(node, incarnation, stored, lost.isPresent(), current);
        var returned = new ArrayList<ReturnedReplica>();
        directories.returnedPartitions().forEach((id, epoch) -> returned.add(new ReturnedReplica(id, epoch)));
        this.steps = new ArrayDeque<>(plan.steps(returned, directories.lostPartitions()));
    }

    /// Works up to the next report, and returns that until [#onReported]. Empty when the logs may be opened.
    public Optional<ControllerCommand> advance() throws IOException, StartupException {
        for (; !steps.isEmpty(); steps.remove()) {
            switch (steps.element()) {
                case StartPlan.Refuse(var reason) -> throw StartupException.of(reason);
                case StartPlan.SetAsideAllBut(var kept) -> setAsideAllBut(kept);
                case StartPlan.CopyRecords(var topics) -> copyRecords(topics);
                case StartPlan.DeleteLostMetadata() -> files.deleteLost();
                case StartPlan.Report(var command) -> {
                    return Optional.of(command);
                }
                case StartPlan.ReportLostDirectory(var command) -> {
                    return Optional.of(command);
                }
            }
        }
        return Optional.empty();
    }

    /// The controller has accepted the last report.
    ///
    /// @param before the metadata when it was sent
    public void onReported(ClusterImage before, ControllerResponse response) throws IOException {
        var step = steps.remove();
        if (step instanceof StartPlan.Report(ReportReturnedReplicas(int _, var _, var returned)))
            directories.onReturnReported(
                    returned.stream().map(ReturnedReplica::partition).toList());
        if (step instanceof StartPlan.ReportLostDirectory(var report) && response instanceof IsrAltered altered) {
            LOG.warn(
                    "a log directory with {} partitions is gone: they are restored from other nodes, or offline if there is"
                            + " no other copy",
                    report.partitions().size());
            directories.onLossReported(report.partitions(), lastComplete(before, altered));
        }
    }

    /// The partition epochs in which partitions have lost their last complete replica by a report, and by nothing
    /// else.
    private Map<PartitionId, Integer> lastComplete(ClusterImage before, IsrAltered altered) {
        var epochs = new HashMap<PartitionId, Integer>();
        for (var result : altered.partitions()) {
            var after = result.state();
            if (after == null || after.hasLeader()) continue;
            before.partition(result.partition())
                    .filter(state -> state.partitionEpoch() + 1 == after.partitionEpoch())
                    .filter(state -> state.inSync().contains(plan.node())
                            || state.eligibleLeaders().contains(plan.node()))
                    .ifPresent(_ -> epochs.put(result.partition(), after.partitionEpoch()));
        }
        return epochs;
    }

    private void setAsideAllBut(Set<PartitionId> kept) throws IOException {
        for (var directory : directories.all()) {
            for (var stored : directory.storedPartitions()) {
                if (plan.current().topic(stored.topicId()).isEmpty()
                        || kept.contains(new PartitionId(stored.topicId(), stored.partition()))) continue;
                var path = directory.setAside(stored);
                LOG.warn("""
                        partition {}-{} is set aside in {}. If a disk was restored from a snapshot, it may have records \
                        that the cluster lacks. Read them with `millrace log dump --records`, and delete the directory""", stored.topic(), stored.partition(), path);
            }
        }
    }

    private void copyRecords(Set<Uuid> topics) throws IOException {
        for (var directory : directories.all()) {
            for (var stored : directory.storedPartitions()) {
                if (!topics.contains(stored.topicId())) continue;
                var name = new PartitionName(stored.topic(), stored.partition());
                var copy = directory
                        .strays()
                        .copy(name, Long.toString(plan.stored().index()))
                        .orElseThrow(() -> new IOException("""
                        the cluster has lost settings of topic %s, and there is no space to save its records. \
                        Set its retention and cleanup policy again, or free space""".formatted(stored.topic())));
                LOG.warn(
                        "a copy of partition {} is set aside in {}: it may have records that the cluster deletes or lacks."
                                + " Check the retention, cleanup policy and unclean elections of its topic",
                        name,
                        copy);
            }
        }
    }
}
