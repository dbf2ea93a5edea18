package io.millrace.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// Simulates a crash at a chosen write to a [MemoryDisk]. With a power failure, each creation, renaming or
/// deletion since the last sync of a directory may be undone.
public final class CrashingDisk extends ForwardingDisk {

    /// Thrown instead of a write when the simulated process has crashed.
    public static final class Crash extends Error {
        private static final long serialVersionUID = 1;

        Crash() {
            super("the simulated process has crashed", null, false, false);
        }
    }

    /// A change of directory entries that may not have reached the disk.
    private interface Change {
        void apply(Map<Path, Object> names);
    }

    private final MemoryDisk memoryDisk;
    private final List<Change> unsyncedChanges = new ArrayList<>();
    private Map<Path, Object> syncedNames;
    private int remainingWrites = Integer.MAX_VALUE;
    private int writes;

    public CrashingDisk(MemoryDisk memoryDisk) {
        super(memoryDisk);
        this.memoryDisk = memoryDisk;
        this.syncedNames = memoryDisk.files();
    }

    /// Lets the process crash after this many more writes.
    public void crashAfter(int more) {
        remainingWrites = more;
    }

    /// The number of writes so far, including changes of directory entries.
    public int writes() {
        return writes;
    }

    /// Restarts the process after a crash. It sees everything that was written; after a power failure, only
    /// some of it.
    ///
    /// @param random decides what is lost in the power failure; null for a crash of the process alone
    public void restart(@Nullable Random random) {
        remainingWrites = Integer.MAX_VALUE;
        if (random != null) {
            var names = new HashMap<>(syncedNames);
            for (var change : unsyncedChanges) if (random.nextBoolean()) change.apply(names);
            memoryDisk.restoreFiles(names);
            memoryDisk.losePower(random);
        }
        unsyncedChanges.clear();
        syncedNames = memoryDisk.files();
    }

    private void onWrite() {
        if (remainingWrites <= 0) throw new Crash();
        remainingWrites--;
        writes++;
    }

    @Override
    public DiskFile openToRead(Path file) throws IOException {
        return new File(memoryDisk.openToRead(file));
    }

    @Override
    public DiskFile openToAppend(Path file) throws IOException {
        if (!memoryDisk.exists(file)) onWrite();
        boolean isNew = !memoryDisk.exists(file);
        var opened = memoryDisk.openToAppend(file);
        if (isNew) {
            var content = memoryDisk.files().get(file);
            if (content == null) throw new IllegalStateException("it was just created");
            unsyncedChanges.add(names -> names.put(file, content));
        }
        return new File(opened);
    }

    @Override
    public void createDirectories(Path directory) {
        onWrite();
        memoryDisk.createDirectories(directory);
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        onWrite();
        memoryDisk.rename(from, to);
        unsyncedChanges.add(names -> {
            var moved = names.remove(from);
            if (moved != null) names.put(to, moved);
        });
    }

    @Override
    public void deleteGradually(Path file, DiskPace pace) throws IOException {
        delete(file);
    }

    @Override
    public void delete(Path path) throws IOException {
        onWrite();
        memoryDisk.delete(path);
        unsyncedChanges.add(names -> names.remove(path));
    }

    @Override
    public void syncDirectory(Path directory) throws IOException {
        onWrite();
        memoryDisk.syncDirectory(directory);
        unsyncedChanges.clear();
        syncedNames = memoryDisk.files();
    }

    @Override
    public void setModifiedMs(Path file, long wallMs) throws IOException {
        onWrite();
        memoryDisk.setModifiedMs(file, wallMs);
    }

    private final class File extends ForwardingFile {

        File(DiskFile file) {
            super(file);
        }

        @Override
        public void append(ByteBuffer[] buffers, int count) throws IOException {
            onWrite();
            super.append(buffers, count);
        }

        @Override
        public void write(ByteBuffer source, long positionBytes) throws IOException {
            onWrite();
            super.write(source, positionBytes);
        }

        @Override
        public void sync() throws IOException {
            onWrite();
            super.sync();
        }

        @Override
        public void truncate(long sizeBytes) throws IOException {
            onWrite();
            super.truncate(sizeBytes);
        }
    }
}
