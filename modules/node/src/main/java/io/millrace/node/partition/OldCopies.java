package io.millrace.node.partition;

import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.StoredPartition;
import io.millrace.logdir.PartitionName;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.PartitionState;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes old copies of partitions. A log directory that was missing has them when it returns after its partitions
/// were restored elsewhere.
///
/// A copy is deleted as soon as the partition does not depend on it: the restored replica has to catch up first. So the
/// copies that are left are checked again and again. Runs on the file threads of the log directories.
final class OldCopies {

    private static final Logger LOG = LoggerFactory.getLogger(OldCopies.class);

    private final LogDirectories logDirectories;
    private final Supplier<ClusterImage> images;
    private final int nodeId;
    private final Consumer<Runnable> timer;

    /// @param timer runs a task once, after some seconds, on any thread
    OldCopies(LogDirectories logDirectories, Supplier<ClusterImage> images, int nodeId, Consumer<Runnable> timer) {
        this.logDirectories = logDirectories;
        this.images = images;
        this.nodeId = nodeId;
        this.timer = timer;
    }

    /// Deletes the copies of partitions in one log directory, now or later. Blocks.
    void delete(LogDirectory directory, List<StoredPartition> copies) throws IOException {
        var needed = new ArrayList<StoredPartition>();
        for (var copy : copies) {
            if (logDirectories.copies().wasReplaced(copy) || images.get().wasDeleted(copy.topicId())) {
                needed.add(copy);
            } else if (state(copy, images.get())
                    .filter(state -> !state.replicas().contains(nodeId))
                    .isPresent()) {
                var id = new PartitionId(copy.topicId(), copy.partition());
                logDirectories
                        .copies()
                        .setAsideIfUnexpected(id, new PartitionName(copy.topic(), copy.partition()), directory);
            } else {
                directory.strays().count(copy.dir());
                LOG.warn(
                        "{} is kept, but not served: this node does not expect the partition there. If a disk was"
                                + " restored, it may have records that the cluster lacks; otherwise delete it",
                        copy.dir());
            }
        }
        int keptCount = check(directory, needed);
        if (keptCount > 0)
            LOG.warn(
                    "{} old copies of partitions in {} are kept until the partitions are restored",
                    keptCount,
                    directory.dir());
    }

    /// Removes those from `copies` that are not needed any more.
    ///
    /// @return how many are left, to be checked again
    private int check(LogDirectory directory, List<StoredPartition> copies) {
        copies.removeIf(copy -> isDecided(directory, copy));
        int keptCount = copies.size();
        if (keptCount > 0) timer.accept(() -> checkOnFileThread(directory, copies));
        return keptCount;
    }

    private void checkOnFileThread(LogDirectory directory, List<StoredPartition> copies) {
        try {
            directory.runOnFileThread(() -> check(directory, copies));
        } catch (RejectedExecutionException e) {
            LOG.debug("{} is closed, or its task queue is full", directory.dir(), e);
            timer.accept(() -> checkOnFileThread(directory, copies));
        }
    }

    private boolean isDecided(LogDirectory directory, StoredPartition copy) {
        // the partition is being moved back to this directory
        if (logDirectories.copies().isValid(copy) || logDirectories.copies().isMoving(copy)) return true;
        try {
            if (isNeeded(copy, images.get())) return false;
        } catch (IOException e) {
            LOG.debug("{} is kept: the other copy cannot be read", copy.dir(), e);
            return false;
        }
        LOG.info("deleting {}, an old copy of a partition that was deleted or restored elsewhere", copy.dir());
        directory.deleteUnopened(copy);
        return true;
    }

    /// Whether a copy may be the best one that is left.
    private boolean isNeeded(StoredPartition copy, ClusterImage image) throws IOException {
        if (image.wasDeleted(copy.topicId())) return false;
        var state = state(copy, image).filter(PartitionState::hasLeader).orElse(null);
        if (state == null) return true;
        if (!state.replicas().contains(nodeId)) return false;
        return !(state.inSync().contains(nodeId) && logDirectories.copies().hasUsableCopy(copy));
    }

    private static Optional<PartitionState> state(StoredPartition stored, ClusterImage image) {
        return image.topic(stored.topicId()).flatMap(topic -> topic.partition(stored.partition()));
    }
}
