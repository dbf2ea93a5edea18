package io.millrace.tiering.access;

import io.millrace.disk.DiskFile;
import io.millrace.log.directory.LogDirectory;
import io.millrace.replica.Partition;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Files without a name on the disk of a partition, for downloads and compactions.
public final class ScratchFiles {

    /// More than one loop can have in use at a time.
    private static final int NAMES = 256;

    /// The JDK copies what it writes to a native buffer of the same size, and keeps that buffer for the thread.
    private static final int MAX_WRITE_BYTES = 256 << 10;

    /// Creates one file. Blocks; any thread.
    @FunctionalInterface
    public interface Creation {
        DiskFile create() throws IOException;
    }

    private final int loopIndex;
    private int nextName;

    ScratchFiles(int loopIndex) {
        this.loopIndex = loopIndex;
    }

    /// Runs on the loop.
    public Creation next(Partition partition) {
        var name = nextName();
        var local = partition.tiers().local();
        return () -> local.createScratchFile(name);
    }

    /// The same for a partition that this node need not have.
    public Creation next(LogDirectory directory) {
        var name = nextName();
        return () -> directory.disk().openUnnamed(directory.dir().resolve(name));
    }

    private String nextName() {
        var name = ".scratch-%d-%d".formatted(loopIndex, nextName);
        nextName = (nextName + 1) % NAMES;
        return name;
    }

    /// Writes the remaining bytes without consuming them. Blocks.
    public static void write(DiskFile file, ByteBuffer bytes, long positionBytes) throws IOException {
        for (int done = 0; done < bytes.remaining(); done += MAX_WRITE_BYTES)
            file.write(
                    bytes.slice(bytes.position() + done, Math.min(MAX_WRITE_BYTES, bytes.remaining() - done)),
                    positionBytes + done);
    }
}
