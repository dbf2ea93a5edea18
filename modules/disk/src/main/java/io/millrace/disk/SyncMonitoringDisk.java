package io.millrace.disk;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// A [Disk] that reports every failed sync to a listener, even if the caller ignores the exception. Linux
/// reports a lost write only once: the next sync of the same file succeeds.
public final class SyncMonitoringDisk extends ForwardingDisk {

    private final Consumer<IOException> failureListener;

    /// @param failureListener notified of every failed sync, on any thread, before the caller gets the exception
    public SyncMonitoringDisk(Disk disk, Consumer<IOException> failureListener) {
        super(disk);
        this.failureListener = failureListener;
    }

    @Override
    public DiskFile openToRead(Path file) throws IOException {
        return new MonitoredFile(super.openToRead(file));
    }

    @Override
    public DiskFile openToAppend(Path file) throws IOException {
        return new MonitoredFile(super.openToAppend(file));
    }

    @Override
    public void syncFiles(List<Path> files) throws IOException {
        monitored(() -> delegate().syncFiles(files));
    }

    @Override
    public void syncDirectories(List<Path> directories) throws IOException {
        monitored(() -> delegate().syncDirectories(directories));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        monitored(() -> super.syncDirectory(directory));
    }

    private interface Sync {
        void run() throws IOException;
    }

    private void monitored(Sync sync) throws IOException {
        try {
            sync.run();
        } catch (NoSuchFileException | TransientDiskException e) {
            throw e; // it was deleted, or could not be opened: no write was lost
        } catch (IOException e) {
            failureListener.accept(e);
            throw e;
        }
    }

    private final class MonitoredFile extends ForwardingFile {

        MonitoredFile(DiskFile file) {
            super(file);
        }

        @Override
        public void writeBack(long positionBytes, long lengthBytes, boolean waits) throws IOException {
            monitored(() -> super.writeBack(positionBytes, lengthBytes, waits));
        }

        @Override
        public void sync() throws IOException {
            try {
                super.sync();
            } catch (IOException e) {
                failureListener.accept(e);
                throw e;
            }
        }
    }
}
