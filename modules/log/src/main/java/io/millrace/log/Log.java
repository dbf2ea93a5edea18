package io.millrace.log;

import io.millrace.disk.StallDetector;
import io.millrace.log.compaction.DeleteHorizons;
import io.millrace.log.config.LogConfig;
import io.millrace.log.producer.ProducerSnapshots;
import io.millrace.log.producer.ProducerStateTable;
import io.millrace.log.segment.DeferredFileDeletion;
import io.millrace.logdir.Durability;
import io.millrace.logdir.PartitionDir;
import io.millrace.logdir.PartitionName;
import io.millrace.logdir.commit.GroupCommit;
import io.millrace.model.OffsetRange;
import io.millrace.model.SegmentAge;
import io.millrace.model.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The log of one partition: its record batches from a start offset to an end offset. Belongs to one event loop.
///
/// Invariants after every method:
/// 1. `startOffset <= durableEnd <= writtenEnd <= endOffset`. Readers see what lies before `writtenEnd`.
/// 2. Only the active segment is appended to.
/// 3. Batches that are appended but not written yet are in [LogTail]. A segment is closed, and a producer
///    snapshot taken, only when there are none, so neither is ahead of the file.
/// 4. After a failed write or sync the log is unusable: every method that accesses files throws, and buffered
///    batches are released. Recovery determines what the file holds beyond the last successful write. After a
///    failure that passes (`TransientDiskException`), [#close] the log and open it again. After any other
///    failure the log is usable again only after a restart.
public final class Log {

    private final PartitionDir partitionDir;
    private final LogComponents components;
    private final Segments segments;
    private final ProducerStateTable producers;
    private final EpochHistory epochs;
    private final LogStart logStart;
    private final Purges purges;
    private final SegmentAges ages;
    private final LogTail tail;
    private final BackgroundSync backgroundSync;
    private final FlushScheduler flushScheduler;
    private final SegmentReplacement segmentReplacement;
    private final CleanableLog cleanableLog;
    private final RepairableLog repairableLog;
    private final TierableLog tierableLog;
    private final LogTruncation truncation;
    private final LogRetention retention;
    private final LogErasure erasure;
    private final LogRoller roller;
    private final IdleLog idle;
    private final LogReader reader;
    private final LogLifecycle lifecycle;
    private LogConfig config;

    /// @param recovered the log's components as recovery found them
    /// @param loop      the event loop that the log belongs to
    /// @param onClosed  called once, when the log is closed
    public Log(
            PartitionDir partitionDir,
            LogConfig config,
            RecoveredLog recovered,
            GroupCommit commits,
            Executor loop,
            Consumer<Log> onClosed) {
        this.partitionDir = partitionDir;
        this.config = config;
        this.components = recovered.components();
        this.segments = components.segments();
        this.producers = components.producers();
        this.epochs = components.epochs();
        this.logStart = new LogStart(components, recovered.startOffset());
        this.purges = new Purges(partitionDir, segments.active().endOffset());
        this.tail = new LogTail(components, config.durability(), recovered.durablePoint(), commits, loop);
        this.backgroundSync =
                new BackgroundSync(partitionDir, components.segmentCheckpoint(), recovered.recoveryPoint());
        this.flushScheduler = new FlushScheduler(components, backgroundSync);
        this.segmentReplacement = new SegmentReplacement(components);
        var horizons = new DeleteHorizons(partitionDir);
        this.ages = new SegmentAges(components, horizons);
        this.cleanableLog = new CleanableLog(this, partitionDir, segmentReplacement, horizons);
        this.repairableLog = new RepairableLog(this, components, segmentReplacement);
        this.tierableLog = new TierableLog(this, components, tail);
        this.truncation = new LogTruncation(this, components, logStart, tail, flushScheduler, segmentReplacement);
        this.retention = new LogRetention(this, components, logStart, tail, flushScheduler, segmentReplacement);
        this.erasure = new LogErasure(this, components, segmentReplacement);
        this.roller = new LogRoller(this, components, tail, flushScheduler);
        this.idle = new IdleLog(this, components, tail, flushScheduler, backgroundSync, commits.batchedSyncs());
        this.reader = new LogReader(this, components, tail);
        // recovery may have left files open that the open-file limit does not know of
        segments.closeFiles();
        this.lifecycle = new LogLifecycle(this, components, tail, backgroundSync, segmentReplacement, onClosed);
        if (segments.active().baseOffset() > recovered.recoveryPoint()) flushScheduler.flushClosedSegments();
        tail.commitUnsynced(backgroundSync.recoveryPoint());
        lifecycle.start();
    }

    public long startOffset() {
        return logStart.offset();
    }

    /// The start offset that survives a restart, also after a power failure: [#startOffset], or the previous one
    /// until the checkpoint is written.
    public long checkpointedStartOffset() {
        return logStart.checkpointedOffset();
    }

    /// Base offset of the segment that holds [#startOffset]. A new replica copies the log from here, since
    /// batches are copied whole. Earlier segments in the files are about to be deleted.
    public long firstStoredOffset() {
        return logStart.segmentBaseOffset();
    }

    /// One past the last appended record, written or not.
    public long endOffset() {
        return segments.active().endOffset();
    }

    /// When the last batch was appended, on the monotonic clock. Time for which the node was down does not count.
    /// If it is not known after a crash, the time of the restart.
    public long lastAppendNs() {
        var newest = segments.active();
        if (newest.sizeBytes() == 0 && !segments.closed().isEmpty())
            newest = segments.closed().getLast();
        return newest.lastAppendNs();
    }

    /// One past the last record that can be read.
    public long writtenEnd() {
        return tail.writtenEnd();
    }

    /// One past the last record that is durable as the topic's `Durability` defines it. Only [#truncateTo] and
    /// [#truncateFullyAndStartAt] move it back.
    public long durableEnd() {
        return tail.durableEnd();
    }

    /// Sets the listener that runs on the log's loop when a commit has moved [#durableEnd], when a new start
    /// offset is on the disk, and when the log has become unusable ([#isUsable]) because its log directory
    /// failed.
    public void setDurableListener(Runnable listener) {
        tail.setDurableListener(listener);
        // the log was closed before its start offset was on the disk: the new listener is notified instead
        if (checkpointedStartOffset() < startOffset())
            partitionDir.checkpoints().writeSoon(tail::notifyOnLoop);
    }

    public ProducerStateTable producers() {
        return producers;
    }

    /// The first offset of the oldest transaction that is open or whose marker is not committed yet;
    /// `Long.MAX_VALUE` when there is none.
    ///
    /// @param committedEnd the high watermark
    public long firstUnstableOffset(long committedEnd) {
        return Math.max(logStart.offset(), producers.firstUnstableOffset(committedEnd));
    }

    public EpochHistory epochs() {
        return epochs;
    }

    /// Up to where the log may lack tombstones and transaction markers.
    public Purges purges() {
        return purges;
    }

    /// How old the records are, for logs that copy them.
    public SegmentAges ages() {
        return ages;
    }

    /// Up to where this log has been compacted, or copied from a log that was purged.
    public long compactedEnd() {
        return Math.max(purges.point().end(), partitionDir.checkpoints().firstDirtyOffset(name()));
    }

    /// Appends under the latest epoch of [#epochs].
    public OffsetRange append(RecordBatch batch) throws IOException {
        return append(batch, epochs.latest());
    }

    /// Appends `batch`, which the caller has validated. Writes its base offset and `leaderEpoch` into the batch,
    /// and keeps a view of its bytes until the next [#write]; when much is buffered, this method writes by
    /// itself. Rolls the segment first if that is due. Does not look at the records.
    ///
    /// @return the offsets of the batch
    public OffsetRange append(RecordBatch batch, int leaderEpoch) throws IOException {
        lifecycle.ensureUsable();
        long first = endOffset();
        long nowNs = partitionDir.clock().monotonicNs();
        roller.rollIfDue(batch, first, null, nowNs);
        batch.setBaseOffsetAndEpoch(first, leaderEpoch);
        if (leaderEpoch > epochs.latest()) epochs.assign(leaderEpoch, first);
        appendToTail(batch, null, nowNs);
        return new OffsetRange(first, endOffset());
    }

    /// Appends a batch copied from the leader: offsets, epoch and bytes stay as they are. The caller has
    /// verified the checksum. Offsets may be missing before the batch if the leader's log was compacted. The
    /// last batch of an epoch is never missing, so the next epoch begins right after it. Otherwise like
    /// [#append].
    ///
    /// @param age that of the batch in the leader's log; null if it counts as new
    public void appendAsFollower(RecordBatch batch, @Nullable SegmentAge age) throws IOException {
        lifecycle.ensureUsable();
        long first = batch.baseOffset();
        if (first < endOffset()) {
            throw new IllegalArgumentException("the copied batch begins at offset %d, but log %s ends at offset %d"
                    .formatted(first, partitionDir.name(), endOffset()));
        }
        long nowNs = partitionDir.clock().monotonicNs();
        roller.rollIfDue(batch, first, age, nowNs);
        int epoch = batch.partitionLeaderEpoch();
        if (epoch >= 0 && epoch != epochs.latest()) epochs.assign(epoch, endOffset());
        appendToTail(batch, age, nowNs);
    }

    private void appendToTail(RecordBatch batch, @Nullable SegmentAge age, long nowNs) throws IOException {
        lifecycle.runOrFail(() -> {
            ages.addToActiveSegment(batch, age, nowNs);
            var aborted = producers.onAppended(batch, nowNs);
            if (aborted != null) segments.active().transactionIndex().add(aborted);
        });
        tail.add(batch);
        if (tail.isFull()) write();
    }

    /// Writes all buffered batches at once. Their buffers may be reused afterwards.
    public void write() throws IOException {
        lifecycle.ensureUsable();
        lifecycle.runOrFail(() -> {
            int size = tail.write();
            if (size > 0) flushScheduler.onWritten(size, tail.writtenEnd(), config);
        });
    }

    /// The reader of this log.
    public LogReader reader() {
        return reader;
    }

    /// Whether the record at `offset` was acknowledged but is corrupt or missing on the disk, so that it cannot
    /// be read.
    public boolean isQuarantined(long offset) {
        return components.quarantine().contains(offset);
    }

    /// Whether the log has acknowledged records that cannot be read.
    public boolean hasQuarantinedRecords() {
        return components.quarantine().hasAnyFrom(logStart.offset());
    }

    /// The offsets of acknowledged records that cannot be read, in ascending order.
    public List<OffsetRange> quarantinedRanges() {
        return components.quarantine().rangesFrom(logStart.offset());
    }

    /// Records that the acknowledged records at `offset` cannot be read, unless others are in quarantine
    /// already. That survives a restart, and has the log repaired from another replica. On a file thread.
    public void quarantineUnreadable(long offset) throws IOException {
        if (!hasQuarantinedRecords()) components.quarantine().add(new OffsetRange(offset, offset + 1));
    }

    /// Advances the start offset to `newStartOffset`; never moves it back. The next [#applyRetention] deletes
    /// whole segments before it. The listener of [#setDurableListener] is notified once the new start offset is on
    /// the disk.
    public void advanceStartOffset(long newStartOffset) throws IOException {
        retention.advanceStartOffset(newStartOffset);
    }

    /// Truncates the log to `newEndOffset`, or to the start of the batch that contains it. Waits for the disk.
    ///
    /// @param newEndOffset not before [#startOffset]; if the log ends there or earlier, nothing happens
    public void truncateTo(long newEndOffset) throws IOException {
        truncation.truncateTo(newEndOffset);
    }

    /// Copies the records from `offset` on to a file that only a person deletes. Waits for the disk.
    public Path saveFrom(long offset) throws IOException {
        return truncation.saveFrom(offset);
    }

    /// The state of all producers at `offset`, the start of a segment, for a replica whose log begins there. It
    /// may need that to recognise retries of deleted records. Null if it is unknown. Blocks; any thread.
    public @Nullable ByteBuffer readProducerSnapshot(long offset) {
        return ProducerSnapshots.readIfExists(partitionDir, offset);
    }

    /// Deletes all records and continues with an empty log at `newStartOffset`, which must lie before the start
    /// offset, or at or after the end offset. Waits for the disk.
    ///
    /// @param producerSnapshot the state of all producers at `newStartOffset`, as another replica has returned it
    ///     from [#readProducerSnapshot]; null if it is unknown
    public void truncateFullyAndStartAt(long newStartOffset, @Nullable ByteBuffer producerSnapshot) throws IOException {
        truncation.truncateFullyAndStartAt(newStartOffset, producerSnapshot);
    }

    /// Deletes all records, and continues with an empty log at [#firstStoredOffset] in which no transaction is
    /// open. Waits for the disk.
    public void startAnew() throws IOException {
        truncation.startAnew();
    }

    /// Applies new settings.
    public void configure(LogConfig newConfig) {
        config = newConfig;
        tail.setDurability(newConfig.durability(), backgroundSync.recoveryPoint());
        segments.all().forEach(segment -> segment.setIndexIntervalBytes(newConfig.indexIntervalBytes()));
    }

    /// One step of retention: removes expired producers, and deletes the oldest segment if it exceeds the
    /// retention time or size, or lies before the start offset. Call it again as long as it deletes something.
    ///
    /// @return how many bytes were deleted; 0 when there is nothing to do now
    public long applyRetention() throws IOException {
        return applyRetention(tail.writtenEnd());
    }

    /// Like [#applyRetention()], but deletes only segments before `safeOffset`, because other replicas do not have
    /// the rest yet.
    public long applyRetention(long safeOffset) throws IOException {
        lifecycle.ensureUsable();
        return retention.deleteNext(safeOffset);
    }

    /// Deletes the oldest segment if it is before the start offset, without the other rules of
    /// [#applyRetention]. Rolls the active segment once an eighth of `segment.bytes` in it is before the start
    /// offset. So a log whose records are deleted soon after they were written stays small, and is not rolled
    /// all the time.
    ///
    /// @return whether a segment was deleted; then there may be more
    public boolean deleteBeforeStart() throws IOException {
        lifecycle.ensureUsable();
        return retention.deleteBeforeStart();
    }

    public LogErasure erasure() {
        return erasure;
    }

    /// See [LogRoller#rollIfOverdue].
    void rollIfOverdue() throws IOException {
        lifecycle.ensureUsable();
        roller.rollIfOverdue();
    }

    /// The part of the log that compaction uses.
    CleanableLog cleanableLog() {
        return cleanableLog;
    }

    /// The part of the log that tiered storage uses.
    public TierableLog tierableLog() {
        return tierableLog;
    }

    /// The part of the log that the scrubber uses.
    public RepairableLog repairableLog() {
        return repairableLog;
    }

    /// The high watermark last set by [#checkpointHighWatermark], before or after a restart; 0 when it was never
    /// set.
    public long checkpointedHighWatermark() {
        return Math.min(partitionDir.checkpoints().highWatermark(partitionDir.name()), endOffset());
    }

    /// Saves the high watermark, so that it survives a restart. Without a saved high watermark, recovery takes
    /// all records for committed. So a log with replicas must save one before the first append, even if it is 0.
    public void checkpointHighWatermark(long highWatermark) {
        partitionDir.checkpoints().setHighWatermark(partitionDir.name(), highWatermark);
    }

    /// Deletes files that are no longer part of the log, after `file.delete.delay.ms`.
    void deleteLater(List<Path> files) {
        DeferredFileDeletion.deleteLater(files, partitionDir, config);
    }

    /// Size of all segments, including bytes that are not written yet.
    public long sizeBytes() {
        return segments.sizeBytes();
    }

    public PartitionName name() {
        return partitionDir.name();
    }

    public LogConfig config() {
        return config;
    }

    public Path dir() {
        return partitionDir.path();
    }

    /// The log directory that [#dir] is in.
    public Path logDir() {
        return partitionDir.logDir().path();
    }

    public Uuid topicId() {
        return partitionDir.topicId();
    }

    /// Writes and syncs everything, and closes the files. The log is unusable afterwards. If the log had failed
    /// before, only closes the files.
    public void close() throws IOException {
        lifecycle.close();
    }

    /// The offset at which recovery would begin to verify the files.
    long recoveryPoint() {
        return backgroundSync.recoveryPoint();
    }

    /// Writes and syncs everything, including the derived state.
    void flush() throws IOException {
        write();
        components.appendTimes().writeNow(segments.all());
        lifecycle.runOrFail(() -> {
            segmentReplacement.cancel();
            flushScheduler.flushNow(tail.writtenEnd());
        });
    }

    /// Rolls the log: closes the active segment and creates the next one at the end offset.
    void roll() throws IOException {
        roller.roll();
    }

    /// What the log does while nothing is appended.
    public IdleLog idle() {
        return idle;
    }

    /// Whether the disk takes records of producers: it has space, and responds.
    public boolean takesRecords() {
        return !partitionDir.diskSpace().isFull() && !stallDetector().isStalled();
    }

    /// Whether the disk takes records of internal topics, for which a part of it is reserved.
    public boolean takesInternalRecords() {
        return !partitionDir.diskSpace().isExhausted() && !stallDetector().isStalled();
    }

    /// How long a producer has to pause after a request, because the disk lags behind and no commit makes it wait.
    public long producerPauseNs(long requestBytes) {
        return config.durability() == Durability.FSYNC
                ? 0
                : partitionDir.logDir().writeBack().pauseNs(requestBytes);
    }

    /// Whether a follower has to pause for the same reason.
    public boolean pausesFollower(boolean isInSync) {
        return config.durability() != Durability.FSYNC
                && partitionDir.logDir().writeBack().pausesFollower(isInSync);
    }

    /// Why the disk takes no records, as a message for users.
    public String refusalReason() {
        return stallDetector().isStalled()
                ? stallDetector().reason(partitionDir.logDir().path())
                : partitionDir.diskSpace().fullMessage();
    }

    private StallDetector stallDetector() {
        return partitionDir.logDir().stallDetector();
    }

    /// Whether the log is usable, and what its log directory does with it.
    public LogLifecycle lifecycle() {
        return lifecycle;
    }

    /// Whether the log can be used: no write or sync has failed, it is not closed, and no other thread is
    /// truncating it.
    public boolean isUsable() {
        return lifecycle.isUsable();
    }

    /// Why the log is unusable. A `TransientDiskException` means that it may be closed and opened
    /// again.
    public IOException unusableCause() {
        return lifecycle.unusableCause();
    }

    @Override
    public String toString() {
        return "Log[%s, %d..%d, written to %d]"
                .formatted(partitionDir.name(), logStart.offset(), endOffset(), tail.writtenEnd());
    }
}
