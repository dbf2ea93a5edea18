package io.millrace.coordinator.delivery;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Selects records by key, priority and time to live. For that it knows the [RecordTraits] of all unfinished
/// records, from the start offset up to where the log was looked at.
///
/// Of each key, one record is delivered at a time. If a member got several, it could release the first and accept
/// the second.
public final class OrderedRecords {
    /// About the heap for a record that is not due.
    private static final long HELD_BYTES = 64;

    private final InFlightRecords records;
    private final DeliveryOrder order;
    private final TraitsIndex index = new TraitsIndex();

    /// The records that are not due. That is not stored: the next leader reads it from the records again.
    private final PriorityQueue<RecordTraits> held =
            new PriorityQueue<>(Comparator.comparingLong(RecordTraits::dueAtMs));

    /// The log was looked at up to here.
    private long end;

    /// Becomes the observer of `records`.
    public OrderedRecords(InFlightRecords records, DeliveryOrder order) {
        this.records = records;
        this.order = order;
        records.setObserver(index);
    }

    /// Where to look at the log next.
    public long end() {
        end = records.nextUnfinished(end);
        return end;
    }

    /// Adds what was found in the log from [#end] to `newEnd`. There are no records at the offsets in between.
    ///
    /// @param found in order
    public void add(List<RecordTraits> found, long newEnd) {
        long next = end();
        for (var record : found) {
            if (record.offset() < next) continue;
            if (record.offset() > next) records.skip(next, record.offset());
            next = record.offset() + 1;
            boolean isNew = record.offset() >= records.endOffset();
            var status = isNew ? DeliveryStatus.Ready.NEW : records.statusOf(record.offset());
            records.extendTo(next);
            if (status == null || status instanceof DeliveryStatus.Dead) continue;
            boolean isReady = status instanceof DeliveryStatus.Ready;
            boolean isDue = record.dueAtMs() == RecordTraits.DUE;
            index.add(relevant(record), isReady && isDue);
            if (isReady && !isDue) held.add(record);
        }
        if (newEnd > next) records.skip(next, newEnd);
        end = Math.max(next, newEnd);
    }

    private RecordTraits relevant(RecordTraits record) {
        return new RecordTraits(
                record.offset(),
                order.byKey() ? record.key() : RecordTraits.NO_KEY,
                order.byPriority() ? record.priority() : 0,
                record.expiresAtMs());
    }

    /// How many of the known records could be delivered now if there were no limits.
    public long readyCount() {
        return index.readyCount();
    }

    /// Whether the limits allow to deliver one of the known records.
    public boolean hasAvailable(DeliveryLimits limits, long nowMs) {
        records.endPauses(nowMs);
        return readyCount() > 0 && freeLocks(limits) > 0 && (records.mayBegin() || records.hasRetries());
    }

    private long freeLocks(DeliveryLimits limits) {
        return order.byKey() && records.inherited().hasUnstoredEnd() ? 0 : records.freeLocks(limits);
    }

    /// About the heap that the known records take.
    public long sizeBytes() {
        return index.sizeBytes() + held.size() * HELD_BYTES;
    }

    /// Ends the known records whose time to live is over, as far as the size of the state allows.
    /// Also ends the delays that are over.
    public void expire(DeliveryLimits limits, long wallMs) {
        while (!held.isEmpty() && held.element().dueAtMs() <= wallMs) {
            long offset = held.remove().offset();
            if (records.statusOf(offset) instanceof DeliveryStatus.Ready) index.onAvailable(offset, offset + 1);
        }
        for (var page : index.pages()) {
            if (!records.mayBegin()) return;
            for (var range : page.expired(wallMs)) records.expire(range.first(), range.end(), limits);
        }
    }

    /// Selects records for a member, at most `maxRecords`. Records whose time to live is over are not delivered
    /// any more. If the order depends on priorities, all selected records have the highest priority that is ready,
    /// because a client returns them in the order of their offsets.
    public BatchSelection select(String member, int maxRecords, DeliveryLimits limits, Moment now) {
        records.endPauses(now.ms());
        expire(limits, now.wallMs());
        long count = Math.min(maxRecords, freeLocks(limits));
        var selection = new OffsetSelection(records, member, count, limits, now.ms());
        if (records.mayBegin()) selectReady(selection);
        else selectRetries(selection, limits, now.wallMs());
        return selection;
    }

    private void selectReady(OffsetSelection selection) {
        if (index.readyCount() == 0) return;
        int priority = order.byPriority() ? highestPriority() : 0;
        for (var page : index.pages()) {
            if (!page.hasReady() || (order.byPriority() && page.highestPriority() < priority)) continue;
            for (int i = 0; i < page.size(); i++)
                if (page.isReady(i) && page.priority(i) == priority && !selection.offer(page.offset(i))) return;
        }
    }

    private int highestPriority() {
        int highest = Integer.MIN_VALUE;
        for (var page : index.pages()) highest = Math.max(highest, page.highestPriority());
        return highest;
    }

    /// The state is too large for new records. Retries make it smaller, so their priority does not matter.
    private void selectRetries(OffsetSelection selection, DeliveryLimits limits, long wallMs) {
        for (var run = records.findRetry(0); run != null; run = records.findRetry(run.end())) {
            for (var page : index.pages(run.first(), run.end())) {
                for (int i = page.indexOf(run.first()); i < page.size() && page.offset(i) < run.end(); i++) {
                    if (page.expiresAtMs(i) <= wallMs) records.expire(page.offset(i), page.offset(i) + 1, limits);
                    else if (page.isReady(i) && !selection.offer(page.offset(i))) return;
                }
            }
        }
    }
}
