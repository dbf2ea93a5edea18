package io.millrace.model;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The records of a partition that were deleted before a group had committed or finished them. They are counted by
/// their offsets, like the [ConsumerLag].
///
/// @param passed    those that the group has gone past
/// @param logStart  the start of the log as it was last seen, while the offset of a consumer group is before it;
///                  else 0. A member may have fetched the records in between, so their number can still fall
/// @param noticedMs when a loss to retention was last noticed, on the wall clock; 0 if there was none since the
///                  last reset of the offset. A deletion on request is counted, but is no such loss
/// @param ranges    in order; they contain the passed records, for a restore of these records
public record DeletedUnread(long passed, long logStart, long noticedMs, List<OffsetRange> ranges) {

    /// Beyond this, the two closest ranges are joined.
    public static final int MAX_RANGES = 16;

    /// For so long, a loss that the group has gone past is recent.
    private static final long RECENT_MS = Duration.ofDays(1).toMillis();

    public static final DeletedUnread NONE = new DeletedUnread(0, 0, 0, List.of());

    /// Their number, for a group whose next offset is `position`.
    public long count(long position) {
        return passed + Math.max(0, logStart - position);
    }

    /// Whether a log that starts at `start` changes the [#count].
    public boolean isOutdatedBy(long start, long position) {
        return position >= 0 && Math.max(start, position) != Math.max(logStart, position);
    }

    /// After the log was seen to begin at `start`. That goes back when records are restored.
    ///
    /// @param onRequest the offsets that are known to be deleted by DeleteRecords
    public DeletedUnread withLogStart(long start, long position, OffsetRange onRequest, long nowMs) {
        if (!isOutdatedBy(start, position)) return this;
        long lossMs = noticedMsAfter(Math.max(logStart, position), start, onRequest, nowMs);
        return new DeletedUnread(passed, start > position ? start : 0, lossMs, ranges);
    }

    /// After a share group has gone past deleted records.
    ///
    /// @param onRequest the offsets that are known to be deleted by DeleteRecords
    public DeletedUnread afterPassing(OffsetRange records, OffsetRange onRequest, long nowMs) {
        return plus(records, noticedMsAfter(records.first(), records.end(), onRequest, nowMs));
    }

    /// A deletion on request neither hides a loss to retention, nor revives a loss that is over.
    private long noticedMsAfter(long first, long end, OffsetRange onRequest, long nowMs) {
        if (first < end && (first < onRequest.first() || end > onRequest.end())) return nowMs;
        return logStart > 0 || isRecent(nowMs) ? noticedMs : 0;
    }

    /// Whether retention has deleted some of the records, and nobody has reset the offset since.
    public boolean hasLossToRetention() {
        return noticedMs != 0;
    }

    /// Whether such a loss was noticed in the last day.
    public boolean isRecent(long nowMs) {
        return hasLossToRetention() && nowMs - noticedMs < RECENT_MS;
    }

    /// After an administrator has set the offset, and so has dealt with the loss. The count stays.
    public DeletedUnread afterReset() {
        return new DeletedUnread(passed, logStart, 0, ranges);
    }

    /// After a consumer group has moved its offset.
    public DeletedUnread afterCommit(long from, long to) {
        if (logStart == 0 || (to >= 0 && to < logStart)) return this;
        var settled = new DeletedUnread(passed, 0, noticedMs, ranges);
        return from < 0 || from >= logStart ? settled : settled.plus(new OffsetRange(from, logStart), noticedMs);
    }

    /// After the group has gone past further records.
    ///
    /// @param lossMs the new [#noticedMs]
    public DeletedUnread plus(OffsetRange records, long lossMs) {
        var all = new ArrayList<>(ranges);
        all.add(records);
        all.sort(Comparator.comparingLong(OffsetRange::first));
        while (all.size() > 1) {
            int closest = 1;
            for (int i = 2; i < all.size(); i++) if (gapBefore(i, all) < gapBefore(closest, all)) closest = i;
            if (all.size() <= MAX_RANGES && gapBefore(closest, all) > 0) break;
            var earlier = all.get(closest - 1);
            all.set(
                    closest - 1,
                    new OffsetRange(
                            earlier.first(),
                            Math.max(earlier.end(), all.remove(closest).end())));
        }
        return new DeletedUnread(passed + records.count(), logStart, lossMs, List.copyOf(all));
    }

    /// After a restore has brought back the records from `start` on.
    public DeletedUnread before(long start) {
        var lost = ranges.stream()
                .filter(range -> range.first() < start)
                .map(range -> new OffsetRange(range.first(), Math.min(range.end(), start)))
                .toList();
        return lost.isEmpty()
                ? NONE
                : new DeletedUnread(
                        Math.min(
                                passed,
                                lost.stream().mapToLong(OffsetRange::count).sum()),
                        0,
                        noticedMs,
                        lost);
    }

    private static long gapBefore(int index, List<OffsetRange> ranges) {
        return ranges.get(index).first() - ranges.get(index - 1).end();
    }

    /// The later of two counts of a share group. Writes may arrive twice, and older nodes write no count.
    public DeletedUnread max(DeletedUnread other) {
        return other.passed > passed ? other : this;
    }
}
