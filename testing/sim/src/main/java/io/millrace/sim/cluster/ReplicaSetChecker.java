package io.millrace.sim.cluster;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MinInSyncReplicas;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import io.millrace.model.link.MirrorState;
import io.millrace.replica.DormantReplica;
import io.millrace.replica.Partition;
import io.millrace.sim.InvariantViolation;
import io.millrace.sim.host.HostProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Checks all replicas of one partition. Invariants:
///
/// - Committed records are on the disks of at least `min.insync.replicas` nodes (R2), and of every node that can
///   be elected leader (R9).
/// - Each leader epoch has only one leader (R8), and it has all records committed before (R7).
/// - No replica lacks records at the start of the log that no leader has deleted (R9).
/// - All replicas of a compacted partition give a reader the same table (R18).
final class ReplicaSetChecker {

    private final PartitionId id;
    private BatchLineage lineage;
    private final boolean isInPageCache;
    private final List<Integer> lostBefore;
    private final Map<Integer, ReplicaModel> replicas = new TreeMap<>();

    /// By node: its registered directory when its replica last had lost nothing.
    private final Map<Integer, Uuid> intactDirectories = new HashMap<>();

    private final Map<Integer, HostProcess> leaderByEpoch = new HashMap<>();
    private int latestEpoch = -1;
    private @Nullable HostProcess latestLeader;
    private long committedEnd;

    /// The leader epoch in which a link has last ordered a truncation. Replicas count again when they have obeyed.
    private int truncationEpoch = -1;

    private boolean isTruncating;

    /// Whether `min.insync.replicas` has ever been 1.
    private boolean couldCommitOnOneReplica;

    /// The parameters after the first do not change during a run.
    ///
    /// @param isCompacted   whether the topic is compacted
    /// @param isInPageCache whether its records count as durable before they are synced
    /// @param lostBefore    the nodes that have lost a disk before any replica of the partition was open
    ReplicaSetChecker(PartitionId id, boolean isCompacted, boolean isInPageCache, List<Integer> lostBefore) {
        this.lostBefore = lostBefore;
        this.id = id;
        this.lineage = new BatchLineage(id, isCompacted);
        this.isInPageCache = isInPageCache;
    }

    /// Checks the replica of a process after an iteration of its event loop.
    ///
    /// @param loopImage the cluster image of the event loop
    /// @param image     the latest cluster image of any node
    void onIteration(HostProcess process, Partition partition, ClusterImage loopImage, ClusterImage image) {

        if (loopImage.links().mirror(id.topicId()) != null) lineage.onMirrored();
        var replica = replicas.get(process.host().number());
        if (partition.isOffline()) {
            if (replica != null) replica.onOffline(partition);
            return;
        }
        if (replica == null) {
            replica = new ReplicaModel(process.host(), lineage, isInPageCache);
            replicas.put(process.host().number(), replica);
        }
        long previousDurableEnd = replica.durableEnd();
        replica.onIteration(partition);
        if (partition.isLeader()) checkLeader(process, partition.state().leaderEpoch(), replica);
        boolean hasNewCommits = partition.highWatermark() > committedEnd;
        int minInSync = replica.updateMinInSync(loopImage, partition);
        couldCommitOnOneReplica |= minInSync == 1;
        if (hasNewCommits) {
            committedEnd = partition.highWatermark();
            checkDurableReplicas(minInSync);
        }
        if (hasNewCommits || replica.durableEnd() < previousDurableEnd) checkElectableReplicas(image);
        if (lineage.isCompacted()) replica.checkTableIfDue(partition, committedEnd);
    }

    /// Checks a replica whose log is closed (R19). It answers clients and joins the ISR by its end offset alone.
    void onDormant(int node, DormantReplica replica, ClusterImage image) {
        var state = state(image);
        if (state == null || truncationEpoch >= 0) return;
        if (replica.isLeader()) checkLastCommit(node, image);
        long end = replica.logEndOffset();
        if (end > committedEnd || (end < committedEnd && state.inSync().contains(node)))
            throw new InvariantViolation(
                    "R19",
                    "node %d has %s dormant at %d, but %d is committed: %s"
                            .formatted(node, replica, end, committedEnd, state));
    }

    /// A leader may commit its last records and go dormant in one iteration, when a follower leaves the ISR.
    private void checkLastCommit(int node, ClusterImage image) {
        var replica = replicas.get(node);
        var closed = replica == null ? null : replica.lastOpen();
        if (replica == null || closed == null || closed.highWatermark() <= committedEnd) return;
        committedEnd = closed.highWatermark();
        checkDurableReplicas(replica.updateMinInSync(image, closed));
        checkElectableReplicas(image);
    }

    /// Whether the last checks need the log of a dormant replica, which the cluster has no reason to open.
    boolean needsLog(int node) {
        var replica = replicas.get(node);
        if (committedEnd == 0) return true;
        // a disk from a snapshot may have the whole log, which only its batches show
        return replica != null && (replica.isDiskLost() || (lineage.isCompacted() && replica.isTableCheckDue()));
    }

    boolean isInPageCache() {
        return isInPageCache;
    }

    BatchLineage lineage() {
        return lineage;
    }

    void requestTableChecks() {
        if (lineage.isCompacted()) replicas.values().forEach(ReplicaModel::requestTableCheck);
    }

    boolean areTablesChecked(ClusterImage image) {
        var state = state(image);
        if (state == null || !lineage.isCompacted()) return true;
        return replicas.values().stream()
                .noneMatch(replica -> state.replicas().contains(replica.node()) && replica.isTableCheckDue());
    }

    /// The process has crashed. It may have reported its durable offsets to others before.
    void onCrash(HostProcess process, Partition partition) {
        var replica = replicas.get(process.host().number());
        if (replica != null && !partition.isOffline()) replica.onCrash(partition);
    }

    private void checkLeader(HostProcess process, int epoch, ReplicaModel replica) {
        if (epoch == latestEpoch && process == latestLeader) return;
        var other = leaderByEpoch.putIfAbsent(epoch, process);
        if (other == process) return;
        if (other != null) {
            throw new InvariantViolation(
                    "R8", "%s and %s both lead %s in epoch %d".formatted(other, process, id, epoch));
        }
        // a node may learn late that it was elected in an earlier epoch, and lack records committed since
        if (epoch < latestEpoch) return;
        latestEpoch = epoch;
        latestLeader = process;
        var last = lineage.lastCommitted();
        if (last != null && !replica.hasBatch(last)) {
            throw new InvariantViolation(
                    "R7", "%s leads in epoch %d without the committed batch %s".formatted(replica, epoch, last));
        }
    }

    private void checkDurableReplicas(int minInSync) {
        long durableReplicas = replicas.values().stream()
                .filter(replica -> replica.wasDurable(committedEnd))
                .count();
        if (durableReplicas < minInSync) {
            throw new InvariantViolation(
                    "R2", "%d is committed, but not on enough disks: %s".formatted(committedEnd, replicas.values()));
        }
    }

    /// Handles a new cluster image. A partition directory may be deleted only if the topic was, or if the
    /// partition has moved to other nodes (M5).
    void onImage(ClusterImage image) {
        noteTruncation(image);
        checkElectableReplicas(image);
        if (image.wasDeleted(id.topicId())) return;
        var state = state(image);
        if (state != null)
            replicas.values().stream()
                    .filter(replica -> !state.replicas().contains(replica.node()))
                    .forEach(ReplicaModel::onMovedAway);
        for (var replica : replicas.values()) {
            if (!replica.existsOnDisk())
                throw new InvariantViolation("M5", "the partition directory was deleted: " + replica);
        }
    }

    private void noteTruncation(ClusterImage image) {
        var mirror = image.links().mirror(id.topicId());
        var fork = image.links().partition(id).fork();
        boolean wasTruncating = isTruncating;
        isTruncating = mirror != null && mirror.state() == MirrorState.TRUNCATING;
        if (!isTruncating || wasTruncating || fork == null) return;
        truncationEpoch = image.partition(id).orElseThrow().leaderEpoch();
        lineage = lineage.truncatedTo(fork.offset());
        committedEnd = Math.min(committedEnd, fork.offset());
        replicas.clear();
    }

    /// A follower that has truncated may get new records before its own image says that the truncation is over.
    boolean hasToTruncate(Partition replica) {
        return truncationEpoch >= 0
                && (replica.state().leaderEpoch() < truncationEpoch
                        || (isTruncating
                                && !replica.isOffline()
                                && replica.mirror().pendingTruncation() >= 0));
    }

    /// Checks that all replicas that can be elected leader have all committed records on their disks.
    private void checkElectableReplicas(ClusterImage image) {
        var state = state(image);
        // a replica that has just truncated may not know yet how much of its log is durable
        if (state == null || isTruncating) return;
        for (var replica : replicas.values()) {
            var directory =
                    image.node(replica.node()).map(node -> node.directoryId()).orElse(Uuid.ZERO_UUID);
            if (!replica.hasLostRecords(committedEnd) && !replica.isDiskLost())
                intactDirectories.put(replica.node(), directory);
            // only a comparison of the logs can show a loss in the same directory, and R7 checks its result
            else if (!state.isVerified(replica.node())
                    && directory.equals(intactDirectories.getOrDefault(replica.node(), directory))) continue;
            if (isElectable(replica, state) && replica.durableEnd() < committedEnd) {
                throw new InvariantViolation(
                        "R9", "%s lacks committed records before %d: %s".formatted(replica, committedEnd, state));
            }
        }
    }

    private @Nullable PartitionState state(ClusterImage image) {
        return image.partition(id).orElse(null);
    }

    /// Whether losing the disk of `node` would lose no committed records: `min.insync.replicas` is more than one,
    /// no other disk is lost, and another replica that can be elected has all committed records.
    ///
    /// @param replacedDisks the nodes that have ever lost a disk, maybe before they opened their replica
    boolean canLoseDisk(int node, ClusterImage image, List<Integer> replacedDisks) {
        var state = state(image);
        if (state == null || !state.replicas().contains(node)) return true;
        if (replacedDisks.stream()
                .anyMatch(other -> other != node && state.inSync().contains(other) && !replicas.containsKey(other)))
            return false;
        var topic = image.topic(id.topicId()).orElseThrow();
        return MinInSyncReplicas.of(image, topic.name(), state) > 1
                && hasNoLostDisk(state)
                && replicas.values().stream()
                        .noneMatch(replica -> isElectable(replica, state) && replica.hasLostRecords(committedEnd))
                && replicas.values().stream()
                        .anyMatch(replica -> replica.node() != node
                                && isElectable(replica, state)
                                && replica.durableEnd() >= committedEnd);
    }

    /// Whether a failed disk of `node` would leave a replica that can be elected. A replica in the page cache
    /// counts as lost then, unless it is the last one; the controller may not know that the others are lost.
    boolean canFailDisk(int node, ClusterImage image) {
        var state = state(image);
        return !isInPageCache
                || state == null
                || !state.replicas().contains(node)
                || replicas.values().stream().noneMatch(replica -> isElectable(replica, state) && replica.isDiskLost());
    }

    /// Whether the partition needs one of the [UncleanElections].
    boolean needsUncleanElection(ClusterImage image) {
        var state = state(image);
        return committedEnd == 0
                && state != null
                && UncleanElections.isNeeded(state, lostBefore, isInPageCache || couldCommitOnOneReplica);
    }

    private static boolean isElectable(ReplicaModel replica, PartitionState state) {
        return state.inSync().contains(replica.node())
                || state.eligibleLeaders().contains(replica.node());
    }

    boolean areInSync(ClusterImage image) {
        var state = state(image);
        return state == null || areInSync(state);
    }

    private boolean areInSync(PartitionState state) {
        return state.inSync().size() == state.replicas().size() && hasNoLostDisk(state);
    }

    private boolean hasNoLostDisk(PartitionState state) {
        return replicas.values().stream()
                .noneMatch(replica -> state.replicas().contains(replica.node()) && replica.isDiskLost());
    }

    /// Whether there is a leader, and all replicas are in sync and equal to it.
    boolean hasRecovered(ClusterImage image) {
        var state = state(image);
        if (state == null) return true;
        var leader = replicas.get(state.leader());
        return leader != null
                && areInSync(state)
                && state.replicas().stream()
                        .map(replicas::get)
                        .allMatch(replica -> replica != null && replica.isEqualTo(leader));
    }

    /// The partition state in the cluster image, and the replicas.
    String describe(ClusterImage image) {
        return "%s: %s, %s".formatted(id, state(image), replicas.values());
    }
}
