package io.millrace.broker.group;

import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.model.Clock;
import io.millrace.model.EmptyRange;
import io.millrace.model.PartitionId;
import io.millrace.model.Promise;
import io.millrace.replica.Shard;
import io.millrace.replica.Shards;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Scans partitions ahead of the offsets of consumer groups, and has their coordinators store the [EmptyRange]s.
/// Belongs to the loop that coordinates the groups.
///
/// Invariant: one scan runs at a time, and groups in the same stretch share it. A scan goes on where the last scan
/// has ended, and none follows once a record is found. What exceeds the limits comes first in the next pass.
final class UnreadScans {

    /// In one scan. A fetch looks at up to 4 MiB of a view.
    static final int MAX_FETCHES = 32;

    /// Each may write a record to `__consumer_offsets`.
    static final int MAX_OFFSETS_PER_PASS = 2_000;

    /// After this time, a pass begins no further scan.
    static final long MAX_PASS_NS = 1_000_000_000L;

    /// Beyond this, the known stretches are forgotten.
    private static final int MAX_STRETCHES = 2_000;

    /// Offsets without a record, from `first` to the offset of the result.
    private record Stretch(long first, RecordSearch.Result result, long pass) {}

    private final Shard shard;
    private final RecordSearch search;
    private final GroupCommandRouter groups;
    private final Clock clock;

    /// The longest waiting first.
    private final LinkedHashSet<PartitionLag> waiting = new LinkedHashSet<>();

    /// By partition and first offset. Kept until no offset waits.
    private final Map<PartitionId, NavigableMap<Long, Stretch>> stretches = new HashMap<>();

    private int stretchCount;
    private long pass;
    private boolean isRunning;

    UnreadScans(Shard shard, RecordSearch search, GroupCommandRouter groups, Clock clock) {
        this.shard = shard;
        this.search = search;
        this.groups = groups;
        this.clock = clock;
    }

    /// Adds the offsets that need a scan, and starts a pass unless the previous pass is still running.
    void startPass(Collection<PartitionLag> measured) {
        for (var lag : measured) {
            var position = lag.unread();
            if (position != null && position.scanStart() != UnreadPosition.NO_SCAN) waiting.add(lag);
        }
        // a scan may wake a dormant partition
        if (isRunning || shard.memory().isFullWith(0)) return;
        pass++;
        scanNext(MAX_OFFSETS_PER_PASS, clock.monotonicNs() + MAX_PASS_NS);
    }

    void remove(PartitionLag lag) {
        waiting.remove(lag);
    }

    private void scanNext(int offsetsLeft, long deadlineNs) {
        if (waiting.isEmpty() || stretchCount >= MAX_STRETCHES) {
            stretches.clear();
            stretchCount = 0;
        }
        isRunning = !waiting.isEmpty() && offsetsLeft > 0 && clock.monotonicNs() - deadlineNs < 0;
        if (isRunning)
            scan(waiting.removeFirst())
                    .thenAccept(_ -> Shards.execute(shard, () -> scanNext(offsetsLeft - 1, deadlineNs)));
    }

    private Promise<Boolean> scan(PartitionLag lag) {
        var position = lag.unread();
        if (position == null || position.scanStart() == UnreadPosition.NO_SCAN) return Promise.completed(false);
        long first = position.scanStart();
        long committed = position.stored().offset();
        return find(position.partition(), first).map(found -> {
            boolean isCurrent = position.stored().offset() == committed && position.scanStart() == first;
            if (isCurrent) store(lag.key(), position, position.onScanned(first, found));
            return isCurrent;
        });
    }

    private Promise<RecordSearch.Result> find(PartitionId partition, long first) {
        var ofPartition = stretches.computeIfAbsent(partition, _ -> new TreeMap<>());
        var before = ofPartition.floorEntry(first);
        var known = before != null && first <= before.getValue().result.offset() ? before.getValue() : null;
        if (known != null && known.pass == pass) return Promise.completed(known.result);
        long stretchFirst = known == null ? first : known.first;
        return search.find(partition, known == null ? first : known.result.offset(), Long.MAX_VALUE)
                .map(found -> {
                    if (ofPartition.put(stretchFirst, new Stretch(stretchFirst, found, pass)) == null) stretchCount++;
                    return found;
                });
    }

    /// Nobody waits for this: if it fails, the scan is repeated.
    private void store(PartitionLag.Key key, UnreadPosition position, EmptyRange range) {
        var stored = position.stored();
        if (range.equals(stored.empty())) return;
        var _ = groups.submit(
                shard,
                key.group(),
                token -> new GroupCommand.EmptyRangeFound(
                        token, key.group(), key.topic(), position.partition(), stored.offset(), range));
    }
}
