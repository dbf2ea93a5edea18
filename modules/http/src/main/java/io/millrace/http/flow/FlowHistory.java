package io.millrace.http.flow;

import io.millrace.model.metrics.GroupPosition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/// The samples of the topics and groups of this node. One thread adds them; others read.
///
/// # Limits
///
/// Each topic with traffic and each group in a topic has its [#RECENT_SAMPLES], which give its present rates.
/// Their number is limited by the metrics from which they come. The samples of a whole hour are kept only within a
/// budget. When that is used up, a series with traffic takes the place of a series that has had none for five
/// minutes.
public final class FlowHistory {

    public static final Duration INTERVAL = Duration.ofSeconds(10);

    /// An hour.
    public static final int SAMPLES = 360;

    /// Enough for a [Trend].
    public static final int RECENT_SAMPLES = 4;

    /// The heap of a series of an hour, without the name of its group.
    static final int HOUR_BYTES = SAMPLES * FlowSeries.WIDTH * Float.BYTES + 200;

    private static final int IDLE_SAMPLES = 30;
    private static final int HEAP_DIVISOR = 128;
    private static final long MAX_BUDGET_BYTES = 32 << 20;

    /// Only this many series of groups in a report have more than their recent samples, which is about a megabyte.
    /// An hour is asked of one topic at a time, so the traffic of a topic is always whole.
    private static final int MAX_HOURS_PER_REPORT = 200;

    /// The counters of a topic on this node.
    public record TopicTotals(double records, double bytesIn, double bytesOut) {

        public static final TopicTotals ZERO = new TopicTotals(0, 0, 0);
    }

    /// What the node has counted at one time.
    ///
    /// @param timeNs  by the monotonic clock
    /// @param brokers those that are not fenced
    public record Reading(
            long timeNs, Map<Uuid, TopicTotals> topics, Map<FlowKey, GroupPosition> groups, Set<Integer> brokers) {}

    private final long budgetBytes;

    // Guarded by `this`.
    private final Map<FlowKey, FlowSeries> series = new HashMap<>();
    private final ArrayDeque<Set<Integer>> brokers = new ArrayDeque<>();

    /// Written by the thread that adds samples. Event loops read it without waiting for the lock.
    private volatile long usedBytes;

    /// @param heapBytes of the node
    public FlowHistory(long heapBytes) {
        budgetBytes = Math.min(MAX_BUDGET_BYTES, heapBytes / HEAP_DIVISOR);
    }

    /// Adds what has happened between two readings. If the process has stood still meanwhile, that is several
    /// samples.
    public synchronized void add(Reading before, Reading now) {
        int count = Math.clamp(Math.round((double) (now.timeNs() - before.timeNs()) / INTERVAL.toNanos()), 1, SAMPLES);
        var running = new HashSet<>(before.brokers());
        running.addAll(now.brokers());
        var shared = running.equals(brokers.peekFirst()) ? brokers.getFirst() : Set.copyOf(running);
        for (int i = 0; i < count; i++) {
            addSample(before, now);
            allotHours();
            brokers.addFirst(shared);
            if (brokers.size() > SAMPLES) brokers.removeLast();
        }
    }

    private void addSample(Reading before, Reading now) {
        now.topics().forEach((topic, totals) -> {
            if (!totals.equals(before.topics().getOrDefault(topic, TopicTotals.ZERO))) create(new FlowKey(null, topic));
        });
        now.groups().keySet().forEach(this::create);
        series.forEach((key, samples) -> {
            if (key.group() == null) addTraffic(samples, key.topic(), before, now);
            else addProgress(samples, key, before, now);
        });
    }

    private void create(FlowKey key) {
        series.computeIfAbsent(key, _ -> new FlowSeries(RECENT_SAMPLES, key.blank()));
    }

    private static void addTraffic(FlowSeries samples, Uuid topic, Reading before, Reading now) {
        var old = before.topics().getOrDefault(topic, TopicTotals.ZERO);
        var totals = now.topics().getOrDefault(topic, TopicTotals.ZERO);
        double seconds = (now.timeNs() - before.timeNs()) / 1e9;
        samples.add(
                (float) (growth(old.records(), totals.records()) / seconds),
                (float) (growth(old.bytesIn(), totals.bytesIn()) / seconds),
                (float) (growth(old.bytesOut(), totals.bytesOut()) / seconds));
    }

    /// A counter that has fallen has begun again at 0.
    public static double growth(double before, double now) {
        return now >= before ? now - before : now;
    }

    private static void addProgress(FlowSeries samples, FlowKey key, Reading before, Reading now) {
        var position = now.groups().get(key);
        if (position == null) {
            samples.addBlank();
            return;
        }
        var earlier = before.groups().get(key);
        float backlog = position.lag() == GroupPosition.UNKNOWN ? Float.NaN : (float) position.lag();
        if (earlier == null || !position.follows(earlier)) samples.add(Float.NaN, Float.NaN, backlog);
        else
            samples.add(
                    perSecond(position.ends() - earlier.ends(), earlier, position),
                    finished(earlier, position),
                    backlog);
    }

    /// The records that the groups of this node have finished in a second. NaN if the lag of a group is only summed,
    /// or if all groups are new here.
    public static double finishedPerSecond(Reading before, Reading now) {
        double sum = 0;
        boolean isKnown = now.groups().isEmpty();
        for (var group : now.groups().entrySet()) {
            if (group.getKey().topic().equals(FlowKey.OTHER_TOPICS)) return Double.NaN;
            var earlier = before.groups().get(group.getKey());
            if (earlier == null || !group.getValue().follows(earlier)) continue;
            sum += finished(earlier, group.getValue());
            isKnown = true;
        }
        return isKnown ? sum : Double.NaN;
    }

    private static float finished(GroupPosition earlier, GroupPosition now) {
        return perSecond(now.finished() - earlier.finished(), earlier, now);
    }

    /// Offsets that were reset to earlier records have finished nothing.
    private static float perSecond(long offsets, GroupPosition earlier, GroupPosition now) {
        return (float) (Math.max(0, offsets) * 1e9 / (now.timeNs() - earlier.timeNs()));
    }

    private void allotHours() {
        series.entrySet().removeIf(each -> isOver(each.getKey(), each.getValue()));
        long used = 0;
        var idle = new ArrayList<Map.Entry<FlowKey, FlowSeries>>();
        var waiting = new ArrayList<Map.Entry<FlowKey, FlowSeries>>();
        for (var each : series.entrySet()) {
            var samples = each.getValue();
            if (samples.capacity() == SAMPLES) {
                used += hourBytes(each.getKey());
                if (samples.activeAge() >= IDLE_SAMPLES) idle.add(each);
            } else if (samples.presentAge() == 0) waiting.add(each);
        }
        Comparator<Map.Entry<FlowKey, FlowSeries>> latestTrafficFirst =
                Comparator.comparingInt(each -> each.getValue().activeAge());
        idle.sort(latestTrafficFirst);
        waiting.sort(latestTrafficFirst);
        for (var each : waiting) {
            long bytes = hourBytes(each.getKey());
            while (used + bytes > budgetBytes && each.getValue().activeAge() == 0 && !idle.isEmpty()) {
                var evicted = idle.removeLast();
                evicted.getValue().resize(RECENT_SAMPLES);
                used -= hourBytes(evicted.getKey());
            }
            if (used + bytes > budgetBytes) continue;
            each.getValue().resize(SAMPLES);
            used += bytes;
        }
        usedBytes = used;
    }

    /// A topic without a series counts as idle, so its series stays for an hour even if the samples are lost.
    private static boolean isOver(FlowKey key, FlowSeries samples) {
        return samples.presentAge() >= (key.group() == null ? SAMPLES : samples.capacity());
    }

    private static long hourBytes(FlowKey key) {
        var group = key.group();
        return HOUR_BYTES + (group == null ? 0 : 2L * group.length());
    }

    /// The last samples of some series.
    ///
    /// @param length at most [#SAMPLES]
    public synchronized FlowReport report(Predicate<FlowKey> isWanted, int length) {
        int known = Math.min(length, brokers.size());
        var entries = new ArrayList<FlowReport.Entry>();
        series.forEach((key, samples) -> {
            if (samples.presentAge() >= known || !isWanted.test(key)) return;
            boolean isWhole = key.group() == null || entries.size() < MAX_HOURS_PER_REPORT;
            int sent = isWhole ? known : Math.min(known, RECENT_SAMPLES);
            entries.add(new FlowReport.Entry(key, sent < known || samples.hasLostSamples(known), samples.last(sent)));
        });
        return new FlowReport(known, entries);
    }

    /// The brokers that were running during each sample, by its age.
    public synchronized List<Set<Integer>> runningBrokers() {
        return List.copyOf(brokers);
    }

    /// The heap that the samples of whole hours take.
    public long usedBytes() {
        return usedBytes;
    }
}
