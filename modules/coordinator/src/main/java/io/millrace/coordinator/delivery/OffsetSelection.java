package io.millrace.coordinator.delivery;

import io.millrace.model.OffsetRange;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/// Gives a member records that were chosen by their offsets, as far as the batches of the log contain them.
final class OffsetSelection implements BatchSelection {
    private final InFlightRecords records;
    private final String member;
    private final DeliveryLimits limits;
    private final long nowMs;
    private final AcquiredRuns acquired = new AcquiredRuns();

    /// The chosen records that were not looked for yet, in order.
    private final ArrayDeque<OffsetRange> chosen = new ArrayDeque<>();

    private final long maxCount;
    private long chosenCount;
    private long firstOffset = InFlightRecords.NONE;

    /// All batches before this offset were seen.
    private long nextOffset;

    OffsetSelection(InFlightRecords records, String member, long maxCount, DeliveryLimits limits, long nowMs) {
        this.records = records;
        this.member = member;
        this.maxCount = maxCount;
        this.limits = limits;
        this.nowMs = nowMs;
    }

    /// Chooses an available record, after all others. Returns whether further records can be chosen.
    ///
    /// The last delivery of a record is one of its own: it may be the reason why others failed with it.
    boolean offer(long offset) {
        boolean isAlone = isLastDelivery(offset);
        if (chosenCount >= maxCount || (isAlone && chosenCount > 0)) return false;
        if (chosen.isEmpty()) {
            firstOffset = offset;
            nextOffset = offset;
        }
        boolean continuesLast = !chosen.isEmpty() && chosen.getLast().end() == offset;
        chosen.add(new OffsetRange(continuesLast ? chosen.removeLast().first() : offset, offset + 1));
        return ++chosenCount < maxCount && !isAlone;
    }

    private boolean isLastDelivery(long offset) {
        if (limits.maxDeliveries() <= 2 || !records.hasRetries()) return false;
        var status = records.statusOf(offset);
        return status != null && status.deliveryCount() >= limits.maxDeliveries() - 1;
    }

    @Override
    public long firstOffset() {
        return firstOffset;
    }

    @Override
    public boolean add(OffsetRange batch) {
        int before = count();
        skipTo(batch.first());
        takeBefore(batch.end(), this::acquire);
        return count() > before;
    }

    @Override
    public boolean addParts(List<OffsetRange> parts) {
        boolean isAny = false;
        for (var part : parts) isAny |= add(part);
        return isAny;
    }

    @Override
    public void skip(OffsetRange batch) {
        skipTo(batch.end());
    }

    /// Compaction has removed the records up to `end`. Those that were not chosen are finished too: otherwise the
    /// records of a key would be found missing one by one.
    private void skipTo(long end) {
        if (end > nextOffset) records.skip(nextOffset, end);
        takeBefore(end, _ -> {});
    }

    private void takeBefore(long end, Consumer<OffsetRange> action) {
        nextOffset = Math.max(nextOffset, end);
        while (!chosen.isEmpty() && chosen.getFirst().first() < end) {
            var next = chosen.removeFirst();
            if (next.end() > end) chosen.addFirst(new OffsetRange(end, next.end()));
            action.accept(new OffsetRange(next.first(), Math.min(end, next.end())));
        }
    }

    /// Records may have been deleted while the log was read.
    private void acquire(OffsetRange offsets) {
        var run = records.findAvailable(offsets.first(), offsets.end());
        for (; run != null; run = records.findAvailable(run.end(), offsets.end())) {
            records.acquire(run.first(), run.end(), member, nowMs, limits.lockDurationMs());
            acquired.add(run.first(), run.end(), run.status().deliveryCount() + 1);
        }
    }

    @Override
    public boolean isFull() {
        return chosen.isEmpty();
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
