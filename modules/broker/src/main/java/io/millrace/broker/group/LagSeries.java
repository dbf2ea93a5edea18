package io.millrace.broker.group;

import io.millrace.broker.group.GroupLagMonitor.Source;
import io.millrace.model.metrics.Metrics;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The lag series of the groups that one event loop coordinates, within the [LagBudget]. Belongs to that loop.
///
/// A group is running if it has members, or if it was seen to commit again lately. A group that a script has left
/// behind a moment ago is therefore not running.
final class LagSeries {

    private static final Logger LOG = LoggerFactory.getLogger(LagSeries.class);

    private static final String IDLE = "millrace_group_idle_seconds";

    /// A group stays running for so long after its last activity.
    static final long RUNNING_MS = 600_000;

    /// On average, for running groups and again for the other groups. Sums of more offsets keep their values for
    /// some rounds.
    private static final int SUMMED_OFFSETS_PER_ROUND = 10_000;

    /// A group that gets series.
    private static final class GroupSeries {
        /// When the group last committed or had members.
        long activeMs;

        /// Whether it had members, or has committed since it got series.
        boolean hasRun;

        /// How many series for single partitions it may have, and has.
        int allotted = -1;

        int count;

        /// The last round that has read all its offsets for the sum.
        long summedRound;

        /// Read by the threads that export metrics.
        volatile long idleSeconds;

        boolean hasIdleGauge;

        boolean isRunning(long nowMs) {
            return hasRun && nowMs - activeMs < RUNNING_MS;
        }
    }

    private final int loop;
    private final LagBudget budget;
    private final Metrics metrics;
    private final Consumer<PartitionLag> onRemoved;
    private final Map<String, GroupSeries> groups = new HashMap<>();
    private final Map<PartitionLag.Key, PartitionLag> partitions = new LinkedHashMap<>();

    /// By group.
    private final Map<String, PartitionLag> sums = new LinkedHashMap<>();

    private long round;
    private boolean hasWarned;

    LagSeries(int loop, LagBudget budget, Metrics metrics, Consumer<PartitionLag> onRemoved) {
        this.loop = loop;
        this.budget = budget;
        this.metrics = metrics;
        this.onRemoved = onRemoved;
    }

    /// Decides which groups have series in this round, and removes the series that they give up.
    ///
    /// @param sources all groups of the loop
    /// @return the groups whose offsets have to be read
    List<Source> beginRound(long round, Collection<Source> sources, long nowMs) {
        this.round = round;
        var claims = new ArrayList<LagBudget.Claim>();
        for (var source : sources)
            claims.add(new LagBudget.Claim(loop, source.group(), source.offsets(), rank(source, nowMs)));
        var allotted = budget.allot(loop, claims);
        if (allotted.size() < sources.size()) warnOnce();
        retainGroups(allotted.keySet());
        var measured = new ArrayList<Source>();
        for (var source : sources) {
            var count = allotted.get(source.group());
            if (count == null) continue;
            measured.add(source);
            var group = groups.computeIfAbsent(source.group(), _ -> new GroupSeries());
            if (group.allotted < 0) {
                group.activeMs = source.hasMembers() ? nowMs : source.committedMs();
                group.hasRun = source.hasMembers();
            }
            group.idleSeconds = source.hasMembers() ? 0 : Math.max(1, (nowMs - group.activeMs) / 1000);
            boolean needsSum = count < source.offsets();
            var sum = sums.get(source.group());
            if (sum != null && !needsSum) remove(sum);
            if (group.allotted != count || !needsSum || sum == null) group.summedRound = round;
            group.allotted = count;
        }
        removeUnallotted();
        scheduleSums(measured, true, nowMs);
        scheduleSums(measured, false, nowMs);
        measured.removeIf(source -> !isSummedNow(source.group()) && of(source).count == 0);
        return measured;
    }

    /// Lets alerts tell a consumer group that is in use from a group that somebody has used once.
    void exportIdleTime(String id) {
        var group = groups.get(id);
        if (group == null || group.hasIdleGauge) return;
        group.hasIdleGauge = true;
        var help = "Time since a consumer group last had members or committed; 0 only while it has members.";
        metrics.gauge(IDLE, help, () -> group.idleSeconds, "group", id);
    }

    private void retainGroups(Set<String> kept) {
        groups.forEach((id, group) -> {
            if (group.hasIdleGauge && !kept.contains(id)) metrics.remove(IDLE, "group", id);
        });
        groups.keySet().retainAll(kept);
    }

    private long rank(Source source, long nowMs) {
        var group = groups.get(source.group());
        if (group == null) return source.hasMembers() ? LagBudget.RUNNING : source.committedMs();
        if (source.hasMembers() || source.committedMs() > group.activeMs) {
            group.activeMs = source.hasMembers() ? nowMs : source.committedMs();
            group.hasRun = true;
        }
        if (!group.isRunning(nowMs)) return group.activeMs;
        return group.allotted >= source.offsets() ? LagBudget.ESTABLISHED : LagBudget.RUNNING;
    }

    private GroupSeries of(Source source) {
        return Objects.requireNonNull(groups.get(source.group()));
    }

    private void removeUnallotted() {
        for (var lag : all().reversed()) {
            var group = groups.get(lag.key().group());
            if (group == null || (!lag.key().isSum() && group.count > group.allotted)) remove(lag);
        }
    }

    /// The sums of running groups do not wait for the sums of other groups.
    private void scheduleSums(List<Source> measured, boolean areRunning, long nowMs) {
        var summed = measured.stream()
                .filter(source -> of(source).isRunning(nowMs) == areRunning && of(source).allotted < source.offsets())
                .toList();
        long offsets = summed.stream()
                .mapToLong(source -> source.offsets() - of(source).allotted)
                .sum();
        long rounds = Math.ceilDiv(offsets, SUMMED_OFFSETS_PER_ROUND);
        for (var source : summed) if (round - of(source).summedRound >= rounds) of(source).summedRound = round;
    }

    private boolean isSummedNow(String id) {
        var group = groups.get(id);
        return group != null && group.summedRound == round;
    }

    /// The series of a partition, which is created if the group may have another; else null.
    @Nullable
    PartitionLag findOrAdd(PartitionLag.Key key) {
        var lag = partitions.get(key);
        if (lag != null) return lag;
        var group = groups.get(key.group());
        // a sum from an earlier round may still include the partition
        if (group == null || group.summedRound != round || group.count >= group.allotted) return null;
        if (!budget.tryReserve()) return null;
        lag = new PartitionLag(key, metrics);
        partitions.put(key, lag);
        group.count++;
        return lag;
    }

    /// Whether this round computes a sum for the group. The series of the sum is created if necessary.
    boolean trySum(String group) {
        if (!isSummedNow(group)) return false;
        if (sums.containsKey(group)) return true;
        if (!budget.tryReserve()) return false;
        sums.put(group, new PartitionLag(PartitionLag.Key.ofSum(group), metrics));
        return true;
    }

    /// All offsets are read: exports the sums, and removes the series of deleted offsets.
    void endRound(LagSums computed) {
        for (var lag : all()) {
            var key = lag.key();
            if (!key.isSum()) {
                if (!lag.isFromRound(round)) remove(lag);
            } else if (isSummedNow(key.group())) {
                var sum = computed.of(key.group());
                if (sum == null) remove(lag);
                else sum.exportAs(lag);
            }
        }
    }

    /// The series of single partitions.
    Collection<PartitionLag> ofPartitions() {
        return Collections.unmodifiableCollection(partitions.values());
    }

    /// A copy of all series, with the sums.
    List<PartitionLag> all() {
        return Stream.concat(partitions.values().stream(), sums.values().stream())
                .toList();
    }

    void removeAll() {
        all().forEach(this::remove);
        retainGroups(Set.of());
        budget.allot(loop, List.of());
    }

    private void remove(PartitionLag lag) {
        var key = lag.key();
        if (key.isSum()) sums.remove(key.group());
        else partitions.remove(key);
        var group = groups.get(key.group());
        if (group != null && !key.isSum()) group.count--;
        lag.removeGauges(metrics);
        budget.release();
        onRemoved.accept(lag);
    }

    private void warnOnce() {
        if (hasWarned) return;
        hasWarned = true;
        LOG.warn(
                "the limit of {} lag series is reached: the groups that have been idle for longest have no lag metrics",
                metrics.maxSeries());
    }
}
