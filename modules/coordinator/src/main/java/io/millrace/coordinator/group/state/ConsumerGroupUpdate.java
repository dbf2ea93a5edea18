package io.millrace.coordinator.group.state;

import io.millrace.coordinator.assign.Assignor;
import io.millrace.coordinator.assign.GroupSpec;
import io.millrace.coordinator.assign.PartitionSet;
import io.millrace.coordinator.group.state.ConsumerGroupMember.ResolvedRegex;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.CurrentMemberAssignment;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.GroupMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.MemberMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.PartitionMetadata;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.RegularExpression;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMember;
import io.millrace.coordinator.group.state.ConsumerGroupRecord.TargetAssignmentMetadata;
import io.millrace.coordinator.group.state.ServerAssignedGroupUpdate.Context;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The pending changes of one decision to a [ConsumerGroup].
public final class ConsumerGroupUpdate extends ServerAssignedGroupUpdate<ConsumerGroupMember> {

    private final ConsumerGroup group;
    private final Map<String, @Nullable ResolvedRegex> resolvedRegexes = new LinkedHashMap<>();

    /// The deleted topics of which members still hold partitions; null until they are needed.
    private @Nullable List<Uuid> deletedTopics;

    public ConsumerGroupUpdate(ConsumerGroup group, Context context) {
        super(group, context);
        this.group = group;
    }

    @Override
    public ConsumerGroup group() {
        return group;
    }

    @Override
    public ClusterView.Times times() {
        return context().consumers().times(cluster().times(group.id()));
    }

    /// Classic members have a session timeout of their own.
    @Override
    int sessionTimeoutMs(ConsumerGroupMember member) {
        return member.sessionTimeoutMs(super.sessionTimeoutMs(member));
    }

    public @Nullable ConsumerGroupMember staticMember(String instanceId) {
        var memberId = group.staticMemberId(instanceId);
        return memberId == null ? null : member(memberId);
    }

    /// The number of members that use the classic protocol.
    public int classicMemberCount() {
        int count = group.classicMemberCount();
        for (var id : changedIds()) {
            var before = group.member(id);
            if (before != null && before.isClassic()) count--;
        }
        for (var member : changedMembers()) if (member.isClassic()) count++;
        return count;
    }

    /// Whether no member other than `memberId` holds the partition, or the same partition of a deleted topic.
    /// Clients know their partitions by name, so that member would read on in a topic that is created again. The
    /// name of a deleted topic is not known any more.
    public boolean isFree(Uuid topic, int partition, String memberId) {
        if (deletedTopics == null)
            deletedTopics = group.ownedTopics().stream()
                    .filter(id -> cluster().topic(id) == null)
                    .toList();
        return !isHeldByOther(topic, partition, memberId)
                && deletedTopics.stream().noneMatch(deleted -> isHeldByOther(deleted, partition, memberId));
    }

    private boolean isHeldByOther(Uuid topic, int partition, String memberId) {
        for (var member : changedMembers()) {
            if (!member.id().equals(memberId) && member.currentAssignment().holds(topic, partition)) return true;
        }
        var owner = group.owner(topic, partition);
        return owner != null && !owner.equals(memberId) && !changedIds().contains(owner);
    }

    /// The partitions of a member's target that it does not get before the group has passed a split.
    public PartitionSet withheld(ConsumerGroupMember member) {
        var gate = new SplitGate(group, cluster());
        var withheld = new TreeMap<Uuid, Set<Integer>>();
        target(member.id()).byTopic().forEach((id, partitions) -> {
            var topic = cluster().topic(id);
            if (topic == null || topic.splits().isEmpty()) return;
            for (int partition : partitions)
                if (!member.currentAssignment().assigned().holds(id, partition) && gate.withholds(topic, partition))
                    withheld.computeIfAbsent(id, _ -> new TreeSet<>()).add(partition);
        });
        return new PartitionSet(withheld);
    }

    /// The topics of a regular expression; null until it is resolved.
    public @Nullable ResolvedRegex resolvedRegex(String regex) {
        return resolvedRegexes.containsKey(regex)
                ? resolvedRegexes.get(regex)
                : group.resolvedRegexes().get(regex);
    }

    public void setResolvedRegex(String regex, ResolvedRegex resolved) {
        resolvedRegexes.put(regex, resolved);
    }

    /// The regular expressions that members subscribe to.
    public Collection<String> usedRegexes() {
        return adjustedCounts(group.regexUserCounts(), member -> {
                    var regex = member.metadata().regex();
                    return regex.isEmpty() ? List.of() : List.of(regex);
                })
                .keySet();
    }

    @Override
    public Collection<String> subscribedTopics() {
        var all = new TreeSet<>(super.subscribedTopics());
        for (var regex : usedRegexes()) {
            var resolved = resolvedRegex(regex);
            if (resolved != null) all.addAll(resolved.topics());
        }
        return all;
    }

    /// The topics that a member subscribes to, by name or by regular expression.
    @Override
    Collection<String> subscribedTopics(ConsumerGroupMember member) {
        var metadata = member.metadata();
        var resolved = metadata.regex().isEmpty() ? null : resolvedRegex(metadata.regex());
        if (resolved == null) return metadata.topics();
        var topics = new TreeSet<>(metadata.topics());
        topics.addAll(resolved.topics());
        return topics;
    }

    @Override
    Assignor assignor() {
        return Assignor.forKafkaName(preferredAssignor()).orElse(Assignor.UNIFORM);
    }

    /// The assignor that most members prefer, or the default one.
    public String preferredAssignor() {
        var votes = adjustedCounts(group.assignorVotes(), member -> {
            var assignor = member.metadata().assignor();
            return assignor == null ? List.of() : List.of(assignor);
        });
        var preferred = context().consumers().assignors().getFirst();
        int most = 0;
        for (var vote : votes.entrySet()) {
            if (vote.getValue() <= most) continue;
            preferred = vote.getKey();
            most = vote.getValue();
        }
        return preferred;
    }

    @Override
    GroupSpec.Member toSpec(ConsumerGroupMember member, Set<Uuid> topics) {
        var metadata = member.metadata();
        var assigned = target(member.id()).filterTopics(topics);
        return new GroupSpec.Member(metadata.instanceId(), metadata.rack(), topics, assigned);
    }

    @Override
    public List<GroupRecord> records() {
        var id = group.id();
        var records = new ArrayList<GroupRecord>();
        for (var memberId : removedMembers()) {
            records.add(new CurrentMemberAssignment(id, memberId, null));
            records.add(new TargetAssignmentMember(id, memberId, null));
            records.add(new MemberMetadata(id, memberId, null));
        }
        for (var member : changedMembers()) {
            var before = group.member(member.id());
            if (before == null || !before.metadata().equals(member.metadata()))
                records.add(new MemberMetadata(id, member.id(), member.metadata()));
        }
        addRegexRecords(records);
        if (!epoch().equals(group.epoch())) {
            records.add(new GroupMetadata(id, epoch()));
            if (group.hasPartitionMetadata()) records.add(new PartitionMetadata(id, false));
        }
        changedTargets().forEach((memberId, target) -> records.add(new TargetAssignmentMember(id, memberId, target)));
        if (!assignment().equals(group.assignment())) records.add(new TargetAssignmentMetadata(id, assignment()));
        for (var member : changedMembers()) {
            var before = group.member(member.id());
            if (before == null || !before.currentAssignment().equals(member.currentAssignment()))
                records.add(new CurrentMemberAssignment(id, member.id(), member.currentAssignment()));
        }
        records.addAll(ephemeralRecords());
        return records;
    }

    private void addRegexRecords(List<GroupRecord> records) {
        var used = usedRegexes();
        for (var regex : group.resolvedRegexes().keySet()) {
            if (!used.contains(regex)) records.add(new RegularExpression(group.id(), regex, null));
        }
        resolvedRegexes.forEach((regex, resolved) -> {
            boolean isChanged =
                    !Objects.equals(resolved, group.resolvedRegexes().get(regex));
            if (resolved != null && isChanged && used.contains(regex))
                records.add(new RegularExpression(group.id(), regex, resolved));
        });
    }
}
