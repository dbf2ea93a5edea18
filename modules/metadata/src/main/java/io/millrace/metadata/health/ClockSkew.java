package io.millrace.metadata.health;

import io.millrace.model.DurationText;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// How far the wall clock of a node is from the clocks of other nodes.
///
/// @param aheadMs   negative if the clock is behind
/// @param reference the node to which it is compared, or [#MAJORITY]
public record ClockSkew(long aheadMs, int reference) {

    /// Most nodes agree on another time.
    static final int MAJORITY = -1;

    private static final long MINUTE_MS = 60_000;

    /// Far more than a report is delayed.
    private static final long TOLERANCE_MS = MINUTE_MS;

    /// By default, a leader refuses records that are an hour ahead of it. A smaller skew is not worth a replica.
    private static final long SEVERE_MS = 55 * MINUTE_MS;

    /// The clocks that differ from the majority, by node id. Without a majority, all clocks that differ from
    /// another.
    ///
    /// @param clocksMs  the known clocks at one moment, by node id
    /// @param nodeCount includes the nodes whose clocks are unknown
    static SortedMap<Integer, ClockSkew> find(SortedMap<Integer, Long> clocksMs, int nodeCount) {
        if (clocksMs.isEmpty()) return Collections.emptySortedMap();
        var sorted = clocksMs.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .toList();
        long medianMs = sorted.get(sorted.size() / 2).getValue();
        long agreeing = clocksMs.values().stream()
                .filter(ms -> Math.abs(ms - medianMs) <= TOLERANCE_MS)
                .count();
        var earliest = sorted.getFirst();
        var latest = sorted.getLast();
        var skews = new TreeMap<Integer, ClockSkew>();
        clocksMs.forEach((node, ms) -> {
            var farthest = ms - earliest.getValue() > latest.getValue() - ms ? earliest : latest;
            var skew = 2 * agreeing > nodeCount
                    ? new ClockSkew(ms - medianMs, MAJORITY)
                    : new ClockSkew(ms - farthest.getValue(), farthest.getKey());
            if (Math.abs(skew.aheadMs) > TOLERANCE_MS) skews.put(node, skew);
        });
        return skews;
    }

    boolean isSevere() {
        return Math.abs(aheadMs) >= SEVERE_MS;
    }

    /// A clause such as `its clock is 2h behind most nodes`.
    public String evidence() {
        long roundedMs = (Math.abs(aheadMs) + MINUTE_MS / 2) / MINUTE_MS * MINUTE_MS;
        var others = reference == MAJORITY ? "most nodes" : "node " + reference + ", and either may be wrong";
        return "its clock is %s %s %s"
                .formatted(DurationText.formatShort(roundedMs), aheadMs < 0 ? "behind" : "ahead of", others);
    }
}
