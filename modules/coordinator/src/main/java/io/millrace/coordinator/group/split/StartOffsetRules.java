package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.offset.OffsetCommitRules;
import io.millrace.coordinator.group.offset.OffsetFetchRules;
import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.GroupTask;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitCommand;
import io.millrace.coordinator.group.state.SplitProgress.Start.AtEnd;
import io.millrace.coordinator.group.state.SplitProgress.Start.Unknown;
import io.millrace.model.PartitionId;
import io.millrace.model.activity.OffsetLookups;
import io.millrace.model.statemachine.Decision;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds out whether a group without an offset has begun a parent at its end, as with `auto.offset.reset=latest`.
/// It may never commit there. Its children begin where they ended at that time: the group neither skips what is
/// written while they are withheld, nor reads their history.
///
/// No request names that setting. But a member that gets no offset asks the parent's leader where to begin. The
/// leader cannot tell clients with the same id and address apart, so any question for another offset than the end
/// leaves the start unknown.
public final class StartOffsetRules {

    /// The time that a member has for its question, and the time between two questions to the leader.
    private static final long LOOKUP_MS = 1_000;

    /// Long enough for the rebalance that assigns the children. In later rebalances, a group that never commits
    /// goes to the end as usual.
    private static final long OFFER_MS = 60_000;

    /// Two nodes round times to milliseconds, and their clocks run at slightly different rates.
    private static final long TOLERANCE_MS = 5;

    private StartOffsetRules() {}

    /// Decides an OffsetFetch, and notes the parents that a member is about to begin.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> fetch(
            @Nullable Group group, GroupCommand.FetchOffsets fetch, Context context) {
        var fetched = OffsetFetchRules.decide(group, fetch, context.nowMs());
        if (group == null
                || fetch.topics() == null
                || group.offsets().splitProgress().currentWait() == null) return fetched;
        var update = new SplitUpdate(group, context);
        for (var asked : fetch.topics())
            for (var topic : update.withSplits(List.of(asked.topic()))) onAsked(update, topic, asked.partitions());
        update.add(fetched);
        return update.decision();
    }

    private static void onAsked(SplitUpdate update, ClusterView.Topic topic, Collection<Integer> partitions) {
        var begun = new TreeSet<Integer>();
        for (var parent : parentsWithoutOffset(update, topic)) {
            if (!partitions.contains(parent.index())) continue;
            var start = update.progress().starts().get(parent);
            if (start == null) begun.add(parent.index());
            if (start == null || (start instanceof Unknown unknown && unknown.askedMs() == Unknown.EARLIER))
                update.setStart(parent, new Unknown(update.nowMs(), update.nowMs() + LOOKUP_MS, start == null));
        }
        if (!begun.isEmpty()) update.run(new GroupTask.FindEnds(update.group().id(), withDescendants(topic, begun)));
    }

    /// Notes the parents that members have begun before the wait.
    static void onReadEarlier(SplitUpdate update, ClusterView.Topic topic) {
        for (var parent : parentsWithoutOffset(update, topic))
            if (!update.progress().starts().containsKey(parent))
                update.setStart(parent, new Unknown(Unknown.EARLIER, update.nowMs() + LOOKUP_MS, false));
    }

    /// @param owner null if no member has the parent
    static void findIfDue(SplitUpdate update, ClusterView.Topic topic, int index, GroupCommand.@Nullable Client owner) {
        var parent = new PartitionId(topic.id(), index);
        if (owner == null
                || !(update.progress().starts().get(parent) instanceof Unknown start)
                || update.nowMs() < start.dueMs()) return;
        if (!start.isAwaited() && update.gate().committed(topic, index) >= 0) return;
        update.setStart(parent, new Unknown(start.askedMs(), Unknown.RUNNING, start.isAwaited()));
        update.run(new GroupTask.FindLookups(update.group().id(), parent, owner));
    }

    static void onLookupsFound(SplitUpdate update, SplitCommand.LookupsFound found) {
        var parent = found.parent();
        var topic = update.context().cluster().topic(parent.topicId());
        if (topic == null
                || !(update.progress().starts().get(parent) instanceof Unknown start)
                || start.dueMs() != Unknown.RUNNING) return;
        if (!hasBegunAtEnd(update, start, found.lookups())) {
            update.setStart(parent, new Unknown(start.askedMs(), update.nowMs() + LOOKUP_MS, false));
            if (mayHaveBegunAtEnd(update, start, found.lookups())) offerFirstRecords(update, topic, parent);
        } else if (update.progress().end(parent) == null)
            update.setStart(parent, new AtEnd(found.lookups().end(), 0));
        else offerEnds(update, topic, parent, found.lookups().end());
    }

    private static boolean hasBegunAtEnd(SplitUpdate update, Unknown start, OffsetLookups lookups) {
        var wait = update.progress().currentWait();
        long nowMs = update.nowMs() + TOLERANCE_MS;
        return wait != null
                && lookups.end() >= 0
                && lookups.endAgeMs() <= nowMs - start.askedMs()
                && lookups.otherAgeMs() > nowMs - Math.min(start.askedMs(), wait.sinceMs());
    }

    /// Not if the client has only asked for another offset. A new leader knows of no question.
    private static boolean mayHaveBegunAtEnd(SplitUpdate update, Unknown start, OffsetLookups lookups) {
        long sinceAskedMs = update.nowMs() + TOLERANCE_MS - start.askedMs();
        return start.askedMs() != Unknown.EARLIER
                && (lookups.endAgeMs() <= sinceAskedMs || lookups.otherAgeMs() > sinceAskedMs);
    }

    /// In doubt, a group reads the history of the children rather than skip what they get while they are withheld.
    private static void offerFirstRecords(SplitUpdate update, ClusterView.Topic topic, PartitionId parent) {
        for (var child : withDescendants(topic, Set.of(parent.index())))
            if (!child.equals(parent) && update.gate().withholds(topic, child.index())) offerFirstRecord(update, child);
        if (update.gate().committed(topic, parent.index()) >= 0) update.checkAfter(0);
    }

    /// Until the group commits, or for one rebalance.
    static void offerFirstRecord(SplitUpdate update, PartitionId child) {
        update.setStart(child, new AtEnd(0, update.nowMs() + OFFER_MS));
    }

    /// Also in the parent, because eager members drop their positions in the rebalance that assigns the children.
    private static void offerEnds(SplitUpdate update, ClusterView.Topic topic, PartitionId parent, long begunAt) {
        for (var partition : withDescendants(topic, Set.of(parent.index()))) {
            var end = update.progress().end(partition);
            if (end == null) continue;
            long offset = partition.equals(parent) ? Math.min(end, begunAt) : end;
            update.setStart(partition, new AtEnd(offset, update.nowMs() + OFFER_MS));
        }
        update.checkAfter(0);
    }

    /// Decides an OffsetCommit. The first commit of a group makes its starts durable.
    public static Decision<GroupCommand, GroupRecord, GroupResponse> commit(
            @Nullable Group group, GroupCommand.CommitOffsets commit, Context context) {
        var committed = OffsetCommitRules.decide(group, commit, context.nowMs(), context.config());
        if (group == null || !group.offsets().splitProgress().hasOffers(context.nowMs())) return committed;
        var update = new SplitUpdate(group, context);
        update.add(committed);
        update.checkAfter(0);
        return update.decision();
    }

    /// A group that never commits is left without offsets, so that it begins at the end after each restart.
    static void commitOffered(SplitUpdate update) {
        update.progress().starts().keySet().forEach(partition -> {
            long offset = update.progress().offered(partition, update.nowMs());
            var topic = offset < 0 ? null : update.context().cluster().topic(partition.topicId());
            if (topic != null && update.group().offsets().committedTopics().contains(topic.name()))
                update.commitIfAbsent(topic, partition.index(), offset, -1);
        });
    }

    /// Only those that a member has.
    private static List<PartitionId> parentsWithoutOffset(SplitUpdate update, ClusterView.Topic topic) {
        return update.owners(topic).keySet().stream()
                .filter(index ->
                        !topic.splits().of(index).isEmpty() && update.gate().committed(topic, index) < 0)
                .map(index -> new PartitionId(topic.id(), index))
                .toList();
    }

    private static List<PartitionId> withDescendants(ClusterView.Topic topic, Set<Integer> parents) {
        var all = new TreeSet<>(parents);
        for (var growth : topic.splits().growths())
            for (int parent : List.copyOf(all.headSet(growth.from())))
                for (int child = parent + growth.from(); child < growth.to(); child += growth.from()) all.add(child);
        return all.stream().map(index -> new PartitionId(topic.id(), index)).toList();
    }
}
