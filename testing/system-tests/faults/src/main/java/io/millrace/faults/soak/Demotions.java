package io.millrace.faults.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Judges whom the controllers have demoted, by their logs, and whether writers got past a sick node. Belongs to
/// the main thread.
final class Demotions {

    /// Well below the duration of a sickness.
    private static final long MAX_WAIT_MS = 10_000;

    /// The delay of one sync on a slow disk.
    private static final long MAX_MEDIAN_WAIT_MS = 800;

    private static final Pattern DEMOTED = Pattern.compile("node (\\d+) is demoted: .*");

    private final List<String> demotions = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /// @param touched the ids of the nodes that a fault has touched in this minute
    /// @param log     what the nodes have logged in this minute
    void onMinute(String title, Set<String> touched, String log) {
        DEMOTED.matcher(log).results().forEach(line -> {
            demotions.add(title + ": " + line.group());
            if (!touched.contains(line.group(1))) violations.add("FALSE ALARM in " + demotions.getLast());
        });
    }

    /// The controller fences a node that it does not hear from, instead of demoting it.
    ///
    /// @param log what the nodes have logged while one of `sick` was sick
    void onSickness(String title, Set<String> sick, String log, long medianWaitMs, long longestWaitMs) {
        var prefix = "NOT WORKED AROUND in " + title + ": ";
        if (sick.stream()
                .noneMatch(
                        id -> log.contains("node " + id + " is demoted: ") || log.contains("fencing node " + id + ",")))
            violations.add(prefix + "the node was neither demoted nor fenced");
        if (medianWaitMs >= MAX_MEDIAN_WAIT_MS)
            violations.add(prefix + "the median write took " + medianWaitMs + " ms");
        if (longestWaitMs > MAX_WAIT_MS) violations.add(prefix + "a write took " + longestWaitMs + " ms");
    }

    List<String> lines() {
        return demotions;
    }

    List<String> violations() {
        return violations;
    }
}
