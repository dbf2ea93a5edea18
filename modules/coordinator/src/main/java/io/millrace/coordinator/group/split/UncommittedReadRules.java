package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.coordinator.group.state.SplitCommand.ProbedParent;
import io.millrace.coordinator.group.state.SplitProgress.Activity;
import io.millrace.coordinator.group.state.SplitProgress.Fetched;
import io.millrace.coordinator.group.state.SplitProgress.Wait;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.model.PartitionId;
import io.millrace.model.Split;
import io.millrace.model.activity.ClientReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Ends the waits that no commit will end: of a group that began at the end of a parent, and of a group that has
/// read the parent but commits too little.
///
/// Both are guesses, because a fetch names no group, and clients fetch ahead of what they have processed.
/// Invariant: a guess only ends a wait. It never becomes an offset that a client sees.
///
/// Invariant: a wait times out only for a member that goes on fetching. Time alone says nothing: a member may
/// pause for as long as a database is down.
final class UncommittedReadRules {

    /// For a group that has not committed in the parent, or lacks only its last record.
    private static final long TIMEOUT_MS = 45_000;

    /// For a group that has stopped amid its records. It is the default of `max.poll.interval.ms`,
    /// after which a member that is merely stuck leaves its group.
    private static final long STALLED_TIMEOUT_MS = 300_000;

    /// Members that have raised `max.poll.interval.ms` get that time, up to this limit.
    private static final long MAX_TIMEOUT_MS = 3_600_000;

    /// At the splits of further growths, in the same wait.
    private static final long REPEATED_TIMEOUT_MS = 5_000;

    /// For a single member whose group has left at this split before, without a commit. It may be a job that exits
    /// when it is idle, and would never get the children. Its client returns records in the order of their
    /// arrival.
    private static final long RETURNING_TIMEOUT_MS = 1_000;

    /// A member that has not fetched for this long is busy, and may commit when it is done.
    private static final long MAX_FETCH_IDLE_MS = 5_000;

    /// The time that a member has to look up where it begins.
    private static final long LOOKUP_MS = 1_000;

    /// Two nodes round times to milliseconds, and their clocks run at slightly different rates.
    private static final long TOLERANCE_MS = 5;

    /// A group that has finished a partition may lack its last record and a marker.
    private static final int FINISHED_LAG = 2;

    private static final int CHECKS_PER_PROBE = 3;

    private UncommittedReadRules() {}

    /// @param ahead the next split in each parent
    static void probeIfDue(SplitUpdate update, Wait wait, Map<ClusterView.Topic, Collection<Split>> ahead) {
        if (ahead.isEmpty() || update.nowMs() < update.progress().nextProbeMs()) return;
        boolean isIdle = update.nowMs() - activeMs(update, wait) >= REPEATED_TIMEOUT_MS;
        var parents = new ArrayList<GroupTask.ReadParent>();
        ahead.forEach((topic, splits) -> {
            var owners = update.owners(topic);
            for (var split : splits) {
                var owner = owners.get(split.parent());
                long position = isIdle && !split.isOpen() ? update.gate().position(topic, split.parent()) : -1;
                if (owner != null) parents.add(new GroupTask.ReadParent(topic.id(), split, owner.client(), position));
            }
        });
        var group = update.group().id();
        update.add(new SplitRecord.ProbeScheduled(group, Long.MAX_VALUE));
        update.run(new GroupTask.ProbeReaders(group, parents, subscribedPartitions(update)));
    }

    /// @param earlier see [Activity#fetched]; of the earlier runs of the group
    static void onProbed(SplitUpdate update, SplitCommand.ReadersProbed probed, Map<PartitionId, Fetched> earlier) {
        var wait = update.progress().currentWait();
        long pauseMs = wait == null ? 0 : (long) CHECKS_PER_PROBE * wait.intervalMs(update.nowMs());
        update.add(new SplitRecord.ProbeScheduled(probed.group(), update.nowMs() + pauseMs));
        if (wait == null) return;
        var readable = new LinkedHashMap<ProbedParent, ClusterView.Topic>();
        for (var parent : probed.parents()) {
            var topic = update.context().cluster().topic(parent.topicId());
            if (topic == null || update.gate().hasPassed(topic, parent.split())) continue;
            int index = parent.split().parent();
            if (update.gate().committed(topic, index) < 0 && hasBegunAtEnd(update, wait, parent))
                update.assume(topic, index, parent.reading().lookups().end());
            if (!update.gate().awaits(topic, index)) readable.put(parent, topic);
        }
        var activity = activity(update, wait, readable.keySet(), probed.ends());
        if (timeOut(update, readable, activity, earlier))
            activity = new Activity(update.nowMs(), activity.ends(), activity.backlog(), true, activity.fetched());
        update.add(new SplitRecord.ActivityChanged(probed.group(), activity));
    }

    /// The leader cannot tell clients with the same id and address apart, so anything but a question for the end
    /// leaves the start unknown.
    private static boolean hasBegunAtEnd(SplitUpdate update, Wait wait, ProbedParent parent) {
        var lookups = parent.reading().lookups();
        long begunMs = update.progress().begunMs(parent.id());
        long nowMs = update.nowMs() + TOLERANCE_MS;
        return lookups.end() >= 0
                && nowMs - begunMs >= LOOKUP_MS
                && lookups.endAgeMs() <= nowMs - begunMs
                && Math.min(lookups.otherAgeMs(), parent.reading().behindAgeMs())
                        > nowMs - Math.min(begunMs, wait.sinceMs());
    }

    /// A member may work through other partitions first, while it has the rest of the parent in its buffer.
    private static Activity activity(
            SplitUpdate update, Wait wait, Set<ProbedParent> parents, Map<PartitionId, Long> currentEnds) {
        var before = update.progress().activity();
        long activeMs = activeMs(update, wait);
        long behindMs = update.nowMs()
                - parents.stream()
                        .mapToLong(parent ->
                                parent.split().isOpen() ? 0 : parent.reading().behindAgeMs())
                        .min()
                        .orElse(0);
        var ends = before.ends().isEmpty() || behindMs > activeMs + LOOKUP_MS ? currentEnds : before.ends();
        long backlog = 0;
        for (var end : ends.entrySet()) backlog += Math.max(0, end.getValue() - committed(update, end.getKey()));
        boolean isAtWork = backlog != before.backlog() || parents.stream().allMatch(parent -> isBusy(update, parent));
        activeMs = isAtWork ? update.nowMs() : Math.max(activeMs, behindMs);
        var fetched = new LinkedHashMap<PartitionId, Fetched>();
        for (var parent : parents) {
            if (!hasFetchedAll(parent)) continue;
            var first = before.fetched().get(parent.id());
            long committed = first == null ? committed(update, parent.id()) : first.committed();
            fetched.put(parent.id(), new Fetched(parent.split().offset(), committed));
        }
        return new Activity(activeMs, ends, backlog, before.hasTimedOut(), fetched);
    }

    private static boolean hasFetchedAll(ProbedParent parent) {
        var reading = parent.reading();
        return !parent.split().isOpen()
                && reading.pastAgeMs() != ClientReport.NEVER
                && reading.pastAgeMs() <= reading.behindAgeMs();
    }

    /// Passes the splits at which the group has been idle for too long. Returns whether there are any.
    private static boolean timeOut(
            SplitUpdate update,
            Map<ProbedParent, ClusterView.Topic> parents,
            Activity activity,
            Map<PartitionId, Fetched> earlier) {
        long idleMs = update.nowMs() - activity.activeMs();
        boolean isAmidBacklog = activity.ends().entrySet().stream().anyMatch(end -> {
            long committed = committed(update, end.getKey());
            return committed > 0 && end.getValue() - committed > FINISHED_LAG;
        });
        var released = new TreeMap<String, Set<Integer>>();
        parents.forEach((parent, topic) -> {
            var split = parent.split();
            if (isBusy(update, parent)) return;
            boolean isStalled = !parent.isAtLastRecord()
                    && (!hasFetchedAll(parent) || isAmidBacklog || committed(update, parent.id()) > 0);
            boolean isReturning = isReturning(update, parent, earlier.get(parent.id()))
                    && update.members(topic).size() == 1;
            long timeoutMs = isReturning ? RETURNING_TIMEOUT_MS : timeoutMs(isStalled, activity);
            if (idleMs < Math.max(timeoutMs, raisedMaxPollMs(update, topic))) return;
            update.assume(topic, split.parent(), split.offset());
            var children = released.computeIfAbsent(topic.name(), _ -> new TreeSet<>());
            for (int child = split.parent() + split.from(); child < split.to(); child += split.from())
                children.add(child);
        });
        released.forEach((topic, children) -> {
            children.retainAll(update.heldUp(topic));
            var group = update.group().id();
            // without a paused fetch, the report of an earlier run that left without the children would stay
            if (children.isEmpty()) update.add(new SplitRecord.HeldUp(group, topic, List.copyOf(update.heldUp(topic))));
            else update.add(new SplitRecord.TimedOut(group, topic, List.copyOf(children)));
        });
        return !released.isEmpty();
    }

    /// Whether an earlier run had fetched this parent up to the split, and the group has committed nothing in it
    /// since. A group that has committed something was only restarted amid its backlog.
    private static boolean isReturning(SplitUpdate update, ProbedParent parent, @Nullable Fetched earlier) {
        return earlier != null
                && hasFetchedAll(parent)
                && parent.split().offset() <= earlier.splitOffset()
                && committed(update, parent.id()) == earlier.committed();
    }

    private static boolean isBusy(SplitUpdate update, ProbedParent parent) {
        long pausedAgeMs = update.nowMs() - update.progress().pausedMs(parent.id());
        return Math.min(pausedAgeMs, parent.reading().pastAgeMs()) > MAX_FETCH_IDLE_MS;
    }

    private static long timeoutMs(boolean isStalled, Activity activity) {
        if (isStalled) return STALLED_TIMEOUT_MS;
        return activity.hasTimedOut() ? REPEATED_TIMEOUT_MS : TIMEOUT_MS;
    }

    /// 0 unless a member has said that it needs more time than usual.
    private static long raisedMaxPollMs(SplitUpdate update, ClusterView.Topic topic) {
        int maxMs = update.members(topic).stream()
                .mapToInt(SplitUpdate.Member::maxPollMs)
                .max()
                .orElse(0);
        return maxMs > STALLED_TIMEOUT_MS ? Math.min(maxMs, MAX_TIMEOUT_MS) : 0;
    }

    private static long activeMs(SplitUpdate update, Wait wait) {
        return Math.max(wait.sinceMs(), update.progress().activity().activeMs());
    }

    private static long committed(SplitUpdate update, PartitionId partition) {
        var topic = update.context().cluster().topic(partition.topicId());
        return topic == null ? 0 : Math.max(0, update.gate().committed(topic, partition.index()));
    }

    private static List<PartitionId> subscribedPartitions(SplitUpdate update) {
        var partitions = new ArrayList<PartitionId>();
        for (var name : new TreeSet<>(update.subscriptions())) {
            var topic = update.context().cluster().topic(name);
            if (topic != null) for (int index : topic.partitions()) partitions.add(new PartitionId(topic.id(), index));
        }
        return partitions;
    }
}
