package io.millrace.client.storage;

import io.millrace.model.DurationText;
import io.millrace.model.storage.StorageAnswer;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The output of `millrace storage backups`, with or without a running cluster.
public record BackupTable(StorageAnswer.BackupList backups) {

    /// Exact, so that `--at` with this time selects this backup.
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private static final String ROW = "%-24s  %-7s  %s";

    /// A heading, and a line for each backup.
    public List<String> lines(long nowMs) {
        if (backups.points().isEmpty()) return List.of("the object store has no backups");
        var lines = new ArrayList<>(List.of(ROW.formatted("TIME", "AGE", "CLUSTER")));
        for (var point : backups.points())
            lines.add(ROW.formatted(
                    time(point),
                    DurationText.formatShort(Math.max(0, nowMs - point.wallMs())),
                    point.clusterId() + (point.clusterId().equals(backups.owner()) ? " (owner)" : "")));
        return lines;
    }

    /// The same as maps and lists, for JSON.
    public Map<String, Object> tree() {
        var points = backups.points().stream()
                .map(point -> new TreeMap<String, Object>(
                        Map.of("time", time(point), "timeMs", point.wallMs(), "clusterId", point.clusterId())))
                .toList();
        return new TreeMap<>(Map.of("owner", backups.owner(), "backups", points));
    }

    private static String time(StorageAnswer.BackupList.Point point) {
        return TIME.format(Instant.ofEpochMilli(point.wallMs()));
    }
}
