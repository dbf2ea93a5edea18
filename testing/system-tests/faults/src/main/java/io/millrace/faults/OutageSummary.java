package io.millrace.faults;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Prints for how long partitions could not be written, for each fault over all rounds.
final class OutageSummary {

    private static final class Row {
        int rounds;
        final List<Long> affectedNs = new ArrayList<>();
        final List<Long> otherNs = new ArrayList<>();
        final List<Long> recoveryNs = new ArrayList<>();
    }

    private final String client;
    private final Map<String, Row> rows = new TreeMap<>();

    /// @param client the client whose acknowledgements are evaluated
    OutageSummary(String client) {
        this.client = client;
    }

    void add(List<FaultRound> rounds, OutageWindows windows) {
        for (int i = 0; i < rounds.size(); i++) {
            var round = rounds.get(i);
            var row = rows.computeIfAbsent(round.fault(), _ -> new Row());
            row.rounds++;
            row.recoveryNs.add(round.recoveredNs() - round.healedNs());
            windows.longestNs(i)
                    .forEach((partition, ns) ->
                            (round.affectedPartitions().contains(partition) ? row.affectedNs : row.otherNs).add(ns));
        }
    }

    List<String> lines() {
        var lines = new ArrayList<String>();
        lines.add("%-28s %6s   %-23s   %-23s   %-23s"
                .formatted(client + ":", "", "leader affected", "other partitions", "healed to recovered"));
        var quantiles = "%7s %7s %7s".formatted("p50", "p99", "max");
        lines.add("%-28s %6s   %s   %s   %s"
                .formatted("seconds without a write", "rounds", quantiles, quantiles, quantiles));
        rows.forEach((fault, row) -> lines.add("%-28s %6d   %s   %s   %s"
                .formatted(
                        fault,
                        row.rounds,
                        formatQuantiles(row.affectedNs),
                        formatQuantiles(row.otherNs),
                        formatQuantiles(row.recoveryNs))));
        return lines;
    }

    /// The quantile `share` of the sorted values, by nearest rank.
    static long quantile(long[] sorted, double share) {
        return sorted[Math.max(0, (int) Math.ceil(share * sorted.length) - 1)];
    }

    /// Median, 99th percentile and maximum, in seconds.
    static String formatQuantiles(List<Long> ns) {
        if (ns.isEmpty()) return "%7s %7s %7s".formatted("-", "-", "-");
        var sorted = ns.stream().mapToLong(Long::longValue).toArray();
        Arrays.sort(sorted);
        return String.format(
                Locale.ROOT,
                "%7.2f %7.2f %7.2f",
                quantile(sorted, 0.5) / 1e9,
                quantile(sorted, 0.99) / 1e9,
                quantile(sorted, 1) / 1e9);
    }
}
