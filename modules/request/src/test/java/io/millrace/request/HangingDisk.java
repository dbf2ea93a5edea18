package io.millrace.request;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.local.LocalDisk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A real disk with two simulated faults. A directory can hang: since the simulated loops and file threads cannot
/// wait, any access to it throws an [AssertionError]. The disk can also be full.
public final class HangingDisk implements Disk {

    private final Disk real = new LocalDisk();
    private @Nullable Path hanging;

    /// Whether appends fail because the disk is full.
    public boolean isFull;

    /// Whether less than the reserve is free.
    public boolean isNearlyFull;

    /// Makes all files in `directory` hang until [#resume].
    public void hang(Path directory) {
        hanging = directory;
    }

    public void resume() {
        hanging = null;
    }

    private Path checkNotHanging(Path path) {
        if (hanging != null && path.startsWith(hanging)) throw new AssertionError("blocked on " + path);
        return path;
    }

    @Override
    public DiskFile openToRead(Path file) throws IOException {
        return new HangingFile(file, real.openToRead(checkNotHanging(file)));
    }

    @Override
    public DiskFile openToAppend(Path file) throws IOException {
        return new HangingFile(file, real.openToAppend(checkNotHanging(file)));
    }

    @Override
    public boolean exists(Path path) {
        return real.exists(checkNotHanging(path));
    }

    @Override
    public boolean isDirectory(Path path) {
        return real.isDirectory(checkNotHanging(path));
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return real.list(checkNotHanging(directory));
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        real.createDirectories(checkNotHanging(directory));
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        real.rename(checkNotHanging(from), checkNotHanging(to));
    }

    @Override
    public void delete(Path path) throws IOException {
        real.delete(checkNotHanging(path));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        real.syncDirectory(checkNotHanging(directory));
    }

    @Override
    public long modifiedMs(Path file) throws IOException {
        return real.modifiedMs(checkNotHanging(file));
    }

    @Override
    public void setModifiedMs(Path file, long wallMs) throws IOException {
        real.setModifiedMs(checkNotHanging(file), wallMs);
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        return real.sizeBytes(checkNotHanging(file));
    }

    @Override
    public long freeBytes(Path path) throws IOException {
        return isNearlyFull ? -1 : real.freeBytes(path);
    }

    @Override
    public long totalBytes(Path path) throws IOException {
        return real.totalBytes(path);
    }

    @Override
    public Optional<Closeable> tryLock(Path file) throws IOException {
        return real.tryLock(checkNotHanging(file));
    }

    private final class HangingFile implements DiskFile {

        private final Path path;
        private final DiskFile file;

        HangingFile(Path path, DiskFile file) {
            this.path = path;
            this.file = file;
        }

        private DiskFile checkedFile() {
            HangingDisk.this.checkNotHanging(path);
            return file;
        }

        @Override
        public long sizeBytes() throws IOException {
            return checkedFile().sizeBytes();
        }

        @Override
        public void append(ByteBuffer[] buffers, int count) throws IOException {
            if (isFull) throw new DiskFullException("no space for " + path);
            checkedFile().append(buffers, count);
        }

        @Override
        public void write(ByteBuffer source, long positionBytes) throws IOException {
            checkedFile().write(source, positionBytes);
        }

        @Override
        public int read(ByteBuffer target, long positionBytes) throws IOException {
            return checkedFile().read(target, positionBytes);
        }

        @Override
        public long transferTo(long positionBytes, long maxBytes, WritableByteChannel to) throws IOException {
            return checkedFile().transferTo(positionBytes, maxBytes, to);
        }

        @Override
        public void sync() throws IOException {
            checkedFile().sync();
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            checkedFile().truncate(sizeBytes);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
