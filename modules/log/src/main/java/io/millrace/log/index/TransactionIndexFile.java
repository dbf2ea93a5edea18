package io.millrace.log.index;

import io.millrace.disk.Disk;
import io.millrace.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/// Reads Kafka's transaction index (`<base>.txnindex`), the aborted transactions of a segment in the order of
/// their markers. An entry has 34 bytes: `version i16 = 0, producerId i64, firstOffset i64, lastOffset i64,
/// lastStableOffset i64`. A segment without aborted transactions needs no file.
///
/// It is read a page at a time, so that memory is bounded. An open file stays readable to its end even if it is
/// replaced or deleted meanwhile. One thread.
public final class TransactionIndexFile implements Closeable {

    static final int ENTRY_BYTES = 34;
    public static final int PAGE_ENTRIES = 240;

    private static final short VERSION = 0;

    private final Path path;
    private final DiskFile file;
    private final int count;
    private ByteBuffer page = ByteBuffer.allocate(0);
    private int pageFirst;

    private TransactionIndexFile(Path path, DiskFile file) throws IOException {
        this.path = path;
        this.file = file;
        this.count = (int) Math.min(Integer.MAX_VALUE / 2, file.sizeBytes() / ENTRY_BYTES);
    }

    /// Opens the file; entries that are added later are not seen.
    ///
    /// @throws java.nio.file.NoSuchFileException when there is none
    public static TransactionIndexFile open(Disk disk, Path path) throws IOException {
        var file = disk.openToRead(path);
        try {
            return new TransactionIndexFile(path, file);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    public int count() {
        return count;
    }

    /// The entry at `index`. An entry with an unknown version has producer id -1.
    public AbortedTransaction entry(int index) throws IOException {
        if (index < pageFirst || index >= pageFirst + page.limit() / ENTRY_BYTES)
            loadPage(index - index % PAGE_ENTRIES);
        int at = (index - pageFirst) * ENTRY_BYTES;
        long producerId = page.getShort(at) == VERSION ? page.getLong(at + 2) : -1;
        return new AbortedTransaction(producerId, page.getLong(at + 10), page.getLong(at + 18), page.getLong(at + 26));
    }

    private void loadPage(int first) throws IOException {
        var next = ByteBuffer.allocate(Math.min(PAGE_ENTRIES, count - first) * ENTRY_BYTES);
        file.readFully(next, (long) first * ENTRY_BYTES);
        if (next.hasRemaining()) throw new IOException("%s is shorter than its %d entries".formatted(path, count));
        page = next.flip();
        pageFirst = first;
    }

    /// The index of the first entry whose marker is at `offset` or later; [#count] when there is none.
    public int firstIndexFrom(long offset) throws IOException {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entry(middle).lastOffset() < offset) low = middle + 1;
            else high = middle;
        }
        return low;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    static void encode(AbortedTransaction transaction, ByteBuffer out) {
        out.putShort(VERSION).putLong(transaction.producerId()).putLong(transaction.firstOffset());
        out.putLong(transaction.lastOffset()).putLong(transaction.lastStableOffset());
    }
}
