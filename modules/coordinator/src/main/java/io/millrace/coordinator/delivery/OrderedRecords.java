package io.millrace.coordinator.delivery;

import io.millrace.coordinator.sharestate.DeliveryState;
import io.millrace.model.OffsetRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Selects records by key, priority and time to live. For that it knows the [RecordTraits] of all records that are
/// not final, from the start offset up to where the log was looked at.
public final class OrderedRecords {

    private final InFlightRecords records;
    private final TreeMap<Long, RecordTraits> traits = new TreeMap<>();

    /// The log was looked at up to here.
    private long end;

    /// A record that is not final.
    private record Candidate(RecordTraits traits, DeliveryStatus status) {

        boolean hasKey() {
            return traits.key() != RecordTraits.NO_KEY;
        }
    }

    public OrderedRecords(InFlightRecords records) {
        this.records = records;
        this.end = records.startOffset();
    }

    /// Where to look at the log next.
    public long end() {
        return Math.max(end, records.startOffset());
    }

    /// How many more records should be looked at before a selection: all that were delivered before a restart, and
    /// as many new ones as the limits allow.
    public long missingCount(DeliveryLimits limits) {
        return Math.max(records.endOffset() - end(), Math.max(0, records.freeLocks(limits)));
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
            records.extendTo(next);
            traits.put(record.offset(), record);
        }
        if (newEnd > next) records.skip(next, newEnd);
        end = Math.max(next, newEnd);
    }

    /// Selects records for a member, at most `maxRecords`. Records whose time to live is over are not delivered
    /// any more.
    ///
    /// If the order depends on priorities, all selected records have the highest one that is available. If it
    /// depends on keys, all records of a key that are delivered at a time belong to one member, and no record is
    /// selected while an earlier one of its key is available for others.
    ///
    /// @param nowMs  as for [InFlightRecords]
    /// @param wallMs the wall clock
    public BatchSelection select(
            String member, int maxRecords, DeliveryOrder order, DeliveryLimits limits, long nowMs, long wallMs) {
        var candidates = candidates(limits, wallMs);
        var members = order.byKey() ? membersByKey(candidates) : Map.<Long, String>of();
        int priority = order.byPriority() ? highestPriority(candidates, order, member, members, nowMs) : 0;
        var selected = new ArrayList<Candidate>();
        Set<Long> heldBack = new HashSet<>();
        for (var candidate : candidates) {
            if (candidate.status().state() != DeliveryState.AVAILABLE) continue;
            if (selected.size() == maxRecords) break;
            boolean isOrdered = order.byKey() && candidate.hasKey();
            if (isOrdered && heldBack.contains(candidate.traits().key())) continue;
            boolean isSelected = isFree(candidate, member, members, nowMs)
                    && (!order.byPriority() || candidate.traits().priority() == priority)
                    && mayJoin(candidate, selected, limits);
            if (isSelected) selected.add(candidate);
            else if (isOrdered) heldBack.add(candidate.traits().key());
        }
        return new Selection(selected, member, nowMs + limits.lockDurationMs());
    }

    /// The highest priority among the records that the member can get next. Of each key, that is only the first
    /// one.
    private static int highestPriority(
            List<Candidate> candidates, DeliveryOrder order, String member, Map<Long, String> members, long nowMs) {
        int highest = Integer.MIN_VALUE;
        Set<Long> seen = new HashSet<>();
        for (var candidate : candidates) {
            if (candidate.status().state() != DeliveryState.AVAILABLE) continue;
            boolean isLater = order.byKey()
                    && candidate.hasKey()
                    && !seen.add(candidate.traits().key());
            if (!isLater && isFree(candidate, member, members, nowMs))
                highest = Math.max(highest, candidate.traits().priority());
        }
        return highest;
    }

    private static boolean isFree(Candidate candidate, String member, Map<Long, String> members, long nowMs) {
        var owner = members.get(candidate.traits().key());
        return candidate.status().isAvailableAt(nowMs) && (owner == null || owner.equals(member));
    }

    /// The last delivery of a record is one of its own: it may be the reason why others failed with it.
    private static boolean mayJoin(Candidate candidate, List<Candidate> selected, DeliveryLimits limits) {
        if (selected.isEmpty()) return true;
        return !isLastDelivery(candidate, limits) && !isLastDelivery(selected.getFirst(), limits);
    }

    private static boolean isLastDelivery(Candidate candidate, DeliveryLimits limits) {
        return limits.maxDeliveries() > 2 && candidate.status().deliveryCount() >= limits.maxDeliveries() - 1;
    }

    /// Who has records of a key. Records without a key do not count.
    private static Map<Long, String> membersByKey(List<Candidate> candidates) {
        var members = new HashMap<Long, String>();
        for (var candidate : candidates) {
            @Nullable String member = candidate.status().member();
            if (member != null && candidate.hasKey())
                members.put(candidate.traits().key(), member);
        }
        return members;
    }

    /// The records that are not final, in order. Forgets the others, and expires those whose time is over.
    private List<Candidate> candidates(DeliveryLimits limits, long wallMs) {
        var all = new ArrayList<Candidate>(traits.size());
        var expired = new ArrayList<Long>();
        var runs = records.runs();
        int index = 0;
        for (var each = traits.values().iterator(); each.hasNext(); ) {
            var record = each.next();
            while (index < runs.size() && runs.get(index).end() <= record.offset()) index++;
            boolean isFinal = record.offset() < runs.start()
                    || index == runs.size()
                    || runs.get(index).status().isFinal();
            if (isFinal) {
                each.remove();
                continue;
            }
            var status = runs.get(index).status();
            if (status.state() == DeliveryState.AVAILABLE && record.expiresAtMs() <= wallMs)
                expired.add(record.offset());
            else all.add(new Candidate(record, status));
        }
        for (long offset : expired) records.expire(offset, limits);
        records.removeFinal();
        return all;
    }

    /// Gives the selected records to the member, as far as the batches contain them.
    private final class Selection implements BatchSelection {

        private final List<Candidate> selected;
        private final String member;
        private final long untilMs;
        private final AcquiredRuns acquired = new AcquiredRuns();
        private int next;

        private Selection(List<Candidate> selected, String member, long untilMs) {
            this.selected = selected;
            this.member = member;
            this.untilMs = untilMs;
        }

        @Override
        public long firstOffset() {
            return selected.isEmpty()
                    ? InFlightRecords.NONE
                    : selected.getFirst().traits().offset();
        }

        @Override
        public boolean add(OffsetRange batch) {
            int before = next;
            for (; next < selected.size(); next++) {
                var candidate = selected.get(next);
                long offset = candidate.traits().offset();
                if (offset >= batch.end()) break;
                records.acquire(offset, offset + 1, member, untilMs);
                acquired.add(offset, offset + 1, candidate.status().deliveryCount() + 1);
            }
            return next > before;
        }

        @Override
        public boolean addParts(List<OffsetRange> parts) {
            boolean isAny = false;
            for (var part : parts) {
                skipBefore(part.first());
                isAny |= add(part);
            }
            return isAny;
        }

        @Override
        public void skip(OffsetRange batch) {
            skipBefore(batch.end());
        }

        /// Compaction has removed what was selected before this offset and not found.
        private void skipBefore(long end) {
            for (; next < selected.size(); next++) {
                long offset = selected.get(next).traits().offset();
                if (offset >= end) break;
                records.skip(offset, offset + 1);
            }
        }

        @Override
        public boolean isFull() {
            return next == selected.size();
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
}
