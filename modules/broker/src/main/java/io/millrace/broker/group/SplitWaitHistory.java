package io.millrace.broker.group;

import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.model.Clock;
import io.millrace.model.access.Operation;
import io.millrace.model.activity.SplitWaitReport;
import io.millrace.model.activity.SplitWaitReport.State;
import io.millrace.model.metrics.Metrics;
import io.millrace.request.Access;
import io.millrace.request.ApiHandler;
import io.millrace.wire.PrivateTag;
import io.millrace.wire.SplitWaitsField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs, counts and remembers the waits at splits that have ended without a commit, and knows the current waits.
/// No decision depends on it. All event loops share this object, and its lock guards the state.
public final class SplitWaitHistory {

    private static final Logger LOG = LoggerFactory.getLogger(SplitWaitHistory.class);

    /// At this limit, the group whose wait has changed least recently is forgotten.
    private static final int MAX_GROUPS = 1_000;

    private static final long MEMORY_NS = Duration.ofHours(1).toNanos();

    private record Entry(SplitWaitReport report, long timeNs) {

        boolean is(State state, String topic) {
            return report.state() == state && report.topic().equals(topic);
        }
    }

    private final SequencedMap<String, List<Entry>> groups = new LinkedHashMap<>();
    private final Clock clock;
    private final Metrics.Counter timedOut;
    private final Metrics.Counter abandoned;

    SplitWaitHistory(Clock clock, Metrics metrics) {
        this.clock = clock;
        this.timedOut = counter(metrics, "timeout");
        this.abandoned = counter(metrics, "left");
    }

    private static Metrics.Counter counter(Metrics metrics, String reason) {
        return metrics.counter(
                "millrace_split_waits_ended_total",
                "Waits of consumer groups at splits that have ended without a commit",
                "reason",
                reason);
    }

    /// DescribeGroups, with the [SplitWaitsField] for the topics that the user may describe.
    public ApiHandler<DescribeGroupsRequestData, DescribeGroupsResponseData> addTo(
            ApiHandler<DescribeGroupsRequestData, DescribeGroupsResponseData> handler) {
        return (context, request) -> handler.handle(context, request).map(response -> {
            if (PrivateTag.SPLIT_WAITS.isIn(request))
                for (var group : response.groups()) SplitWaitsField.add(of(group.groupId(), context.access()), group);
            return response;
        });
    }

    private synchronized List<SplitWaitReport> of(String group, Access access) {
        return groups.getOrDefault(group, List.of()).stream()
                .filter(entry ->
                        entry.report().state() == State.WAITING || clock.monotonicNs() - entry.timeNs() < MEMORY_NS)
                .map(Entry::report)
                .filter(report -> access.allowsForTopic(Operation.DESCRIBE, report.topic()))
                .toList();
    }

    synchronized void onApplied(SplitRecord record) {
        switch (record) {
            case SplitRecord.HeldUp(var group, var topic, var partitions) -> {
                put(group, State.ABANDONED, topic, List.of());
                put(group, State.WAITING, topic, partitions);
            }
            case SplitRecord.TimedOut(var group, var topic, var partitions) -> {
                LOG.warn(
                        "group {} gets partitions {} of {} without having committed the records before their split; keys may be out of order",
                        group,
                        partitions,
                        topic);
                timedOut.add(1);
                put(group, State.TIMED_OUT, topic, partitions);
            }
            case SplitRecord.ClientIdShared shared -> onShared(shared);
            case SplitRecord.Abandoned(var group) -> {
                for (var entry : List.copyOf(groups.getOrDefault(group, List.of())))
                    if (entry.report().state() == State.WAITING) onAbandoned(group, entry.report());
            }
            default -> {}
        }
    }

    private void onShared(SplitRecord.ClientIdShared shared) {
        var entries = groups.getOrDefault(shared.group(), List.of());
        if (entries.stream().noneMatch(entry -> entry.is(State.SHARED_CLIENT_ID, shared.topic())))
            LOG.warn(
                    "group {} may be held up in {} by another group with its client.id, which waits at a split",
                    shared.group(),
                    shared.topic());
        put(shared.group(), State.SHARED_CLIENT_ID, shared.topic(), shared.partitions());
    }

    private void onAbandoned(String group, SplitWaitReport wait) {
        LOG.warn(
                "group {} has left without the records of partitions {} of {}, for which it waited at a split",
                group,
                wait.partitions(),
                wait.topic());
        abandoned.add(1);
        put(group, State.WAITING, wait.topic(), List.of());
        put(group, State.ABANDONED, wait.topic(), wait.partitions());
    }

    /// @param partitions empty to remove the report
    private void put(String group, State state, String topic, List<Integer> partitions) {
        var entries = Objects.requireNonNullElseGet(groups.remove(group), ArrayList<Entry>::new);
        entries.removeIf(entry -> entry.is(state, topic));
        if (!partitions.isEmpty())
            entries.add(new Entry(new SplitWaitReport(state, topic, partitions), clock.monotonicNs()));
        if (!entries.isEmpty()) groups.put(group, entries);
        if (groups.size() > MAX_GROUPS) groups.pollFirstEntry();
    }
}
