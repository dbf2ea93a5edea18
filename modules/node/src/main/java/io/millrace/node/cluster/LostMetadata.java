package io.millrace.node.cluster;

import io.millrace.log.directory.LogDirectories;
import io.millrace.metadata.controller.ReplicaCommand.DisputedEpoch;
import io.millrace.metadata.history.GuessedHistory;
import io.millrace.metadata.history.History;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.node.recovery.RecoveryFiles;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Protects the replicas of a starting node from metadata that it had, and that the quorum has lost, because the disk
/// of a voter has returned in an earlier state (docs/decisions/0066).
///
/// Invariant: no replica is deleted because the quorum has forgotten its assignment, and no log is compared with a
/// log that has other records in the same leader epoch.
public final class LostMetadata {

    private static final Logger LOG = LoggerFactory.getLogger(LostMetadata.class);

    private final RecoveryFiles files;
    private final Quorum quorum;
    private final int nodeId;

    public LostMetadata(RecoveryFiles files, Quorum quorum, int nodeId) {
        this.files = files;
        this.quorum = quorum;
        this.nodeId = nodeId;
    }

    /// Called before the quorum is closed, which sets a diverged Raft log aside.
    public void saveIfDiverged() throws IOException {
        if (!quorum.diverged().isDone()) return;
        files.saveLost(quorum.image());
        quorum.releaseDivergedLog();
    }

    /// Called when the node has registered, and before it opens a log. An interrupted check is repeated.
    public void checkReplicas(LogDirectories directories, NodeRegistration registration)
            throws StartupException, InterruptedException {
        try {
            var current = quorum.image();
            var saved = files.readLost();
            var own = saved.orElseGet(files::copiedImage);
            boolean lacksCopy =
                    own.clusterId().isEmpty() && !current.properties().voters().contains(nodeId);
            if (saved.isEmpty()) requireVoters(own, current);
            boolean isLost = saved.isPresent()
                    || History.of(current).descendsFrom(own) == History.Ancestry.NO
                    || partitions(own).entrySet().stream()
                            .anyMatch(e -> e.getValue().replicas().contains(nodeId)
                                    && current.partition(e.getKey())
                                            .filter(now -> !isReliedOn(now))
                                            .isPresent()
                                    && new GuessedHistory(current).mayHaveForgotten(e.getKey(), e.getValue()));
            if (isLost && isOnlyVoter(own)) {
                registration.reportLoss(unfinishedCopies(current));
                // its epochs are also those of other records
                setAside(directories, current, state -> !state.replicas().equals(List.of(nodeId)));
            } else if (isLost) {
                setAside(directories, current, state -> !isReliedOn(state));
                LostRetention.copyRecords(directories, own, current);
            } else if (lacksCopy || (current.properties().voters().size() == 1 && !isOnlyVoter(current))) {
                // nothing confirms that the partitions have moved
                setAside(directories, current, state -> !state.replicas().contains(nodeId));
            }
            if (!isLost) return;
            if (current.level().includes(ClusterLevel.VERIFIED_REPLICAS))
                registration.reportEpochs(laterEpochs(own, current));
            files.deleteLost();
        } catch (IOException e) {
            throw DataDirSetup.startupException(directories.main().dir(), e);
        }
    }

    /// Otherwise the replica of this node would be deleted, or truncated as the target of a move.
    private boolean isReliedOn(PartitionState state) {
        return state.original().contains(nodeId) || state.eligibleLeaders().contains(nodeId);
    }

    private boolean isOnlyVoter(ClusterImage image) {
        return image.properties().voters().equals(List.of(nodeId));
    }

    /// The partitions that are being copied from their only replica, on this node. They must not go on empty.
    private List<PartitionId> unfinishedCopies(ClusterImage image) {
        var partitions = partitions(image);
        partitions
                .values()
                .removeIf(state -> !state.isReassigning() || !state.original().equals(List.of(nodeId)));
        return List.copyOf(partitions.keySet());
    }

    private static void requireVoters(ClusterImage own, ClusterImage current) throws StartupException {
        var unknown = own.properties().voters().stream()
                .filter(voter -> !current.hasEverHadNode(voter))
                .toList();
        if (!unknown.isEmpty() && current.properties().voters().size() == 1)
            throw StartupException.of(
                    "the controller has a disk from before the voters %s joined: start them first".formatted(unknown));
    }

    private static void setAside(LogDirectories directories, ClusterImage image, Predicate<PartitionState> isInDoubt)
            throws IOException {
        for (var directory : directories.all()) {
            for (var stored : directory.storedPartitions()) {
                var topic = image.topic(stored.topicId());
                // a forgotten topic id is never used again, but the number of a forgotten partition is
                if (topic.isEmpty()
                        || topic.get()
                                .partition(stored.partition())
                                .filter(isInDoubt.negate())
                                .isPresent()) continue;
                var path = directory.setAside(stored);
                LOG.warn("""
                        partition {}-{} is set aside in {}. If a disk was restored from a snapshot, it may have records \
                        that the cluster lacks. Read them with `millrace log dump --records`, and delete the directory""", stored.topic(), stored.partition(), path);
            }
        }
    }

    private static List<DisputedEpoch> laterEpochs(ClusterImage lost, ClusterImage current) {
        var later = new ArrayList<DisputedEpoch>();
        partitions(lost).forEach((id, state) -> {
            int epoch = state.leaderEpoch();
            if (current.partition(id).filter(now -> now.leaderEpoch() < epoch).isPresent())
                later.add(new DisputedEpoch(id, epoch));
        });
        return later;
    }

    private static Map<PartitionId, PartitionState> partitions(ClusterImage image) {
        var states = new LinkedHashMap<PartitionId, PartitionState>();
        for (var topic : image.topics())
            for (int index = 0; index < topic.partitions().size(); index++)
                states.put(
                        new PartitionId(topic.id(), index), topic.partitions().get(index));
        return states;
    }
}
