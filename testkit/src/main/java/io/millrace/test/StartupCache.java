package io.millrace.test;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.zip.CRC32;

/// Creates the JVM's ahead-of-time cache for test nodes. The launcher's cache is kept small, so it has neither
/// the connections between nodes nor the schema registry.
final class StartupCache {

    private static final System.Logger LOG = System.getLogger(StartupCache.class.getName());

    private static final int BUFFER_BYTES = 256 * 1024;

    /// So a JVM that cannot create a cache tries only once.
    private static boolean hasTried;

    private StartupCache() {}

    /// Runs a cluster whose first node records what it needs, unless there is an intact cache.
    static synchronized void createIfMissing(Installation installation) {
        var file = installation.startupCache();
        if (hasTried || "off".equals(System.getenv("MILLRACE_AOT")) || isIntact(file)) return;
        hasTried = true;
        LOG.log(Level.INFO, "creating {0} for quick starts; that takes about 20 seconds, once", file);
        try (var cluster = new MillraceCluster(installation, new Workspace(installation.home()), Map.of())) {
            cluster.start(2, true);
            cluster.createTopic("training", 2);
            cluster.createUser("training", "training");
            cluster.registerSchema("training-value", SchemaType.AVRO, "\"string\"");
            cluster.node(1).rest().post("/api/v1/topics/training/messages", Map.of("value", "training"));
            cluster.node(2).kill();
            install(cluster.node(1).finishTraining(), file);
        } catch (IOException | MillraceException e) {
            LOG.log(Level.WARNING, "nodes start without a cache, which is slower", e);
        }
    }

    /// Moves a new cache to `file`, and writes its checksum beside it.
    static void install(Path created, Path file) throws IOException {
        Files.writeString(checksumFile(file), checksum(created));
        Files.move(created, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Whether `file` is a cache that has not changed since [#install]. The JVM crashes on a damaged cache.
    static boolean isIntact(Path file) {
        if (!Files.isRegularFile(file)) return false;
        try {
            return Files.readString(checksumFile(file)).equals(checksum(file));
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot check " + file, e);
            return false;
        }
    }

    private static Path checksumFile(Path file) {
        return Path.of(file + ".crc");
    }

    private static String checksum(Path file) throws IOException {
        var checksum = new CRC32();
        var buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
        try (var channel = FileChannel.open(file)) {
            while (channel.read(buffer.clear()) >= 0) checksum.update(buffer.flip());
        }
        return Long.toString(checksum.getValue());
    }
}
