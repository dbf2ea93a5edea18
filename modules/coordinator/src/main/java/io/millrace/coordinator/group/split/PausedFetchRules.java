package io.millrace.coordinator.group.split;

import io.millrace.coordinator.group.state.ClusterView;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.GroupResponse;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import io.millrace.coordinator.group.state.SplitRecord;
import io.millrace.model.PartitionId;
import io.millrace.model.activity.ChildFetches;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.statemachine.Decision;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;

/// Tells a replica of new partitions which groups have members with a client id, and what these groups await.
public final class PausedFetchRules {

    private PausedFetchRules() {}

    public static Decision<GroupCommand, GroupRecord, GroupResponse> decide(
            Collection<Group> groups, GroupCommand.FindCandidates find, Context context) {
        var topic = context.cluster().topic(find.fetches().topicId());
        if (topic == null
                || !topic.partitions().containsAll(find.fetches().offsets().keySet()))
            return Decision.reply(find.token(), new GroupResponse.Refused(Errors.COORDINATOR_LOAD_IN_PROGRESS));
        var candidates = new ArrayList<ChildFetches.Candidate>();
        var changes = new ArrayList<Decision<GroupCommand, GroupRecord, GroupResponse>>();
        for (var group : groups) {
            if (group.isEmpty() || !group.isSubscribedTo(topic.name())) continue;
            var update = new SplitUpdate(group, context);
            var addresses = update.members(topic).stream()
                    .map(SplitUpdate.Member::client)
                    .filter(client -> ClientIdentity.shortened(client.id())
                            .equals(find.fetches().clientId()))
                    .map(GroupCommand.Client::host)
                    .distinct()
                    .toList();
            if (addresses.isEmpty()) continue;
            candidates.add(new ChildFetches.Candidate(group.id(), addresses, pause(update, topic, find.fetches())));
            reportIfHeldByOthers(update, topic, find.fetches());
            changes.add(update.decision());
        }
        return Decision.<GroupCommand, GroupRecord, GroupResponse>reply(
                        find.token(), new GroupResponse.CandidatesFound(candidates))
                .and(changes);
    }

    private static void reportIfHeldByOthers(SplitUpdate update, ClusterView.Topic topic, ChildFetches fetches) {
        var gate = update.gate();
        var children = fetches.contested().stream()
                .filter(update.owners(topic)::containsKey)
                .filter(child -> fetches.offsets().containsKey(child) && !gate.awaits(topic, child))
                .filter(child ->
                        gate.committed(topic, child) <= fetches.offsets().getOrDefault(child, 0L))
                .toList();
        if (!children.isEmpty())
            update.add(new SplitRecord.ClientIdShared(update.group().id(), topic.name(), children));
    }

    /// A fetch is not the group's if the group has no such partition, or has committed a later offset there.
    private static Set<Integer> pause(SplitUpdate update, ClusterView.Topic topic, ChildFetches fetches) {
        var gate = update.gate();
        var owned = update.owners(topic).keySet();
        var heldUp = update.heldUp(topic.name());
        var paused = new TreeSet<Integer>();
        fetches.offsets().forEach((child, offset) -> {
            boolean isChangingOwner = heldUp.contains(child) && !gate.withholds(topic, child);
            if ((owned.contains(child) || isChangingOwner)
                    && gate.committed(topic, child) <= offset
                    && gate.awaits(topic, child)) paused.add(child);
        });
        // a job may get its last records and leave before the next check, and has then missed nothing
        heldUp.removeIf(child -> owned.contains(child) && !gate.awaits(topic, child));
        heldUp.addAll(paused);
        update.setHeldUp(topic.name(), heldUp);
        if (paused.isEmpty()) return paused;
        var parents = update.members(topic).stream()
                .filter(member -> !Collections.disjoint(member.partitions(), paused))
                .flatMap(member -> member.partitions().stream())
                .filter(partition -> !topic.splits().of(partition).isEmpty())
                .map(partition -> new PartitionId(topic.id(), partition))
                .toList();
        update.add(new SplitRecord.FetchPaused(update.group().id(), parents, update.nowMs()));
        update.beginWait();
        return paused;
    }
}
