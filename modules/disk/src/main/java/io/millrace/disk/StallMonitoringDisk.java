package io.millrace.disk;

import io.millrace.disk.StallDetector.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/// A [Disk] that tells a [StallDetector] about its writes and syncs. Writes go to the page cache and return at
/// once, unless the disk does not respond. A sync may take long, so its callers report the wait
/// themselves, with [StallDetector#begin].
public final class StallMonitoringDisk extends ForwardingDisk {

    private final StallDetector stallDetector;

    public StallMonitoringDisk(Disk disk, StallDetector stallDetector) {
        super(disk);
        this.stallDetector = stallDetector;
    }

    @Override
    public DiskFile openToRead(Path file) throws IOException {
        return new MonitoredFile(super.openToRead(file));
    }

    @Override
    public DiskFile openToAppend(Path file) throws IOException {
        try (Wait _ = stallDetector.begin()) {
            return new MonitoredFile(super.openToAppend(file));
        }
    }

    @Override
    public void syncFiles(List<Path> files) throws IOException {
        delegate().syncFiles(files);
        if (!files.isEmpty()) stallDetector.onSynced();
    }

    @Override
    public void syncDirectories(List<Path> directories) throws IOException {
        delegate().syncDirectories(directories);
        if (!directories.isEmpty()) stallDetector.onSynced();
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        super.syncDirectory(directory);
        stallDetector.onSynced();
    }

    private final class MonitoredFile extends ForwardingFile {

        MonitoredFile(DiskFile file) {
            super(file);
        }

        @Override
        public void append(ByteBuffer[] buffers, int count) throws IOException {
            try (Wait _ = stallDetector.begin()) {
                super.append(buffers, count);
            }
        }

        @Override
        public void write(ByteBuffer source, long positionBytes) throws IOException {
            try (Wait _ = stallDetector.begin()) {
                super.write(source, positionBytes);
            }
        }

        @Override
        public void sync() throws IOException {
            super.sync();
            stallDetector.onSynced();
        }
    }
}
