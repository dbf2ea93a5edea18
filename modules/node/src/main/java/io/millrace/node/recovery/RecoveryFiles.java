package io.millrace.node.recovery;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import io.millrace.disk.local.LocalDisk;
import io.millrace.log.directory.NodeIdentity;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.node.startup.DataDirSetup;
import io.millrace.quorum.OfflineMetadataLog;
import io.millrace.quorum.Quorum;
import io.millrace.quorum.ratis.RatisLogFiles;
import io.millrace.quorum.ratis.RatisMetadataLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The files with which a node takes part in the recovery of the quorum. Thread-safe; the methods block.
///
/// | File | Contents |
/// |---|---|
/// | `cluster.recovery` | the [Generation] of the node |
/// | `metadata.copy` | the metadata, while the node has no Raft log with it |
/// | `metadata.lost` | metadata that the quorum has lost, until the next start has checked the replicas |
/// | `metadata.recovered` | the metadata of a new quorum, until its voter has made a Raft log of it |
/// | `metadata.before-recovery` | the Raft log that the node had before; never read |
///
/// Invariant: a node changes its generation by writing one file, after everything that it needs in the new
/// generation is on the disk. The next start does the rest, and can be interrupted anywhere.
public final class RecoveryFiles {

    private static final Logger LOG = LoggerFactory.getLogger(RecoveryFiles.class);

    private final Disk disk;
    private final Path dataDir;
    private final NodeIdentity identity;
    private final Generation running;
    private final Path logDir;
    private final Path copyFile;
    private final Path recoveredFile;
    private final Path lostFile;

    /// Differs from `running` when the node has to start again. Read by the main thread and the control loop.
    private volatile Generation stored;

    /// The index of the image in the copy, 0 without one of this generation; -1 until the file has been read.
    private long copiedIndex = -1;

    private RecoveryFiles(Disk disk, Path dataDir, NodeIdentity identity, Generation generation) {
        this.disk = disk;
        this.dataDir = dataDir;
        this.identity = identity;
        this.running = generation;
        this.stored = generation;
        this.logDir = dataDir.resolve(DataDirSetup.METADATA_DIR);
        this.copyFile = dataDir.resolve("metadata.copy");
        this.recoveredFile = dataDir.resolve("metadata.recovered");
        this.lostFile = dataDir.resolve("metadata.lost");
    }

    /// Writes nothing, and needs no lock.
    public static RecoveryFiles read(Disk disk, Path dataDir, NodeIdentity identity) throws IOException {
        return new RecoveryFiles(disk, dataDir, identity, Generation.read(disk, dataDir));
    }

    /// Completes a change of the generation. Called with the data directory locked, before the Raft log is opened.
    public static RecoveryFiles open(Disk disk, Path dataDir, NodeIdentity identity)
            throws IOException, InterruptedException {
        var files = read(disk, dataDir, identity);
        if (files.running.number() > 0 && !files.log().exist()) {
            files.setOldLogAside();
            if (files.running.voter() == identity.nodeId() && disk.exists(files.recoveredFile)) files.createLog();
        }
        // the log must not be made a second time, after it has been used
        if (disk.exists(files.recoveredFile)) {
            disk.delete(files.recoveredFile);
            files.syncNames();
        }
        return files;
    }

    /// The newest metadata in a directory; the empty image if it has none. Writes nothing, and needs no lock.
    static ClusterImage readImage(Path dataDir, NodeIdentity identity) throws IOException {
        var disk = new LocalDisk();
        var files = read(disk, dataDir, identity);
        if (!disk.exists(files.logDir) && !disk.exists(files.copyFile)) return ClusterImage.EMPTY;
        return SurvivingMetadata.newest(files.readAll(ClusterImage.EMPTY))
                .orElseThrow(() -> new IOException("its metadata cannot be read"))
                .image();
    }

    private RatisLogFiles log() {
        return new RatisLogFiles(logDir, running.qualify(identity.clusterId()));
    }

    private void setOldLogAside() throws IOException {
        if (!disk.exists(logDir)) return;
        var backup = dataDir.resolve("metadata.before-recovery");
        disk.deleteTree(backup);
        disk.rename(logDir, backup);
        syncNames();
        LOG.info("the metadata log from before {} is in {} now, and can be deleted", running, backup);
    }

    private void createLog() throws IOException, InterruptedException {
        var recovered = decode(recoveredFile);
        if (recovered.generation() != running.number()) return;
        createLog(dataDir, running.qualify(identity.clusterId()), identity.nodeId(), recovered.image());
    }

    /// Creates the metadata log of a new quorum with one voter, whole or not at all.
    ///
    /// @param groupId the cluster id, qualified with its [Generation]
    public static void createLog(Path dataDir, String groupId, int nodeId, ClusterImage image)
            throws IOException, InterruptedException {
        var disk = new LocalDisk();
        var unfinished = dataDir.resolve("metadata.tmp");
        disk.deleteTree(unfinished);
        OfflineMetadataLog.create(new RatisMetadataLog(unfinished, groupId, nodeId), image);
        disk.rename(unfinished, dataDir.resolve(DataDirSetup.METADATA_DIR));
        disk.syncDirectory(dataDir);
    }

    private SurvivingMetadata decode(Path file) throws IOException {
        return SurvivingMetadata.decode(
                AtomicTextFile.readBytes(disk, file, Integer.MAX_VALUE).array());
    }

    private void syncNames() throws IOException {
        disk.syncDirectory(dataDir);
    }

    /// The generation that this node was started in.
    Generation running() {
        return running;
    }

    Path dataDir() {
        return dataDir;
    }

    NodeIdentity identity() {
        return identity;
    }

    /// Whether this node belongs to a later generation than it was started in, and so has to start again.
    boolean hasChanged() {
        return !stored.equals(running);
    }

    /// Leaves the current quorum for good.
    ///
    /// @param current   the image in the memory of this node
    /// @param recovered the metadata of the new quorum, if this node is its voter
    /// @return false if this node belongs to a generation with this number or a higher one already
    synchronized boolean enter(Generation next, ClusterImage current, Optional<SurvivingMetadata> recovered)
            throws IOException {
        if (next.number() <= stored.number()) return false;
        // if the new quorum never begins, the next recovery needs this
        var newest = SurvivingMetadata.newest(readAll(current));
        if (newest.isPresent())
            AtomicTextFile.replacePrivate(disk, copyFile, newest.get().encode());
        if (recovered.isPresent())
            AtomicTextFile.replacePrivate(disk, recoveredFile, recovered.get().encode());
        next.write(disk, dataDir);
        stored = next;
        return true;
    }

    /// All metadata of this node. A file that cannot be read must not prevent a recovery from the others.
    ///
    /// @param current the image in the memory of this node
    synchronized List<SurvivingMetadata> readAll(ClusterImage current) {
        var all = new ArrayList<SurvivingMetadata>();
        var log = log();
        try {
            if (log.exist())
                all.add(new SurvivingMetadata(running.number(), OfflineMetadataLog.read(log), log.lastAppendMs()));
        } catch (IOException e) {
            LOG.warn("the metadata log in {} is of no use for a recovery", logDir, e);
        }
        readCopy().ifPresent(all::add);
        all.add(SurvivingMetadata.committed(running, current, 0));
        return all;
    }

    private Optional<SurvivingMetadata> readCopy() {
        if (!disk.exists(copyFile)) return Optional.empty();
        try {
            return Optional.of(decode(copyFile));
        } catch (IOException e) {
            LOG.warn("{} is of no use for a recovery", copyFile, e);
            return Optional.empty();
        }
    }

    /// The image in the copy; empty without a readable copy of this generation.
    public synchronized ClusterImage copiedImage() {
        var image = readCopy()
                .filter(copy -> copy.generation() == running.number())
                .map(SurvivingMetadata::image)
                .orElse(ClusterImage.EMPTY);
        copiedIndex = image.index();
        return image;
    }

    /// The image at the end of the Raft log; empty without a readable log.
    public synchronized ClusterImage loggedImage() {
        try {
            return log().exist() ? OfflineMetadataLog.read(log()).image() : ClusterImage.EMPTY;
        } catch (IOException e) {
            LOG.warn("cannot read the metadata log in {}: replicas that have moved away are set aside", logDir, e);
            return ClusterImage.EMPTY;
        }
    }

    /// Stores the metadata of a node that has diverged, unless an earlier loss is still unchecked. Called before
    /// the quorum is closed, which sets a diverged Raft log aside.
    ///
    /// @param inMemory is stored if the disk has no Raft log
    public synchronized void saveIfDiverged(Quorum quorum, ClusterImage inMemory) throws IOException {
        if (!quorum.hasLostOwnMetadata()) return;
        if (!disk.exists(lostFile)) {
            var image = disk.exists(logDir) && log().exist()
                    ? OfflineMetadataLog.read(log()).image()
                    : inMemory;
            AtomicTextFile.replacePrivate(
                    disk,
                    lostFile,
                    SurvivingMetadata.committed(running, image, 0).encode());
        }
        quorum.releaseDivergedLog();
    }

    public synchronized Optional<ClusterImage> readLost() throws IOException {
        if (!disk.exists(lostFile)) return Optional.empty();
        try {
            return Optional.of(decode(lostFile).image());
        } catch (IOException e) {
            throw new IOException("""
                    %s cannot be read. Keep the data directory, which may have the only copies of some records, and \
                    replace this node with an empty node""".formatted(lostFile), e);
        }
    }

    /// Deletes all metadata that the quorum has lost, also the copy: it may be ahead of the quorum.
    public synchronized void deleteLost() throws IOException {
        deleteCopy();
        disk.delete(lostFile);
        syncNames();
    }

    /// Stores a committed image, unless the copy is as new.
    synchronized void updateCopy(ClusterImage image, long nowMs) throws IOException {
        if (copiedIndex < 0) copiedImage();
        if (hasChanged() || image.index() <= copiedIndex) return;
        AtomicTextFile.replacePrivate(
                disk,
                copyFile,
                SurvivingMetadata.committed(running, image, nowMs).encode());
        copiedIndex = image.index();
    }

    /// Deletes the copy, because the Raft log of this node has the metadata.
    synchronized void deleteCopy() throws IOException {
        if (hasChanged()) return;
        disk.delete(copyFile);
        copiedIndex = 0;
    }
}
