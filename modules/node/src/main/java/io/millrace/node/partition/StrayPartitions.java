package io.millrace.node.partition;

import io.millrace.disk.Disk;
import io.millrace.log.EpochHistory;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.StoredPartition;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionName;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds partition directories that the cluster does not assign to this node.
///
/// If the topic was deleted, or the partition has moved to other nodes, while this node was down or before it had
/// deleted the directory, the directory is deleted after the start. Other stray directories, whose topic the
/// cluster does not know, are neither read nor deleted, but logged.
///
/// [OldCopies] decides about directories of which this node has a newer copy.
final class StrayPartitions {

    private static final int MAX_NAMED = 10;

    private static final Logger LOG = LoggerFactory.getLogger(StrayPartitions.class);

    private StrayPartitions() {}

    /// Searches each log directory on one of its file threads. Deletes the partitions of deleted topics, passes on
    /// those that other nodes have, and logs the other strays.
    ///
    /// @param onAssignedElsewhere called on a file thread for each partition that is assigned to other nodes only
    /// @param timer               runs a task once, after some seconds, on any thread
    static void cleanUp(
            LogDirectories logDirectories,
            Supplier<ClusterImage> images,
            int nodeId,
            Consumer<StoredPartition> onAssignedElsewhere,
            Consumer<Runnable> timer) {
        var oldCopies = new OldCopies(logDirectories, images, nodeId, timer);
        for (var directory : logDirectories.all())
            cleanUp(logDirectories, directory, images, nodeId, onAssignedElsewhere, oldCopies);
    }

    /// Deletes the directories that were set aside of topics that are deleted by now, and repeats that.
    ///
    /// @param timer runs a task once, after some seconds, on any thread
    static void followDeletions(
            LogDirectories logDirectories, Supplier<ClusterImage> images, Consumer<Runnable> timer) {
        timer.accept(() -> followDeletions(logDirectories, images, timer));
        var image = images.get();
        for (var directory : logDirectories.all()) {
            if (directory.strays().isEmpty() || directory.hasFailed()) continue;
            try {
                directory.runOnFileThread(() -> directory
                        .strays()
                        .deleteOfDeletedTopics(id -> image.wasDeleted(id) && !image.wasDeletedBySource(id)));
            } catch (RejectedExecutionException e) {
                LOG.debug("{} is busy or closed; its stray directories are checked next time", directory.dir(), e);
            }
        }
    }

    private static void cleanUp(
            LogDirectories logDirectories,
            LogDirectory logDirectory,
            Supplier<ClusterImage> images,
            int nodeId,
            Consumer<StoredPartition> onAssignedElsewhere,
            OldCopies oldCopies) {
        var oldImage = images.get();
        logDirectory.runOnFileThread(() -> {
            try {
                // partitions that are created or deleted meanwhile are in one of the two images
                var newImage = images.get();
                var stored = logDirectory.storedPartitions();
                var valid = new ArrayList<StoredPartition>();
                var old = new ArrayList<StoredPartition>();
                for (var partition : stored) {
                    if (mayBeOfAnotherTopic(logDirectory, partition, newImage))
                        LOG.warn("{} is kept: it may have files of another topic of the same name", partition.dir());
                    else if (logDirectories.copies().isValid(partition)
                            || logDirectories.copies().isMoving(partition)) valid.add(partition);
                    else old.add(partition);
                }
                oldCopies.delete(logDirectory, old);
                var strays = findStrays(findStrays(valid, oldImage, nodeId), newImage, nodeId);
                var kept = new ArrayList<StoredPartition>();
                for (var stray : strays) {
                    if (newImage.wasDeleted(stray.topicId())) delete(logDirectory, stray);
                    else if (!exists(stray, newImage)) kept.add(stray);
                    else {
                        if (mayHaveGivenUpRecords(logDirectory.disk(), stray, newImage))
                            logDirectory.strays().markConflictSoon(new PartitionName(stray.topic(), stray.partition()));
                        onAssignedElsewhere.accept(stray);
                    }
                }
                if (!kept.isEmpty()) LOG.warn(warning(kept));
                kept.forEach(stray -> logDirectory.strays().count(stray.dir()));
                logDirectory.deletePostponedRecords(newImage::wasDeleted);
                if (logDirectory == logDirectories.main()) logDirectories.removeAssignments(newImage::wasDeleted);
                var postponed = findPostponed(logDirectory, newImage);
                findStrays(findStrays(postponed, oldImage, nodeId), newImage, nodeId)
                        .forEach(onAssignedElsewhere);
            } catch (IOException e) {
                LOG.warn("{} could not be searched for stray partitions", logDirectory.dir(), e);
            }
        });
    }

    /// Whether records of the partition were given up after the last leader epoch of this replica. The file of its
    /// epochs may lag behind or be missing, which only keeps more.
    private static boolean mayHaveGivenUpRecords(Disk disk, StoredPartition stored, ClusterImage image) {
        var state = image.partition(new PartitionId(stored.topicId(), stored.partition()));
        if (state.filter(each -> each.verification().uncleanEpoch() >= 0).isEmpty()) return false;
        var file = stored.dir().resolve(LogFileNames.LEADER_EPOCH_CHECKPOINT);
        try {
            return state.orElseThrow().supersedes(EpochHistory.read(disk, file).latest());
        } catch (IOException e) {
            LOG.debug("the leader epochs in {} are unknown", file, e);
            return true;
        }
    }

    /// The partitions in `image` whose directory is missing or unreadable, but which have records in the write-ahead
    /// log.
    private static List<StoredPartition> findPostponed(LogDirectory logDirectory, ClusterImage image)
            throws IOException {
        var found = new ArrayList<StoredPartition>();
        for (var id : logDirectory.postponedPartitions()) {
            var topic = image.topic(id.topicId()).orElse(null);
            if (topic == null) continue;
            var dir = logDirectory.pathOf(new PartitionName(topic.name(), id.index()));
            found.add(new StoredPartition(topic.name(), id.index(), id.topicId(), dir));
        }
        return found;
    }

    /// Whether `partition.metadata` may be back from an earlier topic. Opening the log then repairs the file, or sets
    /// the directory aside.
    private static boolean mayBeOfAnotherTopic(LogDirectory logDirectory, StoredPartition stored, ClusterImage image) {
        if (exists(stored, image)) return false;
        try {
            return logDirectory.topicIdsIn(stored).stream()
                    .anyMatch(id ->
                            !id.equals(stored.topicId()) && image.topic(id).isPresent());
        } catch (IOException e) {
            LOG.warn("{} cannot be listed", stored.dir(), e);
            return true;
        }
    }

    private static void delete(LogDirectory logDirectory, StoredPartition stray) {
        LOG.info("deleting {}: its topic {} has been deleted", stray.dir(), stray.topicId());
        logDirectory.deleteUnopened(stray);
    }

    /// The partitions in `partitions` that the image does not assign to this node.
    static List<StoredPartition> findStrays(List<StoredPartition> partitions, ClusterImage image, int nodeId) {
        return partitions.stream()
                .filter(partition -> !isAssigned(partition, image, nodeId))
                .toList();
    }

    private static boolean exists(StoredPartition stored, ClusterImage image) {
        return image.topic(stored.topicId())
                .flatMap(topic -> topic.partition(stored.partition()))
                .isPresent();
    }

    private static boolean isAssigned(StoredPartition stored, ClusterImage image, int nodeId) {
        return image.topic(stored.topicId())
                .flatMap(topic -> topic.partition(stored.partition()))
                .filter(partition -> partition.replicas().contains(nodeId))
                .isPresent();
    }

    static String warning(List<StoredPartition> strays) {
        var named = strays.stream()
                .limit(MAX_NAMED)
                .map(stray -> stray.dir().toString())
                .toList();
        int more = strays.size() - named.size();
        return "stray partition directories: %s%s. The cluster does not know their topics: they are kept, but not served; delete them if their data is not needed"
                .formatted(String.join(", ", named), more > 0 ? " and %,d more".formatted(more) : "");
    }
}
