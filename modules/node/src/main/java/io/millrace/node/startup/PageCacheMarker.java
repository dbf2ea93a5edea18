package io.millrace.node.startup;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/// A file in the data directory that exists while this node runs with `log.durability=page-cache`. After a power
/// failure, the setting of the process that failed matters, and not the one of this start: it may have
/// acknowledged records that are lost now.
public final class PageCacheMarker {

    private static final String NAME = "acknowledges-from-page-cache";

    private final Disk disk;
    private final Path file;

    public PageCacheMarker(Disk disk, Path dataDir) {
        this.disk = disk;
        this.file = dataDir.resolve(NAME);
    }

    /// Whether the last process that called [#update] was started with `log.durability=page-cache`.
    public boolean exists() throws IOException {
        return disk.exists(file);
    }

    /// Called when the cluster knows what the previous process may have lost, and before this one acknowledges
    /// records. Waits for the disk.
    public void update(boolean isPageCacheDefault) throws IOException {
        if (isPageCacheDefault == exists()) return;
        if (isPageCacheDefault) AtomicTextFile.replace(disk, file, "log.durability=page-cache\n");
        else disk.delete(file);
    }
}
