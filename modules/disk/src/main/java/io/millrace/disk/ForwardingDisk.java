package io.millrace.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// A [Disk] that delegates to another one: the base class of disks that change some operations.
///
/// [#syncFiles] opens each file with [#openToRead], so that a subclass that changes the files need not override
/// it. To have them synced at the same time, a subclass passes the call on to [#delegate].
public abstract class ForwardingDisk implements Disk {

    private final Disk disk;

    protected ForwardingDisk(Disk disk) {
        this.disk = disk;
    }

    protected final Disk delegate() {
        return disk;
    }

    @Override
    public DiskFile openToRead(Path file) throws IOException {
        return disk.openToRead(file);
    }

    @Override
    public DiskFile openToScrub(Path file) throws IOException {
        return disk.openToScrub(file);
    }

    @Override
    public DiskFile openToAppend(Path file) throws IOException {
        return disk.openToAppend(file);
    }

    @Override
    public void createPrivate(Path file) throws IOException {
        disk.createPrivate(file);
    }

    @Override
    public boolean exists(Path path) {
        return disk.exists(path);
    }

    @Override
    public boolean isDirectory(Path path) {
        return disk.isDirectory(path);
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        disk.createDirectories(directory);
    }

    @Override
    public boolean closeToOthers(Path directory) throws IOException {
        return disk.closeToOthers(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(Path path) throws IOException {
        disk.delete(path);
    }

    @Override
    public void closeDeleted(DiskFile file) throws IOException {
        disk.closeDeleted(file);
    }

    @Override
    public void deleteGradually(Path file, DiskPace pace) throws IOException {
        disk.deleteGradually(file, pace);
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long modifiedMs(Path file) throws IOException {
        return disk.modifiedMs(file);
    }

    @Override
    public void setModifiedMs(Path file, long wallMs) throws IOException {
        disk.setModifiedMs(file, wallMs);
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        return disk.sizeBytes(file);
    }

    @Override
    public long freeBytes(Path path) throws IOException {
        return disk.freeBytes(path);
    }

    @Override
    public long totalBytes(Path path) throws IOException {
        return disk.totalBytes(path);
    }

    @Override
    public Path mountPoint(Path path) throws IOException {
        return disk.mountPoint(path);
    }

    @Override
    public String bootId() {
        return disk.bootId();
    }

    @Override
    public Optional<Closeable> tryLock(Path file) throws IOException {
        return disk.tryLock(file);
    }

    /// A [DiskFile] that delegates to another one.
    public abstract static class ForwardingFile implements DiskFile {

        private final DiskFile file;

        protected ForwardingFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public void append(ByteBuffer[] buffers, int count) throws IOException {
            file.append(buffers, count);
        }

        @Override
        public void write(ByteBuffer source, long positionBytes) throws IOException {
            file.write(source, positionBytes);
        }

        @Override
        public int read(ByteBuffer target, long positionBytes) throws IOException {
            return file.read(target, positionBytes);
        }

        @Override
        public long transferTo(long positionBytes, long maxBytes, WritableByteChannel to) throws IOException {
            return file.transferTo(positionBytes, maxBytes, to);
        }

        @Override
        public void suppressReadahead(long positionBytes, long lengthBytes) {
            file.suppressReadahead(positionBytes, lengthBytes);
        }

        @Override
        public long loadIntoPageCache(long positionBytes, long lengthBytes) throws IOException {
            return file.loadIntoPageCache(positionBytes, lengthBytes);
        }

        @Override
        public boolean isInPageCache(long positionBytes, long lengthBytes) {
            return file.isInPageCache(positionBytes, lengthBytes);
        }

        @Override
        public int descriptor() {
            return file.descriptor();
        }

        @Override
        public void writeBack(long positionBytes, long lengthBytes, boolean waits) throws IOException {
            file.writeBack(positionBytes, lengthBytes, waits);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            file.truncate(sizeBytes);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
