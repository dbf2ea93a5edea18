package io.millrace.node.cluster;

import io.millrace.disk.LocalDisk;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.StoredPartition;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionName;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ConfigResource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the records of topics whose settings for deletion differ from those in [LostMetadata]. The cluster may be
/// about to delete them by a setting that an operator had replaced.
final class LostRetention {

    private static final Logger LOG = LoggerFactory.getLogger(LostRetention.class);
    private static final Pattern DELETING_SETTINGS =
            Pattern.compile("(log\\.)?(retention\\..*|cleanup\\.policy|unclean\\.leader\\.election\\.enable)");

    private LostRetention() {}

    /// Blocks. No log may be open.
    static void copyRecords(LogDirectories directories, ClusterImage lost, ClusterImage current) throws IOException {
        for (var directory : directories.all()) {
            for (var stored : directory.storedPartitions()) {
                if (lost.topic(stored.topicId()).isEmpty()
                        || current.topic(stored.topicId()).isEmpty()) continue;
                if (!settings(lost, stored.topic()).equals(settings(current, stored.topic())))
                    copy(directory, stored, lost.index());
            }
        }
    }

    private static Map<String, String> settings(ClusterImage image, String topic) {
        var settings = new HashMap<>(image.config(ConfigResource.ALL_BROKERS));
        settings.putAll(image.config(ConfigResource.topic(topic)));
        settings.keySet().removeIf(DELETING_SETTINGS.asMatchPredicate().negate());
        return settings;
    }

    /// @param id the same if an interrupted start is repeated
    private static void copy(LogDirectory directory, StoredPartition stored, long id) throws IOException {
        var disk = new LocalDisk();
        var name = new PartitionName(stored.topic(), stored.partition());
        var copy = directory.strays().create(name, Long.toString(id));
        long missingBytes = 0;
        for (var file : disk.list(copy)) missingBytes -= disk.sizeBytes(copy.resolve(file));
        var segments = disk.list(stored.dir()).stream()
                .filter(file -> file.endsWith(LogFileNames.LOG_SUFFIX))
                .toList();
        for (var file : segments) missingBytes += disk.sizeBytes(stored.dir().resolve(file));
        if (missingBytes > directory.freeBytes()) throw new IOException("""
                    the cluster has lost settings of topic %s, and there is no space to save its records. \
                    Set its retention and cleanup policy again, or free space""".formatted(stored.topic()));
        for (var file : segments) {
            Files.copy(stored.dir().resolve(file), copy.resolve(file), StandardCopyOption.REPLACE_EXISTING);
            try (var copied = disk.openToAppend(copy.resolve(file))) {
                copied.sync();
            }
        }
        disk.syncDirectory(copy);
        LOG.warn(
                "a copy of partition {} is set aside in {}: check the retention, cleanup policy and unclean elections"
                        + " of its topic, which may have gone back to earlier settings",
                name,
                copy);
    }
}
