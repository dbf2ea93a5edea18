package io.millrace.tiering.access;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Topic;
import io.millrace.model.PartitionId;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// A finding in one partition that stops all deletion in the store. It is an object there, so that it reaches all
/// nodes and outlives their disks.
public record Hold(Reason reason, PartitionId partition) {

    /// The names are part of the keys.
    public enum Reason {
        /// An object that the metadata names is missing. The leader ends the hold when that is no longer so.
        MISSING,

        /// A manifest has records that the log never had. Only an operator ends the hold.
        UNKNOWN
    }

    static String prefix(String clusterId) {
        return ObjectKeys.HOLDS + clusterId + "/";
    }

    String key(String clusterId) {
        return prefix(clusterId) + ObjectKeys.prefix(partition) + reason.name().toLowerCase(Locale.ROOT);
    }

    /// Empty if no node writes such a key.
    static Optional<Hold> parse(String key, String clusterId) {
        return ObjectKeys.partitionOf(key.replace(prefix(clusterId), "")).stream()
                .flatMap(partition -> Stream.of(Reason.values()).map(reason -> new Hold(reason, partition)))
                .filter(hold -> hold.key(clusterId).equals(key))
                .findFirst();
    }

    /// What is wrong, and what to do.
    public String describe(ClusterImage image) {
        var topic = image.topic(partition.topicId()).map(Topic::name).orElse("DELETED-TOPIC");
        return switch (reason) {
            case MISSING ->
                ("objects of %s-%d are missing. Put back what `millrace storage verify %1$s` names; or type"
                                + " `millrace storage discard`, which uploads again what the disks have")
                        .formatted(topic, partition.index());
            case UNKNOWN ->
                ("it has records of %s-%d that this cluster does not know. Adopt them with"
                                + " `millrace topic restore %1$s --unadopted --as NEW`, and then type `millrace storage discard`")
                        .formatted(topic, partition.index());
        };
    }
}
