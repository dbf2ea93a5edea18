package io.millrace.sim;

import io.millrace.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// An open file. It stays usable after the file was renamed or deleted, until the process crashes.
final class SimDiskFile implements DiskFile {

    /// Average number of writes between write-backs by the operating system.
    private static final int WRITES_PER_WRITE_BACK = 24;

    private final SimDisk disk;
    private final RandomGenerator random;
    private final Path path;
    private final SimFileContent content;
    private final boolean isWritable;
    private long endBytes;

    /// Whether the process crashes in the middle of the current write.
    private boolean isLastChange;

    /// The failure of the current write.
    private @Nullable IOException failure;

    private boolean isClosed;

    SimDiskFile(SimDisk disk, Path path, SimFileContent content, boolean isWritable) {
        this.disk = disk;
        this.random = disk.random();
        this.path = path;
        this.content = content;
        this.isWritable = isWritable;
        this.endBytes = content.sizeBytes();
        disk.onOpened(this);
    }

    Path path() {
        return path;
    }

    String name() {
        return SimPaths.name(path);
    }

    /// Its size, without a disk operation.
    long contentBytes() {
        return content.sizeBytes();
    }

    @Override
    public long sizeBytes() throws IOException {
        ensureOpen();
        return content.sizeBytes();
    }

    @Override
    public void append(ByteBuffer[] buffers, int count) throws IOException {
        int bytes = 0;
        for (int i = 0; i < count; i++) bytes += buffers[i].remaining();
        int allowed = startWrite(bytes, endBytes);
        for (int i = 0; i < count && allowed > 0; i++) {
            int part = Math.min(allowed, buffers[i].remaining());
            allowed -= part;
            endBytes += writePart(buffers[i], part, endBytes);
        }
        finishWrite();
    }

    @Override
    public void write(ByteBuffer source, long positionBytes) throws IOException {
        writePart(source, startWrite(source.remaining(), positionBytes), positionBytes);
        finishWrite();
    }

    private int writePart(ByteBuffer source, int bytes, long positionBytes) {
        int limit = source.limit();
        source.limit(source.position() + bytes);
        content.write(source, positionBytes, disk.clock().wallMs());
        source.limit(limit);
        return bytes;
    }

    /// Counts the write, and returns how many bytes of it to apply.
    private int startWrite(int bytes, long positionBytes) throws IOException {
        ensureOpen();
        if (!isWritable) throw new IOException(path + " was opened for reading");
        isLastChange = disk.countChange("write", path, () -> "%d bytes at %d".formatted(bytes, positionBytes));
        failure = disk.injectFault(SimDiskFault.Kind.WRITE, path) ? SimDisk.injectedFailure("write", path) : null;
        if (isLastChange || failure != null) return random.nextInt(bytes + 1);
        long growthBytes = Math.max(0, positionBytes + bytes - content.sizeBytes());
        long missingBytes = disk.missingBytes(growthBytes);
        if (missingBytes > 0) failure = disk.noSpaceFailure(path);
        return Math.clamp(bytes - missingBytes, 0, bytes);
    }

    private void finishWrite() throws IOException {
        if (isLastChange) throw disk.crash();
        if (failure != null) throw failure;
        if (random.nextInt(WRITES_PER_WRITE_BACK) == 0) content.persistRandomSectors(random);
    }

    @Override
    public int read(ByteBuffer target, long positionBytes) throws IOException {
        ensureOpen();
        if (disk.injectFault(SimDiskFault.Kind.READ, path)) throw SimDisk.injectedFailure("read", path);
        return content.read(target, positionBytes);
    }

    @Override
    public long transferTo(long positionBytes, long maxBytes, WritableByteChannel to) throws IOException {
        var bytes = ByteBuffer.allocate((int) Math.clamp(sizeBytes() - positionBytes, 0, maxBytes));
        read(bytes, positionBytes);
        return to.write(bytes.flip());
    }

    @Override
    public boolean isInPageCache(long positionBytes, long lengthBytes) {
        return content.isInPageCache(positionBytes, lengthBytes);
    }

    @Override
    public void sync() throws IOException {
        ensureOpen();
        boolean crashes = disk.countChange("sync", path);
        if (disk.injectFault(SimDiskFault.Kind.SYNC, path)) {
            content.failSync(random);
            throw SimDisk.injectedFailure("sync", path);
        }
        if (crashes) {
            content.persistRandomSectors(random);
            throw disk.crash();
        }
        content.sync();
        disk.runDuringSync();
        disk.ensureNotCrashed();
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
        ensureOpen();
        if (!isWritable) throw new IOException(path + " was opened for reading");
        boolean crashes = disk.countChange("truncate", path, () -> "to " + sizeBytes);
        if (disk.injectFault(SimDiskFault.Kind.WRITE, path)) throw SimDisk.injectedFailure("truncate", path);
        if (!crashes || random.nextBoolean())
            content.truncate(sizeBytes, disk.clock().wallMs());
        if (crashes) throw disk.crash();
        endBytes = Math.min(sizeBytes, content.sizeBytes());
    }

    private void ensureOpen() throws IOException {
        disk.ensureNotCrashed();
        if (isClosed) throw new IOException(path + " is closed");
    }

    @Override
    public void close() {
        if (!isClosed) disk.onClosed(this);
        isClosed = true;
    }
}
