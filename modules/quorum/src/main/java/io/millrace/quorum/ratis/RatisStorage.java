package io.millrace.quorum.ratis;

import io.millrace.quorum.log.MetadataLog;
import io.millrace.quorum.log.RaftTransport;
import io.millrace.quorum.log.VoterStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.ratis.util.FileUtils;

/// The directory and the threads of a Raft log on Apache Ratis.
public final class RatisStorage implements VoterStorage {

    /// Ratis also opens a log on a full disk, without reporting an error. So free space is checked before.
    private static final long MIN_SPACE_BYTES = 1 << 20;

    private final Path dir;
    private final String clusterId;
    private final int nodeId;
    private final ElectionTimes times;

    /// Ratis blocks its callers. These are daemon threads, so they do not keep the process alive.
    private final ExecutorService executor = Executors.newCachedThreadPool(
            work -> Thread.ofPlatform().name("voter").daemon().unstarted(work));

    /// With the default election timeout, and a short wait for absent voters.
    public RatisStorage(Path dir, String clusterId, int nodeId) {
        this(dir, clusterId, nodeId, ElectionTimes.SHORT_WAIT);
    }

    /// @param dir       a directory for this log alone; created when this node becomes a voter
    /// @param clusterId the id of its cluster
    /// @param nodeId    this node
    public RatisStorage(Path dir, String clusterId, int nodeId, ElectionTimes times) {
        this.dir = dir;
        this.clusterId = clusterId;
        this.nodeId = nodeId;
        this.times = times;
    }

    /// Checks that Ratis will sync its directories, which depends on the order of the class path: see [FileUtils].
    ///
    /// @throws IOException when it will not; the message says what to do
    public static void requireDurableFiles() throws IOException {
        try {
            FileUtils.requireReplacement();
        } catch (NoSuchMethodError e) {
            throw new IOException(
                    "the class path has Apache Ratis before the module quorum, so a power failure could damage the"
                            + " metadata: start with bin/millrace, or put the jar of quorum before ratis-common",
                    e);
        }
    }

    @Override
    public boolean hasLog() {
        return Files.isDirectory(dir);
    }

    @Override
    public boolean hasSpace() throws IOException {
        return Files.getFileStore(dir).getUsableSpace() >= MIN_SPACE_BYTES;
    }

    @Override
    public MetadataLog createLog(boolean mayBootstrap, RaftTransport transport) {
        return new RatisMetadataLog(dir, clusterId, nodeId, mayBootstrap, transport, times);
    }

    @Override
    public void deleteLog() throws IOException {
        try (var files = Files.walk(dir)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) Files.delete(file);
        }
    }

    @Override
    public void setLogAside() throws IOException {
        var newName = dir.getFileName() + ".diverged-" + System.currentTimeMillis();
        FileUtils.move(dir.toFile(), dir.resolveSibling(newName).toFile());
        FileUtils.createDirectories(dir);
    }

    @Override
    public void execute(Runnable work) {
        executor.execute(work);
    }

    @Override
    public void close() {
        executor.shutdown();
    }

    @Override
    public String toString() {
        return dir.toString();
    }
}
