package io.millrace.broker.group;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Divides a node's lag series among its groups. The [GroupLagMonitor]s of all event loops share it.
///
/// Each group gets one series before any group gets more, the running groups first, and then the groups that were
/// active last. Only the partitions of running groups may displace the series of other groups, from half of the
/// budget.
final class LagBudget {

    /// So many series may be for single partitions. The other offsets of a group share a sum.
    static final int MAX_PARTITION_SERIES = 10_000;

    /// The heap of a series in the monitor, with its gauges.
    static final long SERIES_BYTES = 1_300;

    /// The rank of a running group.
    static final long RUNNING = Long.MAX_VALUE - 1;

    /// The rank of a running group that has series for its partitions, which it keeps.
    static final long ESTABLISHED = Long.MAX_VALUE;

    /// A group that wants series.
    ///
    /// @param loop    the event loop that coordinates the group
    /// @param offsets in how many partitions it has an offset; at least 1
    /// @param rank    [#RUNNING], [#ESTABLISHED], or when the group was last active, in milliseconds since 1970
    record Claim(int loop, String group, int offsets, long rank) {}

    private static final Comparator<Claim> HIGHEST_RANK_FIRST =
            Comparator.comparingLong(Claim::rank).reversed();

    private final int maxSeries;
    private final AtomicInteger series = new AtomicInteger();

    /// The latest claims of each loop that have a chance, in their order.
    private final Map<Integer, List<Claim>> claimsByLoop = new ConcurrentSkipListMap<>();

    LagBudget(int maxSeries) {
        this.maxSeries = maxSeries;
    }

    /// Replaces the claims of a loop.
    ///
    /// @return for each group of this loop that gets series, how many of them are for single partitions
    Map<String, Integer> allot(int loop, List<Claim> claims) {
        claimsByLoop.put(
                loop,
                claims.stream().sorted(HIGHEST_RANK_FIRST).limit(maxSeries).toList());
        var all = new ArrayList<Claim>();
        claimsByLoop.values().forEach(all::addAll);
        all.sort(HIGHEST_RANK_FIRST);
        int groups = Math.min(all.size(), maxSeries - reservedForRunning(all));
        int spare = maxSeries - groups;
        int partitionSeries = MAX_PARTITION_SERIES;
        var allotted = new HashMap<String, Integer>();
        for (var claim : all.subList(0, groups)) {
            // a group with a series for every partition needs no sum
            boolean fits = claim.offsets() - 1 <= spare && claim.offsets() <= partitionSeries;
            int count = fits ? claim.offsets() : Math.min(spare, partitionSeries);
            spare -= fits ? count - 1 : count;
            partitionSeries -= count;
            if (claim.loop() == loop) allotted.put(claim.group(), count);
        }
        return allotted;
    }

    /// The series that running groups get beyond their first, however many other groups there are.
    private int reservedForRunning(List<Claim> ranked) {
        int free = maxSeries;
        long wanted = 0;
        for (var claim : ranked) {
            if (claim.rank() < RUNNING || free == 0) break;
            free--;
            wanted += claim.offsets() - 1;
        }
        return (int) Math.min(wanted, free / 2);
    }

    /// False while another loop still has the series. That loop gives the series up in its next round.
    boolean tryReserve() {
        return series.getAndUpdate(count -> count < maxSeries ? count + 1 : count) < maxSeries;
    }

    long usedBytes() {
        return series.get() * SERIES_BYTES;
    }

    void release() {
        series.decrementAndGet();
    }
}
