package io.millrace.log.directory;

import io.millrace.disk.Disk;
import io.millrace.logdir.PartitionMetadataFile;
import io.millrace.logdir.PartitionName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A partition that has a directory in a log directory.
///
/// @param topic     the topic's name when the directory was created
/// @param partition the partition's number
/// @param topicId   the topic's id, from the directory's `partition.metadata`
/// @param dir       the partition directory
public record StoredPartition(String topic, int partition, Uuid topicId, Path dir) {

    private static final Logger LOG = LoggerFactory.getLogger(StoredPartition.class);

    /// See [LogDirectory#storedPartitions].
    static List<StoredPartition> listIn(Path dir, Disk disk) throws IOException {
        var partitions = new ArrayList<StoredPartition>();
        for (var directoryName : disk.list(dir)) {
            var path = dir.resolve(directoryName);
            if (!disk.isDirectory(path) || directoryName.endsWith(PartitionName.DELETE_SUFFIX)) continue;
            var name = PartitionName.parse(directoryName);
            if (name.isEmpty()) continue;
            try {
                var topicId = PartitionMetadataFile.read(disk, path);
                if (topicId.isEmpty()) {
                    LOG.warn(
                            "partition directory {} is ignored: its partition.metadata is missing, so its topic is"
                                    + " unknown",
                            path);
                } else {
                    partitions.add(
                            new StoredPartition(name.get().topic(), name.get().partition(), topicId.get(), path));
                }
            } catch (IOException e) {
                LOG.warn("partition directory {} is ignored: {}", path, e.getMessage());
            }
        }
        return partitions;
    }
}
