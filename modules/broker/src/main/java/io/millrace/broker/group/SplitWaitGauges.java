package io.millrace.broker.group;

import io.millrace.coordinator.group.GroupStateMachine;
import io.millrace.model.Clock;
import io.millrace.model.metrics.Metrics;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Exports for how long groups have waited at splits. One instance per event loop, for the groups that the loop
/// coordinates. Only a group that waits has a gauge.
final class SplitWaitGauges {

    private static final String NAME = "millrace_group_split_wait_seconds";

    private final Metrics metrics;
    private final Clock clock;
    private Set<String> exported = Set.of();

    SplitWaitGauges(Metrics metrics, Clock clock) {
        this.metrics = metrics;
        this.clock = clock;
    }

    void refresh(List<GroupStateMachine> coordinated) {
        var waiting = new TreeSet<String>();
        for (var groups : coordinated)
            groups.groupIds().stream().filter(groups::waitsAtSplit).forEach(waiting::add);
        for (var group : exported) if (!waiting.contains(group)) metrics.remove(NAME, "group", group);
        for (var group : waiting) if (!exported.contains(group)) export(group);
        exported = waiting;
    }

    private void export(String group) {
        long sinceNs = clock.monotonicNs();
        metrics.gauge(
                NAME,
                "For how long new partitions have been withheld from a consumer group, to keep keys in order",
                () -> TimeUnit.NANOSECONDS.toSeconds(clock.monotonicNs() - sinceNs),
                "group",
                group);
    }
}
