package io.millrace.node.startup;

import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.RemoteLog;
import io.millrace.metadata.image.Topic;
import io.millrace.store.ObjectStores;
import io.millrace.tiering.TieringRuntime;
import io.millrace.tiering.access.TieringConfig;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the object store of a node, as its settings say. Runs on the main thread.
public final class ObjectStoreSetup {

    private static final Logger LOG = LoggerFactory.getLogger(ObjectStoreSetup.class);
    private static final int MAX_NAMED_TOPICS = 3;

    private ObjectStoreSetup() {}

    /// Empty if the node has no store. The caller closes the store.
    ///
    /// @param generation the number of the recovery that has made the quorum
    /// @param image      the current metadata; any thread may ask
    /// @param sealSecrets encrypts the secrets in the metadata, for a backup
    public static Optional<TieringRuntime.Setup> open(
            ConfigValues settings,
            int generation,
            Supplier<ClusterImage> image,
            UnaryOperator<ClusterImage> sealSecrets) {
        var url = ObjectStoreSettings.url(settings);
        if (url.isEmpty()) reportUnreadableTopics(topicsInStore(image.get()));
        return url.map(found -> new TieringRuntime.Setup(
                ObjectStores.open(
                        found, settings, () -> !topicsInStore(image.get()).isEmpty()),
                config(settings),
                generation,
                sealSecrets));
    }

    static TieringConfig config(ConfigValues settings) {
        return new TieringConfig(
                settings.get(ObjectStoreSettings.MAX_LOSS),
                settings.get(ObjectStoreSettings.DELETE_DELAY),
                settings.get(ObjectStoreSettings.BACKUP_RETENTION),
                settings.get(ObjectStoreSettings.READ_ONLY),
                new TieringConfig.Limits(
                        settings.get(ObjectStoreSettings.CACHE_BYTES),
                        settings.get(ObjectStoreSettings.UPLOAD_RATE),
                        settings.get(ObjectStoreSettings.DOWNLOAD_RATE)),
                TieringConfig.Sizes.DEFAULT);
    }

    private static List<String> topicsInStore(ClusterImage image) {
        var logs = image.remoteLogs();
        return logs.topics().stream()
                .filter(id -> logs.ofTopic(id).values().stream().anyMatch(RemoteLog::hasRecords))
                .flatMap(id -> image.topic(id).stream())
                .map(Topic::name)
                .toList();
    }

    private static void reportUnreadableTopics(List<String> topics) {
        if (topics.isEmpty()) return;
        var named = topics.stream().sorted().limit(MAX_NAMED_TOPICS).collect(Collectors.joining(", "));
        LOG.error(
                "this node has no object store, but the cluster has records of {}{} in one. Where this node leads,"
                        + " those records cannot be read, and nothing is uploaded. Start it with the cluster's"
                        + " --object-store URL",
                named,
                topics.size() > MAX_NAMED_TOPICS ? " and " + (topics.size() - MAX_NAMED_TOPICS) + " more topics" : "");
    }
}
