package io.millrace.quorum.ratis;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// The settings of Apache Ratis, for a small log with few writes.
public final class RatisConfig {

    /// The maximum size of an entry: enough for a hundred thousand changed partitions.
    static final int MAX_ENTRY_BYTES = 4 << 20;

    /// An upper limit for what Ratis adds to an entry.
    private static final int ENTRY_OVERHEAD_BYTES = 4096;

    /// A snapshot is taken after this many entries, and when the log is closed.
    public static final int ENTRIES_PER_SNAPSHOT = 2_000;

    /// A snapshot is also taken after entries of this size, or of a tenth of the last snapshot if that is more. A
    /// start applies entries more slowly than it loads a snapshot.
    static final int BYTES_PER_SNAPSHOT = 1 << 20;

    /// Ratis keeps the entries of the open segment in the heap, at several times their size, and a snapshot frees
    /// only closed segments. A larger entry exceeds this size.
    private static final SizeInBytes SEGMENT_SIZE = SizeInBytes.valueOf("256KB");

    static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /// On a busy machine, a Raft server that has just started takes long to respond.
    private static final long NEW_VOTER_TIMEOUT_MS = 4_000;

    private static final TimeDuration NEVER = TimeDuration.valueOf(30, TimeUnit.DAYS);

    private RatisConfig() {}

    /// @param hasNoPeers whether no other voter is known, so that the first election need not wait for any
    static RaftProperties of(Path dir, boolean hasNoPeers) {
        var properties = new RaftProperties();
        properties.set(RaftConfigKeys.Rpc.TYPE_KEY, RatisRpc.class.getName());
        RaftServerConfigKeys.setStorageDir(properties, List.of(dir.toFile()));
        log(properties);
        snapshots(properties);
        elections(properties, hasNoPeers);
        return properties;
    }

    /// Keeps memory and disk usage low: Ratis allocates the whole write buffer, and preallocates segments on disk.
    private static void log(RaftProperties properties) {
        int entry = MAX_ENTRY_BYTES + ENTRY_OVERHEAD_BYTES;
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(entry));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entry + 8));
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT_SIZE);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, SEGMENT_SIZE);
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf("8MB"));
        // These entries would store the commit index; the next leader determines it anyway.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    }

    private static void snapshots(RaftProperties properties) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, ENTRIES_PER_SNAPSHOT);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 2);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        // With these entries on the disk, a start can pass over a damaged snapshot and use the previous snapshot.
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, ENTRIES_PER_SNAPSHOT);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    }

    /// Followers start an election after between half of `timeout` and all of it without a heartbeat. A leader
    /// steps down when it has had no contact with a majority for `timeout`.
    static void setElectionTimeout(RaftProperties properties, Duration timeout) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, millis(timeout.toMillis() / 2));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(timeout.toMillis()));
        // Ratis takes a new voter for silent since `timeout`, so only the rest is left for its first response.
        RaftServerConfigKeys.setStagingTimeout(properties, millis(timeout.toMillis() + NEW_VOTER_TIMEOUT_MS));
    }

    /// A process that was paused continues afterwards: whether it is still the leader follows from the term, not
    /// from the length of the pause.
    private static void elections(RaftProperties properties, boolean hasNoPeers) {
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, millis(hasNoPeers ? 5 : 150));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, millis(hasNoPeers ? 20 : 500));
        RaftServerConfigKeys.Rpc.setSleepTime(properties, millis(50));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
        // Allows going from one voter to three in one step: with two voters, either failure would stop the quorum.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);

        RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
    }

    /// Ratis has one setting for two times. Its server reads it as the pause of the process after which a leader
    /// steps down, whatever the election timeout is. Later its group reads it as the time for which a former leader
    /// is no candidate. Call this between the two.
    static void beforeGroupStarts(RaftProperties properties) {
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, millis(1000));
    }

    private static TimeDuration millis(long amount) {
        return TimeDuration.valueOf(amount, TimeUnit.MILLISECONDS);
    }
}
