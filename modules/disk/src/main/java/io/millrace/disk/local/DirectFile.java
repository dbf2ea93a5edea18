package io.millrace.disk.local;

import io.millrace.disk.ReadOnlyFile;
import io.millrace.model.system.LinuxFeature;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads a file with direct I/O (`O_DIRECT`): the bytes come from the disk, not from the page cache, and do
/// not enter the page cache. Read-only.
///
/// Direct I/O needs aligned positions, lengths and buffers, so every read goes through an aligned buffer of
/// the thread.
final class DirectFile extends ReadOnlyFile {

    /// Files on file systems with larger blocks are not opened for direct I/O.
    private static final int MAX_BLOCK_BYTES = 64 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(DirectFile.class);
    private static final int BUFFER_BYTES = 256 << 10;
    private static final ThreadLocal<ByteBuffer> BUFFER = ThreadLocal.withInitial(
            () -> ByteBuffer.allocateDirect(BUFFER_BYTES + MAX_BLOCK_BYTES).alignedSlice(MAX_BLOCK_BYTES));

    /// The option for direct I/O; null if this JDK has none. It is looked up by reflection because it is not
    /// part of the Java API, and the compiler refuses it.
    static final @Nullable OpenOption DIRECT_OPTION = findDirectOption();

    private final FileChannel channel;
    private final int blockBytes;

    /// @param channel    opened for direct I/O
    /// @param blockBytes a power of two, at most [#MAX_BLOCK_BYTES]
    private DirectFile(FileChannel channel, int blockBytes) {
        this.channel = channel;
        this.blockBytes = blockBytes;
    }

    private static @Nullable OpenOption findDirectOption() {
        try {
            var options = Class.forName("com.sun.nio.file.ExtendedOpenOption").getEnumConstants();
            for (var option : options) if (option.toString().equals("DIRECT")) return (OpenOption) option;
        } catch (ClassNotFoundException e) {
            LOG.debug("this JDK does not support direct I/O", e);
        }
        return null;
    }

    /// Null when the file does not support direct I/O.
    static @Nullable DirectFile openOrNull(Path file) throws IOException {
        if (!LinuxFeature.DIRECT_IO.isEnabled()) return null;
        long blockBytes = Files.getFileStore(file).getBlockSize();
        if (DIRECT_OPTION == null || blockBytes > MAX_BLOCK_BYTES || Long.bitCount(blockBytes) != 1) return null;
        try {
            return new DirectFile(FileChannel.open(file, StandardOpenOption.READ, DIRECT_OPTION), (int) blockBytes);
        } catch (UnsupportedOperationException | FileSystemException e) {
            LOG.debug("{} does not support direct I/O; reading it through the page cache", file, e);
            if (!(e instanceof NoSuchFileException)) LinuxFeature.DIRECT_IO.reportMissing(LOG::info);
            return null;
        }
    }

    @Override
    public int read(ByteBuffer target, long positionBytes) throws IOException {
        if (!target.hasRemaining()) return 0;
        long from = positionBytes & -blockBytes;
        int skipped = (int) (positionBytes - from);
        var buffer = BUFFER.get();
        long alignedBytes = ((long) skipped + target.remaining() + blockBytes - 1) & -blockBytes;
        buffer.clear().limit((int) Math.min(buffer.capacity() & -blockBytes, alignedBytes));
        int read = read(buffer, from, positionBytes);
        if (read <= skipped) return -1;
        int count = Math.min(read - skipped, target.remaining());
        target.put(buffer.slice(skipped, count));
        return count;
    }

    private int read(ByteBuffer buffer, long from, long positionBytes) throws IOException {
        try {
            return channel.read(buffer, from);
        } catch (IOException e) {
            throw LocalDisk.asBadSector(e, positionBytes);
        }
    }

    @Override
    public long sizeBytes() throws IOException {
        return channel.size();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
