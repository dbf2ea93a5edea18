package io.millrace.replica;

import io.millrace.log.Log;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.ReplicaCommand.DisputedEpoch;
import io.millrace.metadata.command.ReplicaCommand.RequestComparison;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.TopicNameRules;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides whether the followers of a shard may truncate what their leaders lack. Belongs to the shard's loop.
///
/// Invariant: a replica truncates below its high watermark only if the metadata says that records were given up.
/// Otherwise the leader has lost records. If it has committed nothing in their place, the controller compares the
/// logs, and elects this replica. If it has, the logs are in conflict: this replica keeps its records, and stays
/// out of sync. Records that were given up are saved in a file before they are truncated.
final class TruncationGuard {

    private static final Logger LOG = LoggerFactory.getLogger(TruncationGuard.class);

    private static final String CONFLICT_METRIC = "millrace_replica_conflict";

    private final ShardContext context;
    private final Loop loop;
    private final Supplier<ClusterImage> image;

    /// The leader epochs to dispute in the next request to the controller.
    private final Map<Partition, Integer> unsent = new LinkedHashMap<>();

    /// The leader epochs that the controller has ended for a comparison. A second comparison would end alike.
    private final Map<Partition, Integer> disputed = new HashMap<>();

    private final Set<Partition> conflicts = new HashSet<>();

    /// The offsets from which on the next truncation of a partition removes records that were given up.
    private final Map<Partition, Long> givenUp = new HashMap<>();

    private boolean isRequestInFlight;

    /// @param image supplies the current metadata image
    TruncationGuard(ShardContext context, Loop loop, Supplier<ClusterImage> image) {
        this.context = context;
        this.loop = loop;
        this.image = image;
    }

    /// Whether a follower may remove its records from `end` on. If not, it has to ask again later.
    boolean allows(Partition partition, long end, long leaderHighWatermark) {
        boolean isAllowed = decide(partition, end, leaderHighWatermark);
        // after a crash, records above the stored high watermark may have been acknowledged too
        boolean mayBeCommitted = canCompareLogs() || end < committedEnd(partition);
        if (isAllowed && mayBeCommitted && isGivenUp(partition) && !isMirror(image.get(), partition))
            givenUp.put(partition, Math.max(end, partition.log().startOffset()));
        return isAllowed;
    }

    /// The offset from which on the truncation that was last allowed removes records that were given up.
    OptionalLong givenUpFrom(Partition partition) {
        var first = givenUp.get(partition);
        return first == null || first >= partition.logEndOffset() ? OptionalLong.empty() : OptionalLong.of(first);
    }

    /// The records of a mirror are at its source. Those that its rewind gives up are saved in another topic.
    static boolean isMirror(ClusterImage image, Replica replica) {
        return image.links().mirror(replica.id().topicId()) != null;
    }

    private boolean decide(Partition partition, long end, long leaderHighWatermark) {
        // These acknowledgements may be of offsets that other records have now. Without them, records only come again.
        if (hasMissedComparison(partition) && partition.topic().equals(TopicNameRules.SHARE_GROUP_STATE)) return true;
        boolean isCommitted = end < committedEnd(partition);
        if (isCommitted && isGivenUp(partition)) {
            LOG.error(
                    "partition {}: offsets {} to {} were committed, and are lost because of an unclean leader election",
                    partition,
                    end,
                    committedEnd(partition) - 1);
            return true;
        }
        boolean mayBeCommitted = isCommitted || hasMissedComparison(partition);
        if (mayBeCommitted && leaderHighWatermark <= end && awaitsComparison(partition)) return false;
        boolean isLostHere = partition.role().logPosition().readableEnd() <= end;
        if (isCommitted && !isLostHere && conflicts.add(partition)) reportConflict(partition, end);
        return !isCommitted;
    }

    /// After a crash, the compaction may be further than the stored high watermark.
    private static long committedEnd(Partition partition) {
        long compactedEnd = hasMissedComparison(partition) ? partition.log().compactedEnd() : 0;
        return Math.max(partition.highWatermark(), Math.min(compactedEnd, partition.logEndOffset()));
    }

    /// Whether the leader was chosen without this replica and without proof. Then records above the high watermark
    /// of this replica may be committed: after a crash, it is a few seconds old.
    static boolean hasMissedComparison(Partition partition) {
        int nodeId = partition.leadership().nodeId();
        return partition.state().verification().uncompared().contains(nodeId);
    }

    /// Saves the end of the log of a replica that [#hasMissedComparison]. Runs on a file thread.
    static void save(Log log, long end) throws IOException {
        LOG.warn("""
                partition {}: its leader was elected without this node, and lacks the records from offset {} on. \
                They may have been acknowledged if another node has an older disk, so they are saved in {}. Read \
                the file with `millrace log dump --records`, and delete it""", log.name(), end, log.saveFrom(end));
    }

    /// Saves the end of a log from [#givenUpFrom] on. Runs on a file thread.
    static void saveGivenUp(Log log, long first) throws IOException {
        LOG.warn("""
                partition {}: the records from offset {} on were given up while this node was away, and are saved in \
                {}. Read the file with `millrace log dump --records`, and delete it""", log.name(), first, log.saveFrom(first));
    }

    /// At lower feature levels, the only sign of an unclean election is that the replica is not eligible any more.
    private boolean isGivenUp(Partition partition) {
        var state = partition.state();
        return !state.isVerified(context.nodeId())
                && (!canCompareLogs() || state.supersedes(partition.role().lastEpoch()));
    }

    private boolean canCompareLogs() {
        return image.get().level().includes(ClusterLevel.VERIFIED_REPLICAS);
    }

    /// Requests a comparison, unless the current leader is its result.
    private boolean awaitsComparison(Partition partition) {
        if (!canCompareLogs()) return false;
        int epoch = partition.leadership().epoch();
        var disputedEpoch = disputed.get(partition);
        if (disputedEpoch != null) return disputedEpoch == epoch;
        if (unsent.isEmpty()) loop.execute(this::requestComparison);
        unsent.put(partition, epoch);
        return true;
    }

    /// After a refusal, the next fetch of each follower repeats the request.
    private void requestComparison() {
        if (isRequestInFlight || unsent.isEmpty()) return;
        isRequestInFlight = true;
        var partitions = List.copyOf(unsent.keySet());
        var epochs = unsent.entrySet().stream()
                .map(entry -> new DisputedEpoch(entry.getKey().id(), entry.getValue()))
                .toList();
        unsent.clear();
        LOG.info(
                "the leaders of {} partitions, such as {}, lack records of this node: asking for new elections",
                partitions.size(),
                partitions.getFirst());
        context.peers().sendCommand(new RequestComparison(epochs), loop).thenAccept(response -> {
            isRequestInFlight = false;
            if (response instanceof ControllerResponse.IsrAltered(var results)) {
                for (int i = 0; i < results.size(); i++)
                    if (results.get(i).code() == Errors.NONE
                            && !partitions.get(i).isOffline())
                        disputed.put(partitions.get(i), epochs.get(i).leaderEpoch());
            }
            requestComparison();
        });
    }

    private void reportConflict(Partition partition, long end) {
        var log = partition.log();
        try {
            context.logDirectories()
                    .runOnFileThread(
                            () -> context.logDirectories().of(log).strays().markConflict(log));
        } catch (RejectedExecutionException e) {
            LOG.debug("the conflict of {} is reported after the next fetch", partition, e);
            conflicts.remove(partition);
            return;
        }
        context.metrics()
                .gauge(
                        CONFLICT_METRIC,
                        "1 for a replica with committed records that its leader lacks.",
                        () -> 1,
                        labels(partition));
        LOG.error(
                """
                partition {}: offsets {} to {} are committed, but its leader, node {}, has lost them. This replica \
                keeps them, and stays out of sync. Stop this node, move {} out of the data directory, and start the \
                node again; `millrace log dump --records` reads the records from there""",
                partition,
                end,
                committedEnd(partition) - 1,
                partition.state().leader(),
                log.dir());
    }

    /// The partition leads, matches its leader, or is closed.
    void forget(Partition partition) {
        unsent.remove(partition);
        disputed.remove(partition);
        givenUp.remove(partition);
        if (conflicts.remove(partition)) context.metrics().remove(CONFLICT_METRIC, labels(partition));
    }

    private static String[] labels(Partition partition) {
        return new String[] {
            "topic",
            partition.topic(),
            "partition",
            Integer.toString(partition.id().index())
        };
    }
}
