package io.millrace.node.restore;

import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.disk.LocalDisk;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.controller.RestoredMetadata;
import io.millrace.model.Clock;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import io.millrace.store.ObjectStores;
import io.millrace.store.StoreResult;
import io.millrace.tiering.TieringRuntime;
import io.millrace.tiering.restore.RestorePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a new cluster from the newest backup in an object store, in three steps of a node's start:
///
/// 1. [#prepare] reads the backup, and changes nothing.
/// 2. [#createMetadata] takes the store over, and makes a metadata log of the backup's image.
/// 3. [#complete] writes group offsets and schemas, before the node listens for clients.
///
/// A start that ends anywhere can be repeated. Without a metadata log it begins anew. With one, the metadata says
/// whether the third step is done. For other starts, all three do nothing.
public final class Restore implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

    /// How long a node with data waits for the store to say whose it is.
    private static final Duration OWNER_TIMEOUT = Duration.ofSeconds(10);

    private final Path dataDir;
    private final RestoreFiles files;
    private final boolean isReadOnly;
    private final Pause pause;

    /// Null unless this start has to create the metadata.
    private @Nullable Prepared prepared;

    private record Prepared(BackupSource source, RestorePlan plan, RestoredDefaults defaults, String report) {}

    private Restore(Path dataDir, boolean isReadOnly, Pause pause) {
        this.dataDir = dataDir;
        this.files = new RestoreFiles(dataDir);
        this.isReadOnly = isReadOnly;
        this.pause = pause;
    }

    /// Called before anything is written to the data directory.
    ///
    /// @param settings  that the node was started with; they name an object store if a restore is requested
    /// @param isJoining whether the node was started with `--join`. Then its cluster has the metadata
    public static Restore prepare(
            Path dataDir, ConfigValues settings, RestoreOptions options, boolean isJoining, Clock clock, Pause pause)
            throws StartupException, InterruptedException {
        var restore = new Restore(dataDir, settings.get(ObjectStoreSettings.READ_ONLY), pause);
        if (restore.files.isUnfinished() && (isJoining || !options.isRequested()))
            throw StartupException.of(
                    "the restore in %s is not complete: repeat the command with --restore-from, or empty the directory"
                            .formatted(dataDir));
        if (isJoining || !options.isRequested()) return restore;
        var store = ObjectStores.open(ObjectStoreSettings.url(settings).orElseThrow(), settings, () -> false);
        var source = new BackupSource(store, clock, pause);
        try {
            restore.inspect(source, settings, options);
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        } finally {
            if (restore.prepared == null) source.close();
        }
        return restore;
    }

    private void inspect(BackupSource source, ConfigValues settings, RestoreOptions options)
            throws StartupException, IOException, InterruptedException {
        DataDirSetup.refuseOtherData(dataDir);
        var clusterId = LogDirectory.identity(dataDir, new LocalDisk())
                .map(NodeIdentity::clusterId)
                .orElse("");
        if (files.hasCluster()) {
            if (!files.hasReport() && !(isReadOnly && files.hasJoined())) refuseOtherCluster(source, clusterId);
            LOG.info("{} has the data of a node, so --restore-from only names the object store", dataDir);
            return;
        }
        var otherFile = clusterId.isEmpty() ? files.findOtherFile() : Optional.<Path>empty();
        if (otherFile.isPresent())
            throw StartupException.of(
                    "cannot restore into %s, and nothing was changed: it is not empty (%s). Choose another --data"
                            .formatted(dataDir, otherFile.get().getFileName()));
        var found = isReadOnly ? source.findNewest().withoutGroups() : source.findNewest();
        var owner = found.contents().owner();
        if (!isReadOnly && !owner.equals(clusterId) && !owner.equals(options.takeOver())) source.requireSilence(found);
        var plan = source.plan(found.backup(), isReadOnly);
        var report = new RestoreReport(source.location(), found, plan, source.newestTimestamps(plan), isReadOnly);
        var defaults = new RestoredDefaults(plan.backup(), settings);
        prepared = new Prepared(source, plan, defaults, report.text() + defaults.report());
    }

    /// The node may also belong to the cluster that owns the store. A store that is down does not stop its start.
    private void refuseOtherCluster(BackupSource source, String clusterId)
            throws StartupException, InterruptedException {
        var location = source.location();
        switch (source.owner(OWNER_TIMEOUT)) {
            case StoreResult.Success<String>(var owner) -> {
                if (owner.equals(clusterId)) return;
                throw StartupException.of("""
                        cannot restore from %s: %s has the data of cluster %s, which does not own that store
                          to restore: choose an empty directory with --data
                          to start that cluster: leave --restore-from out""".formatted(location, dataDir, clusterId));
            }
            case StoreResult.Failed<String>(var failure) ->
                LOG.warn(
                        "it is not known whether {} belongs to cluster {}: {}", location, clusterId, failure.message());
        }
    }

    /// Called with the data directory locked, before the metadata log is opened.
    public void createMetadata(NodeIdentity identity) throws StartupException, InterruptedException {
        var begun = prepared;
        if (begun == null) return;
        try {
            if (!isReadOnly) begun.source().write(begun.plan(), identity.clusterId());
            files.begin(begun.plan().backup(), begun.report());
            if (!isReadOnly) begun.source().takeOver(identity.clusterId());
            files.createLog(
                    RestoredMetadata.of(begun.defaults().image(), identity.clusterId(), identity.nodeId(), isReadOnly),
                    identity.nodeId());
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        }
        close();
    }

    /// Called when the node is active, before it listens for clients. Prints and logs what was restored.
    ///
    /// @param tiering null if the node has no object store
    public void complete(@Nullable TieringRuntime tiering, Quorum quorum)
            throws StartupException, InterruptedException {
        boolean isRestoring = quorum.image().remoteLogs().isRestoring();
        if (!files.isUnfinished() || tiering == null) {
            if (isRestoring)
                throw StartupException.of(
                        "the restore in %s has lost its backup: empty the directory, and restore again"
                                .formatted(dataDir));
            return;
        }
        try {
            if (isRestoring) new RestoreCompletion(tiering.backups(), pause).run(files.readBackup());
            var report = files.readReport();
            report.lines().forEach(line -> LOG.info("{}", line.strip()));
            System.out.println(report + "  this report is in " + files.reportFile());
            files.finish();
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        }
    }

    @Override
    public void close() {
        if (prepared != null) prepared.source().close();
        prepared = null;
    }
}
