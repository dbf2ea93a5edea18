package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;
import java.util.List;

/// Selects the records that a member gets from consecutive batches of the log.
///
/// A record that fails often may be the reason why others fail that were delivered with it. So the more often
/// records have failed, the fewer are delivered together, and the last delivery of a record is one of its own.
public final class Acquisition implements BatchSelection {

    private final InFlightRecords records;
    private final String member;
    private final AcquireOptions options;
    private final DeliveryLimits limits;
    private final long nowMs;
    private final AcquiredRuns acquired = new AcquiredRuns();

    private final long fetchOffset;

    /// All batches before this offset were seen.
    private long nextOffset;

    private boolean isFull;

    /// Whether the size of the state allowed a later end offset at the beginning.
    private final boolean mayExtend;

    /// @param fetchOffset where the log was read; the first batch may begin before it
    public Acquisition(
            InFlightRecords records,
            String member,
            AcquireOptions options,
            DeliveryLimits limits,
            long fetchOffset,
            long nowMs) {
        this.records = records;
        this.member = member;
        this.options = options;
        this.limits = limits;
        this.fetchOffset = fetchOffset;
        this.nextOffset = fetchOffset;
        this.nowMs = nowMs;
        this.mayExtend = records.mayExtend();
    }

    @Override
    public long firstOffset() {
        return fetchOffset;
    }

    @Override
    public boolean add(OffsetRange batch) {
        return addParts(List.of(batch));
    }

    @Override
    public boolean addParts(List<OffsetRange> parts) {
        if (!options.isRecordLimit()) acquired.endBatch(options.batchSize());
        int before = count();
        for (var part : parts) {
            if (isFull) break;
            skipGap(part.first());
            takeAvailable(Math.max(nextOffset, part.first()), part.end());
            nextOffset = part.end();
            // the limits do not allow the rest of the batch, so nothing after it either
            if (records.endOffset() < part.end()) isFull = true;
        }
        if (count() >= options.maxRecords()) isFull = true;
        return count() > before;
    }

    private void takeAvailable(long first, long end) {
        long offset = first;
        while (!isFull) {
            var run = records.findAvailable(offset, end);
            if (run == null) break;
            offset = run.first() + take(run);
        }
    }

    @Override
    public void skip(OffsetRange batch) {
        skipGap(batch.first());
        records.skip(Math.max(nextOffset, batch.first()), batch.end());
        nextOffset = batch.end();
    }

    private void skipGap(long first) {
        if (first > nextOffset) records.skip(nextOffset, first);
        nextOffset = Math.max(nextOffset, first);
    }

    /// Gives the first records of an available run to the member. Returns how many.
    private long take(RecordRun run) {
        long taken = Math.min(run.count(), allowedCount(run));
        if (taken <= 0) {
            isFull = true;
            return 0;
        }
        long end = run.first() + taken;
        records.acquire(run.first(), end, member, nowMs, limits.lockDurationMs());
        acquired.add(run.first(), end, run.status().deliveryCount() + 1);
        if (isSuspect(run) || (options.isRecordLimit() && count() >= options.maxRecords())) isFull = true;
        return taken;
    }

    private long allowedCount(RecordRun run) {
        boolean isNew = run.status().equals(DeliveryStatus.Ready.NEW);
        if (isNew && !(run.first() < records.endOffset() ? records.mayBegin() : mayExtend)) return 0;
        return Math.min(wantedCount(run), lockableCount(run));
    }

    private long wantedCount(RecordRun run) {
        if (isSuspect(run)) return count() > 0 ? 0 : Math.min(suspectCount(run), options.maxRecords());
        long max = options.isRecordLimit() ? options.maxRecords() : Integer.MAX_VALUE;
        return max - count();
    }

    /// How many of the records the locks allow: whole batches if possible, but at most twice as many as the limit.
    private long lockableCount(RecordRun run) {
        long free = records.freeLocks(limits);
        boolean fits = !options.isRecordLimit() && free > 0 && run.count() <= free + limits.maxRecordLocks();
        return fits ? run.count() : free;
    }

    /// Whether the records have failed so often that they are delivered apart from others.
    private boolean isSuspect(RecordRun run) {
        return limits.maxDeliveries() > 2 && run.status().deliveryCount() >= firstSuspectCount();
    }

    private int firstSuspectCount() {
        return Math.ceilDiv(limits.maxDeliveries(), 2);
    }

    /// How many of the records are delivered together.
    private long suspectCount(RecordRun run) {
        int failures = run.status().deliveryCount();
        if (failures >= limits.maxDeliveries() - 1) return 1;
        return Math.max(1, run.count() >> Math.min(Long.SIZE - 1, failures - firstSuspectCount() + 1));
    }

    @Override
    public boolean isFull() {
        return isFull;
    }

    @Override
    public int count() {
        return acquired.count();
    }

    @Override
    public List<AcquiredRecords> acquired() {
        return acquired.all();
    }
}
