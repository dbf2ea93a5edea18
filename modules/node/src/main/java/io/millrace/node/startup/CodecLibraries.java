package io.millrace.node.startup;

import io.millrace.disk.local.LocalDisk;
import io.millrace.wire.library.NativeLibraries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes sure that the compression codecs can load their native libraries, if need be from the data directory.
public final class CodecLibraries {

    private static final Logger LOG = LoggerFactory.getLogger(CodecLibraries.class);
    private static final String DIRECTORY = "libraries";

    private CodecLibraries() {}

    /// Called when the data directory is locked, and before the first use of a codec.
    public static void prepare(Path dataDir) {
        var directory = dataDir.resolve(DIRECTORY);
        deleteLeftovers(directory);
        if (NativeLibraries.unpackWhereTheyCanBeLoaded(directory)) return;
        LOG.warn(
                "neither {} nor {} allows programs to be executed (mounted noexec): snappy and zstd are not available, so"
                        + " their batches are stored without a look at their records; to correct this, start the node with"
                        + " MILLRACE_JVM_OPTS=-Djava.io.tmpdir=DIR, a directory without noexec",
                NativeLibraries.temporaryDirectory(),
                dataDir);
    }

    /// A process that was killed has left its libraries there.
    private static void deleteLeftovers(Path directory) {
        try {
            if (Files.isDirectory(directory)) new LocalDisk().deleteTree(directory);
        } catch (IOException e) {
            LOG.warn("{} cannot be deleted; it is not needed any more", directory, e);
        }
    }
}
