package io.millrace.disk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// A [Disk] that counts its open files, for [OpenFileLimit].
public final class FileCountingDisk extends ForwardingDisk {

    private final AtomicInteger openFiles = new AtomicInteger();

    public FileCountingDisk(Disk disk) {
        super(disk);
    }

    int openFiles() {
        return openFiles.get();
    }

    @Override
    public DiskFile openToRead(Path file) throws IOException {
        return new CountedFile(super.openToRead(file), openFiles);
    }

    @Override
    public DiskFile openToScrub(Path file) throws IOException {
        return new CountedFile(super.openToScrub(file), openFiles);
    }

    @Override
    public DiskFile openToAppend(Path file) throws IOException {
        return new CountedFile(super.openToAppend(file), openFiles);
    }

    /// Does not count the files, which are open only for the duration of the call.
    @Override
    public void syncFiles(List<Path> files) throws IOException {
        delegate().syncFiles(files);
    }

    @Override
    public void syncDirectories(List<Path> directories) throws IOException {
        delegate().syncDirectories(directories);
    }

    /// Counted from its creation until it is first closed.
    private static final class CountedFile extends ForwardingFile {

        private final AtomicInteger openFiles;
        private final AtomicBoolean isClosed = new AtomicBoolean();

        CountedFile(DiskFile file, AtomicInteger openFiles) {
            super(file);
            this.openFiles = openFiles;
            openFiles.incrementAndGet();
        }

        @Override
        public void close() throws IOException {
            if (isClosed.compareAndSet(false, true)) openFiles.decrementAndGet();
            super.close();
        }
    }
}
