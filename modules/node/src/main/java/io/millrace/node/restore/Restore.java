package io.millrace.node.restore;

import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreSettings;
import io.millrace.config.ServerSettings;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.LogDirectory;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.command.ControllerResponse;
import io.millrace.metadata.command.StoreCommand;
import io.millrace.metadata.controller.RestoredMetadata;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.model.Clock;
import io.millrace.model.Result;
import io.millrace.net.Loop;
import io.millrace.node.startup.AccessControlCheck;
import io.millrace.node.startup.BlockingLoopCall;
import io.millrace.node.startup.ClusterKeyFile;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.node.startup.StartupException;
import io.millrace.quorum.Quorum;
import io.millrace.rpc.ClusterKey;
import io.millrace.tiering.TieringRuntime;
import io.millrace.tiering.backup.BackupKey;
import io.millrace.tiering.backup.StoredBackups;
import io.millrace.tiering.restore.RestorePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts a new cluster from a backup in an object store, in five steps of a node's start:
///
/// 1. [#prepare] reads the backup, and changes nothing in the store.
/// 2. [#createMetadata] makes a metadata log of the backup's image.
/// 3. [#complete] writes group offsets and schemas.
/// 4. [#takeOver] makes the new cluster the owner of the store, after everything else that may fail.
/// 5. [#finish] lets other nodes join, and prints the report. Then the node listens for clients.
///
/// A start that ends anywhere can be repeated. Before the takeover it begins anew, because the owner may have
/// changed the store since. After the takeover it continues. For other starts, all steps do nothing.
public final class Restore implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

    /// How long a node with data waits for the store to say whose it is.
    private static final Duration OWNER_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(2);

    private final Path dataDir;
    private final RestoreFiles files;
    private final boolean isReadOnly;
    private final Pause pause;

    /// Null unless this start has to create the metadata.
    private @Nullable Prepared prepared;

    /// What the store must still have at the takeover; null if the operator has named its owner.
    private StoredBackups.@Nullable Contents silent;

    record Prepared(BackupSource source, RestorePlan plan, ClusterImage image, String report) {}

    private Restore(Path dataDir, boolean isReadOnly, Pause pause) {
        this.dataDir = dataDir;
        this.files = new RestoreFiles(new LocalDisk(), dataDir);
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
        var source = BackupSource.open(settings, clock, pause);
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
        boolean isStale = files.isPlanned() && !source.requireOwner().equals(clusterId);
        if (files.hasCluster() && !isStale) {
            if (!files.hasReport() && !(isReadOnly && files.hasJoined())) refuseOtherCluster(source, clusterId);
            LOG.info("{} has the data of a node, so --restore-from only names the object store", dataDir);
            return;
        }
        var otherFile = clusterId.isEmpty() && !isStale ? files.findOtherFile() : Optional.<Path>empty();
        if (otherFile.isPresent())
            throw StartupException.of(
                    "cannot restore into %s, and nothing was changed: it is not empty (%s). Choose another --data"
                            .formatted(dataDir, otherFile.get().getFileName()));
        var found = source.find(options.atMs(), settings);
        AccessControlCheck.check(settings, found.backup().image());
        var owner = found.contents().owner();
        if (!isReadOnly && !owner.equals(clusterId) && !owner.equals(options.takeOver())) {
            source.requireSilence(found);
            silent = found.contents();
        }
        if (isStale)
            files.setAside(ServerSettings.dataDirectories(settings).stream()
                    .skip(1)
                    .map(Path::of)
                    .toList());
        var stored = ClusterKeyFile.read(dataDir).map(ClusterKeyFile::key);
        prepared = plan(source, found, settings, options.key().or(() -> stored));
    }

    /// Changes nothing.
    static Prepared plan(BackupSource source, BackupSource.Found whole, ConfigValues settings, Optional<ClusterKey> key)
            throws StartupException, InterruptedException {
        boolean isReadOnly = settings.get(ObjectStoreSettings.READ_ONLY);
        var found = isReadOnly ? whole.withoutGroups() : whole;
        var plan = source.plan(found.backup(), isReadOnly);
        var report = new RestoreReport(source.location(), found, plan, isReadOnly);
        var defaults = new RestoredDefaults(plan.backup(), settings);
        var opened = BackupSecrets.open(defaults.image(), key);
        return new Prepared(
                source,
                plan,
                opened.image(),
                report.text() + defaults.report() + opened.report() + otherBackups(found));
    }

    /// A copy of a bucket may have the backups of a restored cluster, and still name the owner before it.
    private static String otherBackups(BackupSource.Found found) {
        var newest = BackupKey.newestFirst(found.contents().all()).getFirst();
        if (newest.clusterId().equals(found.contents().candidates().getFirst().clusterId())
                || newest.clusterId().equals(found.backup().image().clusterId())) return "";
        return "  WARNING: cluster %s does not own the store, but has newer backups. To restore that cluster: --at %s\n"
                .formatted(newest.clusterId(), Instant.ofEpochMilli(newest.wallMs()));
    }

    /// The node may also belong to the cluster that owns the store. A store that is down does not stop its start.
    private void refuseOtherCluster(BackupSource source, String clusterId)
            throws StartupException, InterruptedException {
        var location = source.location();
        switch (source.owner(OWNER_TIMEOUT)) {
            case Result.Success<String>(var owner) -> {
                if (owner.equals(clusterId)) return;
                throw StartupException.of("""
                        cannot restore from %s: %s has the data of cluster %s, which does not own that store
                          to restore: choose an empty directory with --data
                          to start that cluster: leave --restore-from out""".formatted(location, dataDir, clusterId));
            }
            case Result.Failed<String>(var failure) ->
                LOG.warn(
                        "it is not known whether {} belongs to cluster {}: {}", location, clusterId, failure.message());
        }
    }

    /// Called with the data directory locked, before the metadata log is opened.
    public void createMetadata(NodeIdentity identity) throws StartupException, InterruptedException {
        var begun = prepared;
        if (begun == null) return;
        try {
            files.begin(begun.plan().backup(), begun.report());
            if (!isReadOnly) files.markPlanned();
            files.createLog(
                    RestoredMetadata.of(begun.image(), identity.clusterId(), identity.nodeId(), isReadOnly),
                    identity.nodeId());
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        }
    }

    /// Called when the node is active, before it listens for clients.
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
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        }
    }

    /// Called when nothing else can fail the start.
    public void takeOver(String clusterId) throws StartupException, InterruptedException {
        if (prepared != null && !isReadOnly) {
            if (silent != null) prepared.source().requireUnchanged(silent);
            // not earlier: the old cluster would find the new objects of a failed restore, and stop deleting
            prepared.source().write(prepared.plan(), clusterId);
            prepared.source().takeOver(clusterId);
        }
        close();
        try {
            files.markOwner();
        } catch (IOException e) {
            throw DataDirSetup.startupException(dataDir, e);
        }
    }

    /// Tells the controller that the restore is complete. Prints and logs what was restored.
    public void finish(Quorum quorum, Loop loop) throws StartupException, InterruptedException {
        if (!files.isUnfinished()) return;
        var response = BlockingLoopCall.await(
                loop,
                () -> quorum.submitWithRetries(new StoreCommand.CompleteRestore(), loop),
                "the controller",
                COMMAND_TIMEOUT);
        if (response instanceof ControllerResponse.Refused refused)
            throw StartupException.of(
                    "cannot complete the restore (%s). Repeat this command".formatted(refused.message()));
        try {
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
