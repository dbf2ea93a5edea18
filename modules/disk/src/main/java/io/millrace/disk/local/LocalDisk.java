package io.millrace.disk.local;

import io.millrace.disk.BadSectorException;
import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import io.millrace.disk.DiskFullException;
import io.millrace.disk.DiskPace;
import io.millrace.disk.TransientDiskException;
import io.millrace.model.system.Errno;
import io.millrace.model.system.LinuxFeature;
import io.millrace.model.system.NioInternals;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.channels.WritableByteChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The machine's file system. What fails for a reason that passes fails with [TransientDiskException], a write
/// without space left with its subtype [DiskFullException], and a read of a bad sector with [BadSectorException].
///
/// A failed sync is never reported as [TransientDiskException], whatever its cause: afterwards it is unknown which
/// writes are on the disk.
public final class LocalDisk implements Disk {

    private static final Logger LOG = LoggerFactory.getLogger(LocalDisk.class);

    /// Parts of the mode of a file. The sticky bit marks a directory that all users share, such as `/tmp`.
    private static final int MODE_BITS = 07777;

    private static final int STICKY = 01000;
    private static final int OTHERS = 07;

    /// Where Linux provides [#bootId].
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path NULL_DEVICE = Path.of("/dev/null");

    /// `/dev/null`, or null. Transferring a file to it loads the file into the page cache, for a quarter of
    /// the cost of reading it into memory.
    private final @Nullable FileChannel nullDevice = openNullDevice();

    /// One for each file system, so that one that does not respond delays no other.
    private final Map<Object, GradualDeletion> deletionsByDevice = new ConcurrentHashMap<>();

    private final GradualDeletion unnamedFiles = new GradualDeletion();

    @Override
    public DiskFile openToRead(Path file) throws IOException {
        return new ChannelFile(file, open(file, StandardOpenOption.READ), nullDevice);
    }

    private static FileChannel open(Path file, OpenOption... options) throws IOException {
        try {
            return FileChannel.open(file, options);
        } catch (IOException e) {
            throw asTransient(e);
        }
    }

    @Override
    public DiskFile openToScrub(Path file) throws IOException {
        try {
            var direct = DirectFile.openOrNull(file);
            if (direct != null) return direct;
        } catch (IOException e) {
            throw asTransient(e);
        }
        return openToRead(file);
    }

    @Override
    public DiskFile openToAppend(Path file) throws IOException {
        var channel = open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        channel.position(channel.size());
        return new ChannelFile(file, channel, nullDevice);
    }

    @Override
    public void createPrivate(Path file) throws IOException {
        delete(file);
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (IOException e) {
            throw asTransient(e);
        }
    }

    @Override
    public boolean exists(Path path) {
        return mayMatch(path, _ -> true);
    }

    @Override
    public boolean isDirectory(Path path) {
        return mayMatch(path, BasicFileAttributes::isDirectory);
    }

    /// Unlike `Files.notExists`, this creates no exception for a missing file.
    private static boolean mayMatch(Path path, Predicate<BasicFileAttributes> condition) {
        try {
            var attributes = path.getFileSystem().provider().readAttributesIfExists(path, BasicFileAttributes.class);
            return attributes != null && condition.test(attributes);
        } catch (IOException e) {
            LOG.trace("{} cannot be examined; the next access reports why", path, e);
            return true;
        }
    }

    @Override
    public List<String> list(Path directory) throws IOException {
        try (var entries = Files.newDirectoryStream(directory)) {
            var names = new ArrayList<String>();
            for (var entry : entries) names.add(entry.getFileName().toString());
            Collections.sort(names);
            return Collections.unmodifiableList(names);
        } catch (DirectoryIteratorException e) {
            throw asTransient(Objects.requireNonNull(e.getCause()));
        } catch (IOException e) {
            throw asTransient(e);
        }
    }

    @Override
    public void createDirectories(Path directory) throws IOException {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw asTransient(e);
        }
    }

    @Override
    public boolean closeToOthers(Path directory) throws IOException {
        // unlike the POSIX view, this keeps the set-group-ID bit of a volume
        int mode = (Integer) Files.getAttribute(directory, "unix:mode") & MODE_BITS;
        if ((mode & OTHERS) == 0) return true;
        boolean isEmpty = list(directory).stream().allMatch(name -> name.startsWith(".") || name.equals("lost+found"));
        if (!isEmpty || (mode & STICKY) != 0) return false;
        try {
            Files.setAttribute(directory, "unix:mode", mode & ~OTHERS);
            return true;
        } catch (FileSystemException e) {
            LOG.debug("the mode of {} cannot be changed", directory, e); // usually it belongs to another user
            return false;
        }
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw asTransient(e);
        }
    }

    @Override
    public void delete(Path path) throws IOException {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw asTransient(e);
        }
    }

    @Override
    public void closeDeleted(DiskFile file) throws IOException {
        unnamedFiles.close(file);
    }

    @Override
    public void deleteGradually(Path file, DiskPace pace) throws IOException {
        try {
            if (Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && GradualDeletion.isUsefulFor(Files.size(file))) {
                deletionsByDevice
                        .computeIfAbsent(device(file), _ -> new GradualDeletion())
                        .delete(file, pace);
            } else {
                Files.deleteIfExists(file);
            }
        } catch (NoSuchFileException e) {
            LOG.debug("{} is deleted already", file, e);
        } catch (IOException e) {
            throw asTransient(e);
        }
    }

    @Override
    public void syncFiles(List<Path> files) throws IOException {
        Disk.super.syncFiles(files.size() < 2 ? files : ParallelSync.sync(files));
    }

    @Override
    public void syncDirectories(List<Path> directories) throws IOException {
        Disk.super.syncDirectories(
                directories.size() < 2 ? directories : ParallelSync.sync(directories, SyncQueue.FSYNC));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        try (var channel = open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    @Override
    public long modifiedMs(Path file) throws IOException {
        return Files.getLastModifiedTime(file).toMillis();
    }

    @Override
    public void setModifiedMs(Path file, long wallMs) throws IOException {
        Files.setLastModifiedTime(file, FileTime.fromMillis(wallMs));
    }

    @Override
    public long sizeBytes(Path file) throws IOException {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw asTransient(e);
        }
    }

    @Override
    public long freeBytes(Path path) throws IOException {
        return Files.getFileStore(path).getUsableSpace();
    }

    @Override
    public long totalBytes(Path path) throws IOException {
        return Files.getFileStore(path).getTotalSpace();
    }

    @Override
    public Path mountPoint(Path path) throws IOException {
        if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) return Disk.super.mountPoint(path);
        var existing = path.toAbsolutePath().normalize();
        var parent = existing.getParent();
        while (parent != null && Files.notExists(existing)) {
            existing = parent;
            parent = existing.getParent();
        }
        var mountPoint = existing.toRealPath();
        var device = device(mountPoint);
        for (var above = mountPoint.getParent(); above != null; above = above.getParent()) {
            if (!device.equals(device(above))) break;
            mountPoint = above;
        }
        return mountPoint;
    }

    /// Identifies the file system of an existing path.
    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }

    @Override
    public String bootId() {
        if (!LinuxFeature.BOOT_ID.isEnabled()) return "";
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException e) {
            LOG.debug("the system does not provide a boot id", e);
            LinuxFeature.BOOT_ID.reportMissing(LOG::info);
            return "";
        }
    }

    @Override
    public Optional<Closeable> tryLock(Path file) throws IOException {
        var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) return Optional.of(channel);
        } catch (OverlappingFileLockException e) {
            // locked by this process: treated like a lock of another process
        }
        channel.close();
        return Optional.empty();
    }

    /// Returns a [TransientDiskException] if the cause of the failure passes, else the failure itself.
    private static IOException asTransient(IOException failure) {
        var message = String.valueOf(failure.getMessage());
        if (failure instanceof AccessDeniedException)
            return new TransientDiskException("this process may not access " + message, failure);
        if (Errno.isReasonOf(failure, Errno.ENOSPC, Errno.EDQUOT)) return new DiskFullException(message, failure);
        boolean mayPass =
                Errno.isReasonOf(failure, Errno.EMFILE, Errno.ENFILE, Errno.ENOMEM, Errno.EAGAIN, Errno.EINTR);
        return mayPass ? new TransientDiskException(message, failure) : failure;
    }

    /// Returns a [BadSectorException] if the disk could not read the bytes, or their checksum was wrong; else
    /// the failure itself.
    static IOException asBadSector(IOException failure, long positionBytes) {
        if (!Errno.isReasonOf(failure, Errno.EIO, Errno.ENODATA, Errno.EREMOTEIO, Errno.EILSEQ)) return failure;
        return new BadSectorException("%s at position %d".formatted(failure.getMessage(), positionBytes), failure);
    }

    private static @Nullable FileChannel openNullDevice() {
        try {
            return Files.isWritable(NULL_DEVICE) ? FileChannel.open(NULL_DEVICE, StandardOpenOption.WRITE) : null;
        } catch (IOException e) {
            LOG.debug("{} cannot be opened; cold pages are read into memory instead", NULL_DEVICE, e);
            return null;
        }
    }

    /// A file opened by path. Appends use the position of the channel; reads and transfers do not change it.
    ///
    /// @param path the path when the file was opened
    private record ChannelFile(
            Path path, FileChannel channel, @Nullable FileChannel nullDevice) implements DiskFile {

        @Override
        public long sizeBytes() throws IOException {
            return channel.size();
        }

        @Override
        public void append(ByteBuffer[] buffers, int count) throws IOException {
            try {
                int unfinished = 0;
                while (unfinished < count) {
                    channel.write(buffers, unfinished, count - unfinished);
                    while (unfinished < count && !buffers[unfinished].hasRemaining()) unfinished++;
                }
            } catch (IOException e) {
                throw asTransient(e);
            }
        }

        @Override
        public void write(ByteBuffer source, long positionBytes) throws IOException {
            try {
                long position = positionBytes;
                while (source.hasRemaining()) position += channel.write(source, position);
            } catch (IOException e) {
                throw asTransient(e);
            }
        }

        @Override
        public int read(ByteBuffer target, long positionBytes) throws IOException {
            try {
                return channel.read(target, positionBytes);
            } catch (IOException e) {
                throw asBadSector(e, positionBytes);
            }
        }

        @Override
        public long transferTo(long positionBytes, long maxBytes, WritableByteChannel to) throws IOException {
            return Sendfile.transfer(channel, positionBytes, maxBytes, to);
        }

        @Override
        public int descriptor() {
            return NioInternals.INSTANCE == null ? -1 : NioInternals.INSTANCE.descriptorOf(channel);
        }

        @Override
        public void suppressReadahead(long positionBytes, long lengthBytes) {
            LinuxPageCache.load(path, descriptor(), positionBytes, lengthBytes);
        }

        @Override
        public long loadIntoPageCache(long positionBytes, long lengthBytes) throws IOException {
            if (nullDevice == null) return DiskFile.super.loadIntoPageCache(positionBytes, lengthBytes);
            long total = 0;
            while (total < lengthBytes) {
                long sent = channel.transferTo(positionBytes + total, lengthBytes - total, nullDevice);
                if (sent <= 0) break;
                total += sent;
            }
            return total;
        }

        @Override
        public boolean isInPageCache(long positionBytes, long lengthBytes) {
            return LinuxPageCache.contains(path, descriptor(), positionBytes, lengthBytes);
        }

        @Override
        public void writeBack(long positionBytes, long lengthBytes, boolean waits) throws IOException {
            LinuxPageCache.writeBack(descriptor(), positionBytes, lengthBytes, waits);
        }

        @Override
        public void sync() throws IOException {
            channel.force(false);
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            channel.truncate(sizeBytes);
            channel.position(sizeBytes);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
