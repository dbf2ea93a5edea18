package io.millrace.checker;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Collects the anomalies that were found: their number, and a description of the first few of each kind.
/// Thread-safe.
public final class Findings {

    private static final int MAX_DESCRIPTIONS = 20;

    private final long originNs;
    private final Map<Anomaly, Integer> counts = new EnumMap<>(Anomaly.class);
    private final Map<Anomaly, List<String>> descriptions = new EnumMap<>(Anomaly.class);

    /// @param originNs the time that [#time] shows as 0
    public Findings(long originNs) {
        this.originNs = originNs;
    }

    public synchronized void add(Anomaly anomaly, String description) {
        counts.merge(anomaly, 1, Integer::sum);
        var sameKind = descriptions.computeIfAbsent(anomaly, _ -> new ArrayList<>());
        if (sameKind.size() < MAX_DESCRIPTIONS) sameKind.add(description);
    }

    public synchronized int count(Anomaly anomaly) {
        return counts.getOrDefault(anomaly, 0);
    }

    public synchronized Map<Anomaly, Integer> counts() {
        return new EnumMap<>(counts);
    }

    public synchronized boolean isEmpty() {
        return counts.isEmpty();
    }

    /// The violated invariants, the most severe first.
    public synchronized List<String> invariants() {
        return counts.keySet().stream()
                .map(anomaly -> anomaly.invariant)
                .distinct()
                .toList();
    }

    /// A report: for each kind a line with the number, followed by the first descriptions.
    public synchronized List<String> lines() {
        var lines = new ArrayList<String>();
        counts.forEach((anomaly, count) -> {
            lines.add("%s: %d (%s)".formatted(anomaly, count, anomaly.text));
            for (var description : descriptions.getOrDefault(anomaly, List.of())) lines.add("    " + description);
        });
        return lines;
    }

    /// A time in seconds since the origin, as in the log of faults.
    public String time(long atNs) {
        return String.format(Locale.ROOT, "%.3f s", (atNs - originNs) / 1e9);
    }
}
