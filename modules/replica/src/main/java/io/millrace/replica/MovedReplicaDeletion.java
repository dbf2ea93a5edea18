package io.millrace.replica;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.replica.context.ShardContext;
import io.millrace.rpc.replication.LeaderNotice.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the files of partitions that this node is not a replica of any more, because they have moved to other
/// nodes. Belongs to the shard's loop.
///
/// The image of this node may be old: since then it may have become a replica again that others rely on. So the
/// files stay until the quorum has confirmed the image, and the partition has a leader, which has all committed
/// records. If only the leader is in sync, it has to verify its log first ([LeaderLogCheck]); if that is damaged,
/// the segments here are set aside.
final class MovedReplicaDeletion {

    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /// More wait for the next iteration of the loop, so that requests are served in between.
    private static final int MAX_DELETED_PER_ITERATION = 100;

    private static final Logger LOG = LoggerFactory.getLogger(MovedReplicaDeletion.class);

    private final Loop loop;
    private final ShardContext context;
    private final Supplier<ClusterImage> image;
    private final Predicate<PartitionId> isInUse;

    /// The names of the topics, by partition.
    private final SequencedMap<PartitionId, String> undecided = new LinkedHashMap<>();

    private boolean isChecking;

    /// @param image   supplies the current metadata image
    /// @param isInUse whether the shard has a partition: it is open, or being opened or closed
    MovedReplicaDeletion(
            Loop loop, ShardContext context, Supplier<ClusterImage> image, Predicate<PartitionId> isInUse) {
        this.loop = loop;
        this.context = context;
        this.image = image;
        this.isInUse = isInUse;
    }

    /// Deletes a partition if it has moved away, now or as soon as that is certain.
    ///
    /// @param id of a partition whose log is neither open nor being opened
    void add(PartitionId id, String topic) {
        if (!isChecking) loop.execute(this::check);
        isChecking = true;
        undecided.put(id, topic);
    }

    /// Checks the next partitions. They go to the end of the queue, so that all partitions get their turn.
    private void check() {
        var byLeader = new TreeMap<Integer, List<PartitionId>>();
        var due = List.copyOf(undecided.keySet()).stream()
                .filter(this::isDue)
                .limit(MAX_DELETED_PER_ITERATION)
                .toList();
        for (var id : due) {
            undecided.putLast(id, Objects.requireNonNull(undecided.get(id)));
            var state = image.get().partition(id);
            if (state.isEmpty()
                    || state.get().inSync().size() > 1
                    || !context.peers().knowsDormancy()) onAnswer(id, Answer.AGREED);
            else
                byLeader.computeIfAbsent(state.get().leader(), _ -> new ArrayList<>())
                        .add(id);
        }
        var asked = byLeader.entrySet().stream()
                .map(entry -> ask(entry.getKey(), entry.getValue()))
                .toList();
        Promise.allOf(asked).thenAccept(_ -> {
            isChecking = !undecided.isEmpty();
            boolean hasDeleted = !undecided.keySet().containsAll(due);
            if (isChecking) loop.schedule(hasDeleted ? 0 : CHECK_INTERVAL_NS, this::check);
        });
    }

    private Promise<Boolean> ask(int leader, List<PartitionId> partitions) {
        var channel = context.peers().channel(leader, loop, "moves");
        var committedEnds = new LinkedHashMap<PartitionId, Long>();
        for (var id : partitions)
            committedEnds.put(
                    id, context.logDirectories().highWatermark(id, Objects.requireNonNull(undecided.get(id))));
        return LeaderLogCheck.ask(channel, committedEnds).map(answers -> {
            channel.close();
            for (int i = 0; i < partitions.size(); i++) onAnswer(partitions.get(i), answers.get(i));
            return true;
        });
    }

    private void onAnswer(PartitionId id, Answer answer) {
        if (answer == Answer.LATER || !isDue(id)) return;
        var topic = Objects.requireNonNull(undecided.remove(id));
        boolean isUncompared = image.get()
                .partition(id)
                .filter(state -> state.verification().uncompared().contains(context.nodeId()))
                .isPresent();
        if (new Removal.Move(answer, isUncompared).keepsRecords())
            context.logDirectories().markConflictSoon(id, topic);
        LOG.info("deleting the files of partition {}-{}: this node is not a replica of it any more", topic, id.index());
        context.logDirectories().delete(id, topic);
    }

    /// Whether the metadata allows deleting a partition now. Forgets the partition if its files stay.
    private boolean isDue(PartitionId id) {
        var now = image.get();
        var state = now.partition(id).orElse(null);
        boolean stays =
                state == null ? !now.wasDeleted(id.topicId()) : state.replicas().contains(context.nodeId());
        // if it has returned, the shard adds it again once it has closed the log
        if (stays || isInUse.test(id)) {
            undecided.remove(id);
            return false;
        }
        return state == null || (state.hasLeader() && isConfirmed(now));
    }

    /// Whether the quorum had no later image a moment ago.
    private boolean isConfirmed(ClusterImage now) {
        return context.peers().mayAcknowledge(now.index());
    }
}
