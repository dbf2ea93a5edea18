package io.millrace.faults.soak;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;

/// A sample per minute of what the nodes use, and whether it grows.
final class Trends {

    /// The first third of a run is the warm-up. Until then, retained records and the write-ahead log grow.
    private static final int MIN_SAMPLES = 60;

    private static final double MAX_GROWTH = 0.1;

    enum Measure {
        HEAP("live heap, MB"),
        RESIDENT("resident memory, MB"),
        DESCRIPTORS("file descriptors"),
        THREADS("threads"),
        DISK("data directory, MB"),
        STORE("object store, MB"),
        SERIES("metric series"),
        LATENCY("wait of writes, ms");

        final String title;

        Measure(String title) {
            this.title = title;
        }
    }

    /// The medians of the second and the last third of a run.
    record Change(Measure measure, String name, double before, double after) {

        boolean isGrowth() {
            return after > before * (1 + MAX_GROWTH);
        }

        String describe() {
            return "%s, %s: %.1f, then %.1f%s"
                    .formatted(name, measure.title, before, after, isGrowth() ? ": GROWS" : "");
        }
    }

    private final Map<Measure, SequencedMap<String, List<Double>>> samples = new EnumMap<>(Measure.class);

    void add(Measure measure, String name, double value) {
        series(measure).computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
    }

    SequencedMap<String, List<Double>> series(Measure measure) {
        return samples.computeIfAbsent(measure, _ -> new LinkedHashMap<>());
    }

    /// How the first series of each resource has changed: the other nodes are restarted. Empty for a short run.
    List<Change> changes() {
        var changes = new ArrayList<Change>();
        for (var measure : EnumSet.complementOf(EnumSet.of(Measure.LATENCY))) {
            var first = series(measure).firstEntry();
            if (first == null || first.getValue().size() < MIN_SAMPLES) continue;
            changes.add(new Change(measure, first.getKey(), median(first.getValue(), 1), median(first.getValue(), 2)));
        }
        return changes;
    }

    /// A line for each series: measure, name and samples.
    String csv() {
        var csv = new StringBuilder();
        samples.forEach((measure, series) -> series.forEach((name, values) -> {
            csv.append(measure).append(',').append(name);
            for (double value : values) csv.append(String.format(Locale.ROOT, ",%.1f", value));
            csv.append('\n');
        }));
        return csv.toString();
    }

    private static double median(List<Double> values, int third) {
        var part = values.subList(values.size() * third / 3, values.size() * (third + 1) / 3);
        return part.stream().sorted().toList().get(part.size() / 2);
    }
}
