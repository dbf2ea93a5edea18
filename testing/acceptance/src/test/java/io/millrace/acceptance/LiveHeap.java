package io.millrace.acceptance;

import static java.util.stream.Collectors.joining;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// The live objects of a node after a full garbage collection.
record LiveHeap(Map<String, Long> bytesByClass) {

    private static final Pattern ROW = Pattern.compile("(?m)^ *\\d+: +\\d+ +(\\d+) +(\\S+)");

    static LiveHeap of(BrokerProcess node) {
        var bytes = new HashMap<String, Long>();
        ROW.matcher(node.jcmd("GC.class_histogram"))
                .results()
                // the collector puts fillers into the gaps that it leaves
                .filter(row -> !row.group(2).contains("Filler"))
                .forEach(row -> bytes.merge(row.group(2), Long.parseLong(row.group(1)), Long::sum));
        return new LiveHeap(bytes);
    }

    /// What each of so many objects has added since an earlier measurement.
    LiveHeap growthPer(int objects, LiveHeap earlier) {
        var growth = new HashMap<>(bytesByClass);
        earlier.bytesByClass.forEach((name, bytes) -> growth.merge(name, -bytes, Long::sum));
        growth.replaceAll((_, bytes) -> Math.round((double) bytes / objects));
        return new LiveHeap(growth);
    }

    boolean hasOpenLogs() {
        return bytesByClass.containsKey("io.millrace.log.Log");
    }

    long bytes() {
        return bytesByClass.values().stream().mapToLong(Long::longValue).sum();
    }

    /// The bytes, and the classes that have most of them.
    @Override
    public String toString() {
        return bytesByClass.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(20)
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(joining("\n", bytes() + " bytes:\n", ""));
    }
}
