package io.millrace.disk;

import io.millrace.model.Clock;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A file system in memory that can simulate failed writes and syncs, power failures, bad sectors and
/// corruption. Thread-safe.
public final class MemoryDisk implements Disk {

    /// The content of a file. Open files keep it when the file is deleted.
    private static final class Content {
        byte[] bytes = new byte[64];
        int size;
        int synced;

        /// The end of what was written since the last sync. Bytes that were there before may follow.
        int writtenEnd;

        /// Bytes from here on were lost by a failed sync: later syncs succeed without writing them. -1 when
        /// there are none.
        int lostFrom = -1;

        long modifiedMs;

        /// What the disk holds if that differs from the page cache.
        byte @Nullable [] onDisk;
    }

    /// A range of a file that cannot be read.
    private record BadBytes(Content content, long from, long to) {}

    private final Clock clock;
    private final Map<Path, Content> files = new TreeMap<>();
    private final Set<Path> directories = new HashSet<>();
    private final Map<Path, Object> locks = new HashMap<>();
    private @Nullable Predicate<Path> failingWrites;
    private @Nullable Predicate<Path> failingSyncs;
    private @Nullable BadBytes badBytes;
    private long capacity = 1L << 40;
    private long bytesRead;
    private long syncs;
    private int openFiles;

    public MemoryDisk(Clock clock) {
        this.clock = clock;
    }

    /// Lets writes to matching files fail half-way; null: to none.
    public synchronized void failWrites(@Nullable Predicate<Path> which) {
        failingWrites = which;
    }

    /// Lets syncs of matching files fail; null: of none.
    public synchronized void failSyncs(@Nullable Predicate<Path> which) {
        failingSyncs = which;
    }

    /// Sets what the disk holds, while the page cache keeps the content; null: the same as the page cache.
    public synchronized void setDiskContent(Path file, byte @Nullable [] bytes) throws IOException {
        content(file).onDisk = bytes;
    }

    /// Lets reads of this range of the file fail.
    public synchronized void failReads(Path file, long from, long to) throws IOException {
        badBytes = new BadBytes(content(file), from, to);
    }

    /// Sets the size of the disk; existing files stay.
    public synchronized void setCapacity(long bytes) {
        capacity = bytes;
    }

    /// Simulates the end of the process: releases its locks, and keeps what it wrote.
    public synchronized void killProcess() {
        locks.clear();
    }

    /// Simulates a power failure: each file ends at a random position in what was written after its last sync.
    /// Directory entries are kept.
    public synchronized void losePower(Random random) {
        killProcess();
        for (var content : files.values()) {
            if (content.size > content.synced) {
                int end =
                        content.writtenEnd > content.synced ? Math.min(content.size, content.writtenEnd) : content.size;
                content.size = content.synced + random.nextInt(end - content.synced + 1);
            }
            content.writtenEnd = 0;
            content.synced = content.size;
        }
    }

    /// The current content of the file.
    public synchronized byte[] bytes(Path file) throws IOException {
        var content = content(file);
        return Arrays.copyOf(content.bytes, content.size);
    }

    /// Replaces the content of the file, or creates it.
    public synchronized void replaceContent(Path file, byte[] bytes) {
        var content = files.computeIfAbsent(file, _ -> new Content());
        content.bytes = bytes.clone();
        content.size = bytes.length;
        content.synced = bytes.length;
    }

    /// The current files, by path.
    synchronized Map<Path, Object> files() {
        return Map.copyOf(files);
    }

    /// Restores files from a result of [#files].
    synchronized void restoreFiles(Map<Path, Object> named) {
        files.clear();
        named.forEach((path, content) -> files.put(path, (Content) content));
    }

    /// Bytes read from all files so far.
    public synchronized long bytesRead() {
        return bytesRead;
    }

    /// Syncs of files so far.
    public synchronized long syncs() {
        return syncs;
    }

    /// Simulates the state after a failed sync: everything written and not synced counts as clean, but is not
    /// on the disk. Only bytes that are written again will be synced.
    public synchronized void dropUnsyncedPages() {
        for (var content : files.values()) {
            if (content.synced < content.size) content.lostFrom = content.synced;
        }
    }

    public synchronized int openFiles() {
        return openFiles;
    }

    private Content content(Path file) throws IOException {
        var content = files.get(file);
        if (content == null) throw new NoSuchFileException(file.toString());
        return content;
    }

    @Override
    public synchronized DiskFile openToRead(Path file) throws IOException {
        return new MemoryFile(file, content(file), false);
    }

    @Override
    public synchronized DiskFile openToScrub(Path file) throws IOException {
        var content = content(file);
        if (content.onDisk == null) return openToRead(file);
        var diskContent = new Content();
        diskContent.bytes = content.onDisk;
        diskContent.size = content.onDisk.length;
        return new MemoryFile(file, diskContent, false);
    }

    @Override
    public synchronized DiskFile openToAppend(Path file) throws IOException {
        if (!directories.contains(file.getParent())) throw new NoSuchFileException(file.toString());
        var content = files.computeIfAbsent(file, _ -> new Content());
        if (content.modifiedMs == 0) content.modifiedMs = clock.wallMs();
        return new MemoryFile(file, content, true);
    }

    @Override
    public synchronized boolean exists(Path path) {
        return files.containsKey(path) || directories.contains(path);
    }

    @Override
    public synchronized boolean isDirectory(Path path) {
        return directories.contains(path);
    }

    @Override
    public synchronized List<String> list(Path directory) throws IOException {
        if (!directories.contains(directory)) throw new NoSuchFileException(directory.toString());
        var names = new TreeSet<String>();
        for (var path : files.keySet()) {
            if (directory.equals(path.getParent())) names.add(String.valueOf(path.getFileName()));
        }
        for (var path : directories) {
            if (directory.equals(path.getParent())) names.add(String.valueOf(path.getFileName()));
        }
        return List.copyOf(names);
    }

    @Override
    public synchronized void createDirectories(Path directory) {
        for (@Nullable Path path = directory; path != null; path = path.getParent()) directories.add(path);
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        if (directories.remove(from)) {
            directories.add(to);
            for (var file : List.copyOf(files.keySet())) {
                if (!file.startsWith(from)) continue;
                files.put(to.resolve(from.relativize(file)), content(file));
                files.remove(file);
            }
            return;
        }
        files.put(to, content(from));
        files.remove(from);
    }

    @Override
    public synchronized void delete(Path path) throws IOException {
        if (directories.contains(path) && !list(path).isEmpty()) throw new DirectoryNotEmptyException(path.toString());
        directories.remove(path);
        files.remove(path);
    }

    @Override
    public synchronized void syncDirectory(Path directory) throws IOException {
        if (!directories.contains(directory)) throw new NoSuchFileException(directory.toString());
    }

    @Override
    public synchronized long modifiedMs(Path file) throws IOException {
        return content(file).modifiedMs;
    }

    @Override
    public synchronized void setModifiedMs(Path file, long wallMs) throws IOException {
        content(file).modifiedMs = wallMs;
    }

    @Override
    public synchronized long sizeBytes(Path file) throws IOException {
        return content(file).size;
    }

    @Override
    public synchronized long freeBytes(Path path) {
        long used = files.values().stream().mapToLong(content -> content.size).sum();
        return Math.max(0, capacity - used);
    }

    @Override
    public synchronized long totalBytes(Path path) {
        return capacity;
    }

    @Override
    public synchronized Optional<Closeable> tryLock(Path file) {
        var owner = new Object();
        if (locks.putIfAbsent(file, owner) != null) return Optional.empty();
        return Optional.of(() -> {
            synchronized (this) {
                locks.remove(file, owner);
            }
        });
    }

    private final class MemoryFile implements DiskFile {

        private final Path path;
        private final Content content;
        private final boolean writable;
        private boolean closed;

        MemoryFile(Path path, Content content, boolean writable) {
            this.path = path;
            this.content = content;
            this.writable = writable;
            openFiles++;
        }

        @Override
        public long sizeBytes() throws IOException {
            synchronized (MemoryDisk.this) {
                ensureOpen();
                return content.size;
            }
        }

        @Override
        public void append(ByteBuffer[] buffers, int count) throws IOException {
            synchronized (MemoryDisk.this) {
                ensureOpen();
                if (!writable) throw new IOException(path + " was opened for reading");
                boolean fails = failingWrites != null && failingWrites.test(path);
                for (int i = 0; i < count; i++) {
                    if (fails && i == count / 2) {
                        buffers[i].limit(buffers[i].position() + buffers[i].remaining() / 2);
                        put(buffers[i]);
                        throw new IOException("the disk failed while writing " + path);
                    }
                    long free = freeBytes(path);
                    if (buffers[i].remaining() > free) {
                        buffers[i].limit(buffers[i].position() + (int) free);
                        put(buffers[i]);
                        throw new DiskFullException("no space for " + path);
                    }
                    put(buffers[i]);
                }
            }
        }

        @Override
        public void write(ByteBuffer source, long positionBytes) throws IOException {
            synchronized (MemoryDisk.this) {
                ensureOpen();
                if (!writable) throw new IOException(path + " was opened for reading");
                if (failingWrites != null && failingWrites.test(path)) {
                    throw new IOException("the disk failed while writing " + path);
                }
                int position = Math.toIntExact(positionBytes);
                long missing = position + source.remaining() - content.size - freeBytes(path);
                if (missing >= source.remaining()) throw new DiskFullException("no space for " + path);
                // the part that fits is written
                if (missing > 0) source.limit(source.limit() - (int) missing);
                int end = position + source.remaining();
                if (end > content.bytes.length) {
                    content.bytes = Arrays.copyOf(content.bytes, Math.max(end, content.bytes.length * 2));
                }
                if (position > content.size) Arrays.fill(content.bytes, content.size, position, (byte) 0);
                source.get(content.bytes, position, source.remaining());
                content.size = Math.max(content.size, end);
                if (content.lostFrom >= 0 && position <= content.lostFrom) content.lostFrom = -1;
                content.synced = Math.min(content.synced, position);
                content.writtenEnd = Math.max(content.writtenEnd, end);
                content.modifiedMs = clock.wallMs();
                if (missing > 0) throw new DiskFullException("no space for all of " + path);
            }
        }

        private void put(ByteBuffer from) {
            int size = from.remaining();
            if (content.size + size > content.bytes.length) {
                content.bytes = Arrays.copyOf(content.bytes, Math.max(content.size + size, content.bytes.length * 2));
            }
            from.get(content.bytes, content.size, size);
            content.size += size;
            content.writtenEnd = content.size;
            content.modifiedMs = clock.wallMs();
        }

        @Override
        public int read(ByteBuffer target, long positionBytes) throws IOException {
            synchronized (MemoryDisk.this) {
                ensureOpen();
                if (positionBytes >= content.size) return -1;
                int count = (int) Math.min(target.remaining(), content.size - positionBytes);
                var broken = badBytes;
                if (broken != null
                        && broken.content() == content
                        && positionBytes < broken.to()
                        && positionBytes + count > broken.from()) {
                    throw new BadSectorException("%s cannot be read at %d".formatted(path, positionBytes));
                }
                target.put(content.bytes, (int) positionBytes, count);
                bytesRead += count;
                return count;
            }
        }

        @Override
        public long transferTo(long positionBytes, long maxBytes, WritableByteChannel to) throws IOException {
            synchronized (MemoryDisk.this) {
                ensureOpen();
                if (positionBytes >= content.size) return 0;
                int count = (int) Math.min(maxBytes, content.size - positionBytes);
                return to.write(ByteBuffer.wrap(content.bytes, (int) positionBytes, count));
            }
        }

        @Override
        public void sync() throws IOException {
            synchronized (MemoryDisk.this) {
                ensureOpen();
                if (failingSyncs != null && failingSyncs.test(path)) throw new IOException("cannot sync " + path);
                syncs++;
                if (content.lostFrom < 0) content.synced = content.size;
                content.writtenEnd = 0;
            }
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            synchronized (MemoryDisk.this) {
                ensureOpen();
                content.size = (int) Math.min(content.size, sizeBytes);
                content.synced = Math.min(content.synced, content.size);
                content.modifiedMs = clock.wallMs();
            }
        }

        private void ensureOpen() throws IOException {
            if (closed) throw new IOException(path + " is closed");
        }

        @Override
        public void close() {
            synchronized (MemoryDisk.this) {
                if (!closed) openFiles--;
                closed = true;
            }
        }
    }
}
