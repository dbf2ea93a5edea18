package io.millrace.faults.soak;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;

/// Samples of what the nodes use, and whether it grows.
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
        FILES("files"),
        OBJECTS("objects"),
        KEPT_FILES("files that are kept for ever"),
        KEPT_OBJECTS("objects that are kept for ever"),
        IDLE_CPU("idle CPU time, ms per s"),
        LATENCY("wait of writes, ms");

        final String title;

        Measure(String title) {
            this.title = title;
        }
    }

    /// The medians of an earlier and a later part of a run.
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

    /// How the first series of each resource has changed from the second third of the run to the last: the other
    /// nodes are restarted. Empty for a short run.
    List<Change> changes() {
        var changes = new ArrayList<Change>();
        for (var measure : EnumSet.complementOf(EnumSet.of(Measure.LATENCY))) {
            var first = series(measure).firstEntry();
            if (first == null || first.getValue().size() < MIN_SAMPLES) continue;
            int count = first.getValue().size();
            changes.add(change(measure, count / 3, count * 2 / 3, count * 2 / 3));
        }
        return changes;
    }

    /// Compares the samples of the first series from `first` to `end` with its samples from `laterFirst` on.
    Change change(Measure measure, int first, int end, int laterFirst) {
        var series = series(measure).firstEntry();
        var values = series.getValue();
        return new Change(
                measure,
                series.getKey(),
                median(values.subList(first, end)),
                median(values.subList(laterFirst, values.size())));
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

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }
}
