package io.millrace.log.directory;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects whether a log directory may have lost unsynced data. A killed process leaves that in the page cache,
/// where the next one finds it, unless the machine has rebooted in between.
///
/// The file `machine-run` holds the boot id of the machine during which the directory was last complete, or
/// says that everything is synced. After a possible loss it is not updated until the cluster has been informed
/// ([#recordBootId]).
final class RebootDetector {

    static final String FILE = "machine-run";

    private static final String ALL_SYNCED = "all is on the disk";
    private static final Logger LOG = LoggerFactory.getLogger(RebootDetector.class);

    private final Disk disk;
    private final Path file;
    private final boolean hasLostNothing;
    private final boolean wasAllSynced;
    private final boolean isPageCacheSuspect;
    private boolean isFileCurrent;

    /// Compares the file with the current boot id.
    RebootDetector(Disk disk, Path dir) throws IOException {
        this.disk = disk;
        this.file = dir.resolve(FILE);
        var bootId = disk.bootId();
        boolean isSameBoot = !bootId.isEmpty() && fileEquals(bootId);
        this.hasLostNothing = fileEquals(ALL_SYNCED) || isSameBoot;
        this.wasAllSynced = disk.exists(file) && !isSameBoot;
        this.isPageCacheSuspect = !disk.exists(file);
        if (hasLostNothing) recordBootId();
    }

    boolean hasLostNothing() {
        return hasLostNothing;
    }

    /// Whether everything was synced when this process started. Otherwise the page cache may have newer data,
    /// also of logs that are not opened.
    boolean wasAllSynced() {
        return wasAllSynced;
    }

    /// Whether the disk may have failed since the machine booted. Then the page cache may hold data that never
    /// reached the disk but is marked as clean, so that no sync writes it.
    boolean isPageCacheSuspect() {
        return isPageCacheSuspect;
    }

    private boolean fileEquals(String text) throws IOException {
        return disk.exists(file) && AtomicTextFile.readLines(disk, file).equals(List.of(text));
    }

    /// The cluster knows whether this directory lost data: from here on, another loss has to be detected.
    synchronized void recordBootId() throws IOException {
        isFileCurrent = true;
        var bootId = disk.bootId();
        if (bootId.isEmpty()) disk.delete(file);
        else if (!fileEquals(bootId)) AtomicTextFile.replace(disk, file, bootId + "\n");
    }

    /// Records at shutdown that everything is synced.
    synchronized void recordAllSynced() throws IOException {
        if (isFileCurrent) AtomicTextFile.replace(disk, file, ALL_SYNCED + "\n");
    }

    /// A write or sync has failed: the page cache cannot be trusted any more.
    synchronized void invalidate() {
        isFileCurrent = false;
        try {
            disk.delete(file);
        } catch (IOException e) {
            LOG.warn(
                    "{} could not be deleted: the next start may trust a page cache that is out of step with the disk",
                    file,
                    e);
        }
    }
}
