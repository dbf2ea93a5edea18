package io.millrace.logdir.commit;

import io.millrace.disk.PinnedFile;
import io.millrace.logdir.LogFileNames;
import io.millrace.logdir.PartitionDir;
import io.millrace.logdir.PartitionName;
import io.millrace.model.InsertionOrdered;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state of one log in [GroupCommit]: its pending appends, and which frames of the write-ahead log it
/// still needs. All members except [#setCommittedEnd] and the listener are guarded by the locks of [GroupCommit].
public final class LogCommitState {

    /// A range of bytes that was appended to a segment. It pins the segment file.
    ///
    /// @param end one past the last record in it
    record Extent(PinnedFile file, long baseOffset, int fromBytes, int toBytes, long end) {

        int bytes() {
            return toBytes - fromBytes;
        }

        Path segment(Path dir) {
            return LogFileNames.of(dir, baseOffset, LogFileNames.LOG_SUFFIX);
        }
    }

    /// The pending appends of one log that are committed together.
    ///
    /// @param wholeSegments segments that are synced completely
    /// @param end           one past the last record
    record CommitBatch(LogCommitState log, List<Extent> extents, Set<Path> wholeSegments, long end) {

        long bytes() {
            long bytes = 0;
            for (var extent : extents) bytes += extent.bytes();
            return bytes;
        }

        /// All segments that have bytes of it.
        Set<Path> segments() {
            var segments = new LinkedHashSet<>(wholeSegments);
            for (var extent : extents) segments.add(extent.segment(log.dir()));
            return segments;
        }

        /// Whether a power failure may lose the directory entry of one of its segments.
        boolean mayHaveNewFiles() {
            return log.hasNewFiles()
                    || !wholeSegments.isEmpty()
                    || extents.stream().anyMatch(extent -> extent.fromBytes() == 0);
        }

        void release() {
            for (var extent : extents) {
                extent.file().forgetWrite(extent.toBytes());
                extent.file().unpin();
            }
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(LogCommitState.class);

    private final WalPartition partition;
    private final Path dir;
    private final byte[] walKey;
    private final Executor eventLoop;
    private volatile Runnable listener = () -> {};
    private volatile long committedEnd;

    // guarded by the lock of CommitScheduler
    /// Immutable while it is empty: a list that waits for the next append would survive garbage collections.
    private List<Extent> extents = List.of();

    private Set<Path> wholeSegments = new LinkedHashSet<>();
    private long end;
    private boolean isPending;

    // guarded by the WalLock
    private Set<Path> segmentsInWal = new LinkedHashSet<>();

    /// The segment that was copied last, so that its name is not formatted for every commit.
    private @Nullable Path lastSegment;

    private long lastSegmentOffset;

    /// The number of segment files created, and below it how many of them have a synced directory entry.
    /// Starts at 1, because files from an earlier opening of the log may not have one.
    private int createdFileCount = 1;

    private int syncedNameCount;
    private long firstFrame = Long.MAX_VALUE;
    private long lastFrame = -1;
    private int truncationCount;
    private boolean isClosed;

    /// @param eventLoop    the event loop of the log
    /// @param committedEnd up to where the log is durable already
    public LogCommitState(PartitionDir partitionDir, Executor eventLoop, long committedEnd) {
        this.partition = new WalPartition(partitionDir.topicId(), partitionDir.name());
        this.dir = partitionDir.path();
        this.walKey = partition.encode();
        this.eventLoop = eventLoop;
        this.committedEnd = committedEnd;
    }

    /// One past the last durable record. Thread-safe.
    public long committedEnd() {
        return committedEnd;
    }

    void setCommittedEnd(long committedEnd) {
        this.committedEnd = committedEnd;
    }

    WalPartition partition() {
        return partition;
    }

    /// The key of the partition in the write-ahead log.
    byte[] walKey() {
        return walKey;
    }

    PartitionName name() {
        return partition.name();
    }

    Path dir() {
        return dir;
    }

    Executor eventLoop() {
        return eventLoop;
    }

    /// Sets the listener for [#notifyListener].
    public void setListener(Runnable listener) {
        this.listener = listener;
    }

    /// Notifies the listener that the committed end has advanced, or that nothing will be committed any more.
    /// Call it on the event loop of the log.
    public void notifyListener() {
        listener.run();
    }

    /// Like [#notifyListener], from any thread. Does nothing when the event loop is closed.
    public void notifyOnEventLoop() {
        try {
            eventLoop.execute(this::notifyListener);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop of {} was closed before it could notify the log", name(), e);
        }
    }

    /// Adds appended bytes. Returns true if the log had no pending appends before.
    boolean add(PinnedFile file, long baseOffset, int fromBytes, int toBytes, long newEnd) {
        end = newEnd;
        int last = extents.size() - 1;
        if (last >= 0
                && extents.get(last).file() == file
                && extents.get(last).baseOffset() == baseOffset
                && extents.get(last).toBytes() == fromBytes) {
            var previous = extents.get(last);
            extents.set(last, new Extent(previous.file(), baseOffset, previous.fromBytes(), toBytes, newEnd));
        } else {
            if (extents.isEmpty()) extents = new ArrayList<>(2);
            extents.add(new Extent(file.pin(), baseOffset, fromBytes, toBytes, newEnd));
        }
        return markPending();
    }

    /// Adds segments that must be synced completely. Returns true if the log had no pending appends before.
    boolean addWholeSegments(List<Path> segments, long newEnd) {
        end = newEnd;
        wholeSegments.addAll(segments);
        return markPending();
    }

    private boolean markPending() {
        boolean isFirst = !isPending;
        isPending = true;
        return isFirst;
    }

    CommitBatch takeBatch() {
        var batch = new CommitBatch(this, extents, wholeSegments.isEmpty() ? Set.of() : wholeSegments, end);
        extents = List.of();
        if (!wholeSegments.isEmpty()) wholeSegments = new LinkedHashSet<>();
        isPending = false;
        return batch;
    }

    /// Makes a batch of [#takeBatch] pending again, before what was appended since. Returns true if the log had no
    /// pending appends.
    boolean putBack(CommitBatch batch) {
        var later = extents;
        extents = new ArrayList<>(batch.extents().size() + later.size());
        for (var extent : batch.extents()) {
            extent.file().pin();
            extents.add(extent);
        }
        extents.addAll(later);
        wholeSegments.addAll(batch.wholeSegments());
        if (!isPending) end = batch.end();
        return markPending();
    }

    /// Call this when the bytes of `extent` were copied into this frame of the write-ahead log, or into a later
    /// one.
    void onCopiedToWal(Extent extent, long frameNumber) {
        if (lastSegment == null || lastSegmentOffset != extent.baseOffset()) {
            lastSegment = extent.segment(dir);
            lastSegmentOffset = extent.baseOffset();
        }
        segmentsInWal.add(lastSegment);
        // the file was created after the last sync of its directory
        if (extent.fromBytes() == 0) createdFileCount++;
        onWalEntry(frameNumber);
    }

    /// Call this when these segments and all directory entries are on the disk. Their copies in the write-ahead
    /// log are not needed any more.
    void onSegmentsSynced(Set<Path> segments) {
        onNamesSynced(createdFileCount);
        segmentsInWal.removeAll(segments);
    }

    /// Call this when this frame of the write-ahead log has an entry of this log.
    void onWalEntry(long frameNumber) {
        firstFrame = Math.min(firstFrame, frameNumber);
        lastFrame = Math.max(lastFrame, frameNumber);
    }

    /// The first frame that this log still needs.
    long firstFrame() {
        return firstFrame;
    }

    /// Returns the segments that have copies in the write-ahead log, to be synced before its frames up to
    /// `frameNumber` are released. They stay registered if later frames have entries of this log, too.
    Set<Path> takeSegmentsInWal(long frameNumber) {
        if (lastFrame > frameNumber) {
            firstFrame = frameNumber + 1;
            return InsertionOrdered.copyOf(segmentsInWal);
        }
        var taken = segmentsInWal;
        segmentsInWal = new LinkedHashSet<>();
        firstFrame = Long.MAX_VALUE;
        return taken;
    }

    /// Whether a frame that is not released yet has an entry of this log.
    boolean needsWal() {
        return firstFrame != Long.MAX_VALUE;
    }

    /// Whether any frame ever had an entry of this log. That matters also after its release: recovery still
    /// reads it, unless a later frame says that it was released.
    boolean hasWalEntries() {
        return lastFrame >= 0;
    }

    /// Assumes that there are entries from an earlier opening of the same log in this process.
    public void assumeWalEntries() {
        lastFrame = Math.max(lastFrame, 0);
    }

    /// Whether a power failure may lose the directory entry of one of its files.
    boolean hasNewFiles() {
        return syncedNameCount < createdFileCount;
    }

    /// How many files were created so far.
    int createdFileCount() {
        return createdFileCount;
    }

    /// Call this when the first `created` files have durable directory entries.
    void onNamesSynced(int created) {
        syncedNameCount = Math.max(syncedNameCount, created);
    }

    void onTruncated(long newEnd) {
        committedEnd = Math.min(committedEnd, newEnd);
        truncationCount++;
    }

    /// Call this when the log is closed. From then on its checkpoints belong to the next opening of it.
    void onClosed() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    /// How often the log was truncated.
    int truncationCount() {
        return truncationCount;
    }
}
