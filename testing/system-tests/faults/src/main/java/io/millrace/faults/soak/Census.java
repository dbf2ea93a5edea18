package io.millrace.faults.soak;

import java.io.File;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How much there is of each kind: bytes of heap by class, or files by folder.
record Census(Map<String, Long> amounts) {

    private static final int MAX_LINES = 15;

    private static final Pattern HISTOGRAM_LINE = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(\\S+)");

    /// Reads the output of `jcmd GC.class_histogram`. Fillers are garbage that the collector has left in place.
    static Census ofHistogram(String histogram) {
        return new Census(HISTOGRAM_LINE
                .matcher(histogram)
                .results()
                .filter(line -> !line.group(2).contains("jdk.internal.vm.Filler"))
                .collect(Collectors.toMap(line -> line.group(2), line -> Long.parseLong(line.group(1)), Long::sum)));
    }

    /// Counts the files below `root`, which may come and go meanwhile.
    ///
    /// @param kind of a file, from its relative path
    static Census ofFiles(Path root, UnaryOperator<String> kind) {
        return new Census(files(root.toFile())
                .map(file -> kind.apply(root.relativize(file.toPath()).toString()))
                .collect(Collectors.toMap(name -> name, _ -> 1L, Long::sum)));
    }

    private static Stream<File> files(File file) {
        var children = file.listFiles();
        return children == null ? Stream.of(file) : Stream.of(children).flatMap(Census::files);
    }

    Census filter(Predicate<String> isIncluded) {
        var included = new HashMap<>(amounts);
        included.keySet().removeIf(isIncluded.negate());
        return new Census(included);
    }

    long total() {
        return amounts.values().stream().mapToLong(Long::longValue).sum();
    }

    /// A line for each of the kinds that have grown most.
    List<String> growthSince(Census earlier) {
        return amounts.keySet().stream()
                .filter(kind -> amount(kind) > earlier.amount(kind))
                .sorted(Comparator.comparingLong(kind -> earlier.amount(kind) - amount(kind)))
                .limit(MAX_LINES)
                .map(kind ->
                        String.format(Locale.ROOT, "    %s: %,d, then %,d", kind, earlier.amount(kind), amount(kind)))
                .toList();
    }

    private long amount(String kind) {
        return amounts.getOrDefault(kind, 0L);
    }
}
