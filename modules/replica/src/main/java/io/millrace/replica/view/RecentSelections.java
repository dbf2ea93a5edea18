package io.millrace.replica.view;

import io.millrace.model.OffsetRange;
import io.millrace.model.filter.HeaderFilter;
import io.millrace.model.record.RecordBatch;
import io.millrace.model.record.Selection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What views show of the last batches of a partition. The leader finds that out when it checks a batch of a
/// producer, because it has to decompress it anyway. So no batch is decompressed again for consumers at the end of
/// a view.
///
/// Only for the filters of views that are being read. Belongs to the partition's loop.
final class RecentSelections {

    /// With more filters, the records of the others are looked at when they are read.
    static final int MAX_FILTERS = 8;

    /// The number of batches that are remembered for a filter.
    private static final int MAX_BATCHES = 2_048;

    /// For how long a filter is used after the last read.
    private static final long MAX_UNUSED_NS = 30_000_000_000L;

    /// The heap that a batch, or a filter without batches, takes at most, besides the selected records.
    private static final long OVERHEAD_BYTES = 256;

    /// The memory of all partitions of an event loop. When it is used up, the filters that were not read for the
    /// longest time are forgotten, also those of partitions without producers.
    static final class Memory {

        static final long MAX_BYTES = 4L << 20;

        /// The one that was read last is the last.
        private final LinkedHashSet<OfFilter> filters = new LinkedHashSet<>();

        private long freeBytes = MAX_BYTES;

        long usedBytes() {
            return MAX_BYTES - freeBytes;
        }

        /// @return false if `user` cannot have so much
        private boolean tryReserve(long bytes, OfFilter user) {
            if (bytes > MAX_BYTES - OVERHEAD_BYTES) return false;
            while (bytes > freeBytes) {
                var oldest = filters.getFirst();
                if (oldest != user) oldest.remove();
                else if (user.byOffset.isEmpty()) return false;
                else user.removeFirst();
            }
            freeBytes -= bytes;
            return true;
        }
    }

    /// What a filter selects of a batch.
    ///
    /// @param crc         that of the batch; another one if the batch was compacted since
    /// @param leaderEpoch in which the batch was written; another one if a new leader has replaced it
    private record Found(int crc, int leaderEpoch, long endOffset, Selection selection) {

        long sizeBytes() {
            return OVERHEAD_BYTES + (selection instanceof Selection.Part part ? part.sizeBytes() : 0);
        }
    }

    /// What a filter selects of the last batches.
    private final class OfFilter {

        final HeaderFilter filter;
        final LinkedHashMap<Long, Found> byOffset = new LinkedHashMap<>();
        long lastUsedNs;

        OfFilter(HeaderFilter filter) {
            this.filter = filter;
        }

        void add(long offset, Found found) {
            if (byOffset.size() == MAX_BATCHES) removeFirst();
            if (!memory.tryReserve(found.sizeBytes(), this)) return;
            var replaced = byOffset.put(offset, found);
            if (replaced != null) memory.freeBytes += replaced.sizeBytes();
        }

        void removeFirst() {
            memory.freeBytes += byOffset.pollFirstEntry().getValue().sizeBytes();
        }

        void remove() {
            while (!byOffset.isEmpty()) removeFirst();
            memory.freeBytes += OVERHEAD_BYTES;
            memory.filters.remove(this);
            byFilter.remove(filter);
            filters = List.copyOf(byFilter.keySet());
        }
    }

    private final Memory memory;
    private final Map<HeaderFilter, OfFilter> byFilter = new LinkedHashMap<>();
    private List<HeaderFilter> filters = List.of();

    RecentSelections(Memory memory) {
        this.memory = memory;
    }

    /// The filters for the records of new batches. Immutable.
    List<HeaderFilter> filters() {
        return filters;
    }

    /// A consumer reads through `filter` at this time.
    void onRead(HeaderFilter filter, long nowNs) {
        var known = byFilter.get(filter);
        if (known == null) {
            if (byFilter.size() == MAX_FILTERS) return;
            known = new OfFilter(filter);
            if (!memory.tryReserve(OVERHEAD_BYTES, known)) return;
            byFilter.put(filter, known);
            filters = List.copyOf(byFilter.keySet());
        }
        known.lastUsedNs = nowNs;
        memory.filters.addLast(known);
    }

    /// A batch of a producer was appended.
    void onAppend(RecordBatch batch, OffsetRange offsets, long nowNs) {
        for (var filter : filters) {
            var known = byFilter.get(filter);
            if (known == null) continue;
            if (nowNs - known.lastUsedNs > MAX_UNUSED_NS) {
                known.remove();
                continue;
            }
            var selection = batch.selections().of(filter);
            if (selection == null || selection instanceof Selection.Uncopied) continue;
            known.add(offsets.first(), new Found(batch.crc(), batch.partitionLeaderEpoch(), offsets.end(), selection));
        }
    }

    /// Forgets everything: the partition is not served here any more.
    void clear() {
        for (var known : List.copyOf(byFilter.values())) known.remove();
    }

    /// What `filter` selects of a batch in the log; null if that is not known.
    @Nullable
    Selection find(HeaderFilter filter, RecordBatch batch) {
        var known = byFilter.get(filter);
        var found = known == null ? null : known.byOffset.get(batch.baseOffset());
        if (found == null || found.crc != batch.crc() || found.leaderEpoch != batch.partitionLeaderEpoch()) return null;
        return found.selection;
    }

    /// The end of the batches from `offset` on of which `filter` certainly selects nothing.
    ///
    /// @param leaderEpoch in which this node leads: earlier batches may have been replaced
    long endOfUnselected(HeaderFilter filter, long offset, int leaderEpoch) {
        var known = byFilter.get(filter);
        if (known == null) return offset;
        long end = offset;
        var found = known.byOffset.get(end);
        while (found != null && found.leaderEpoch == leaderEpoch && found.selection == Selection.Whole.NONE) {
            end = found.endOffset;
            found = known.byOffset.get(end);
        }
        return end;
    }
}
