package io.millrace.log.index;

import io.millrace.disk.AtomicTextFile;
import io.millrace.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Writes a new [TransactionIndexFile] to a temporary file, and then replaces the old one.
public final class TransactionIndexWriter {

    private final Disk disk;
    private final Path path;
    private final Path temporaryPath;
    private final ByteBuffer buffer =
            ByteBuffer.allocate(TransactionIndexFile.PAGE_ENTRIES * TransactionIndexFile.ENTRY_BYTES);
    private int count;
    private long checksum;
    private @Nullable AbortedTransaction last;

    public TransactionIndexWriter(Disk disk, Path path) throws IOException {
        this.disk = disk;
        this.path = path;
        this.temporaryPath = path.resolveSibling(path.getFileName() + AtomicTextFile.TEMPORARY_SUFFIX);
        disk.delete(temporaryPath);
    }

    /// Adds an entry, in the order of the markers.
    public void add(AbortedTransaction transaction) throws IOException {
        if (buffer.remaining() < TransactionIndexFile.ENTRY_BYTES) write(false);
        TransactionIndexFile.encode(transaction, buffer);
        count++;
        checksum = transaction.addTo(checksum);
        last = transaction;
    }

    private void write(boolean isLast) throws IOException {
        long written = (long) count * TransactionIndexFile.ENTRY_BYTES - buffer.position();
        try (var file = disk.openToAppend(temporaryPath)) {
            file.write(buffer.flip(), written);
            if (isLast) file.sync();
        }
        buffer.clear();
    }

    /// Writes the remaining entries, and syncs the file.
    public void finish() throws IOException {
        write(true);
    }

    /// Replaces the old file. To survive a power failure, the directory has to be synced by the caller.
    void publish() throws IOException {
        disk.rename(temporaryPath, path);
    }

    public void discard() throws IOException {
        disk.delete(temporaryPath);
    }

    long checksum() {
        return checksum;
    }

    int count() {
        return count;
    }

    @Nullable
    AbortedTransaction last() {
        return last;
    }
}
