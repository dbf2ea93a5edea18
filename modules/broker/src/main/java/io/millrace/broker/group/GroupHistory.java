package io.millrace.broker.group;

import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.ConsumerGroupRecord;
import io.millrace.coordinator.group.state.GroupCommand;
import io.millrace.coordinator.group.state.GroupRecord;
import io.millrace.coordinator.group.state.ShareGroupRecord;
import io.millrace.coordinator.group.state.StreamsGroupRecord;
import io.millrace.model.Clock;
import io.millrace.model.NameText;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.model.activity.GroupEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Remembers who has joined and left the groups of this node lately, and when they have rebalanced. No decision
/// depends on it, and the next coordinator of a group begins without it.
///
/// All event loops share this object, and its lock guards the state. Commits of offsets do not take the lock.
public final class GroupHistory {

    /// Of all groups. At these limits the oldest entry is forgotten.
    private static final int MAX_EVENTS = 5_000;

    private static final int MAX_MEMBERS = 10_000;

    /// Groups and members with longer names are left out, and longer texts are cut.
    private static final int MAX_CHARS = 300;

    private static final long MEMORY_MS = Duration.ofMinutes(10).toMillis();

    /// The reasons of `JoinGroupRules` for a rebalance that a member of the group asks for.
    private static final Pattern REJOIN = Pattern.compile("(?:member|leader) (.+) (?:rejoined|has new metadata)");

    private record MemberId(String group, String id) {}

    private record Member(String clientId, String address, boolean isAwaited) {
        static final Member UNKNOWN = new Member("", "", false);
    }

    /// @param kind null if the group was deleted
    private record Event(String group, GroupEvent.@Nullable Kind kind, Member member, String reason, long timeNs) {}

    private final Clock clock;
    private final ArrayDeque<Event> events = new ArrayDeque<>();
    private final SequencedMap<MemberId, Member> members = new LinkedHashMap<>();

    GroupHistory(Clock clock) {
        this.clock = clock;
    }

    /// The events of the last ten minutes, the oldest first, and then the members that are awaited.
    public synchronized List<GroupEvent> of(String group) {
        long nowNs = clock.monotonicNs();
        var found = new ArrayList<GroupEvent>();
        for (var event : events) {
            long ageMs = TimeUnit.NANOSECONDS.toMillis(nowNs - event.timeNs);
            if (ageMs > MEMORY_MS || !event.group.equals(group)) continue;
            if (event.kind == null) found.clear();
            else
                found.add(new GroupEvent(event.kind, event.member.clientId, event.member.address, event.reason, ageMs));
        }
        members.forEach((id, member) -> {
            if (member.isAwaited && id.group.equals(group))
                found.add(new GroupEvent(GroupEvent.Kind.AWAITED, member.clientId, member.address, id.id, 0));
        });
        return found;
    }

    void onApplied(GroupRecord record) {
        var group = record.group();
        if (record instanceof GroupRecord.OffsetCommitted || group.length() > MAX_CHARS) return;
        switch (record) {
            case GroupRecord.MemberChanged(var _, var member) -> onClassicMember(group, member);
            case GroupRecord.MemberRemoved(var _, var id) -> onMember(group, id, null);
            case GroupRecord.StateChanged(var _, var metadata, var reason)
            when isRebalancing(metadata.state()) && !reason.isEmpty() -> onRebalance(group, reason);
            case GroupRecord.GroupDeleted _ -> add(group, null, Member.UNKNOWN, "");
            case ConsumerGroupRecord.MemberMetadata(var _, var id, var metadata) ->
                onMember(group, id, metadata == null ? null : metadata.client());
            case ConsumerGroupRecord.TargetAssignmentMetadata(var _, var assignment) ->
                onAssignment(group, assignment != null);
            case ShareGroupRecord.ShareGroupMemberMetadata(var _, var id, var metadata) ->
                onMember(group, id, metadata == null ? null : metadata.client());
            case ShareGroupRecord.ShareGroupTargetAssignmentMetadata(var _, var assignment) ->
                onAssignment(group, assignment != null);
            case StreamsGroupRecord.ProfileSet(var _, var id, var profile) ->
                onMember(group, id, profile == null ? null : profile.client());
            case StreamsGroupRecord.TargetEpochSet(var _, var assignment) -> onAssignment(group, assignment != null);
            default -> {}
        }
    }

    /// If no other member has to join, a rebalance begins in its second state.
    private static boolean isRebalancing(ClassicGroupState state) {
        return state instanceof ClassicGroupState.PreparingRebalance
                || state instanceof ClassicGroupState.CompletingRebalance;
    }

    /// A group loses its assignment only when it is deleted.
    private void onAssignment(String group, boolean exists) {
        add(group, exists ? GroupEvent.Kind.REBALANCE : null, Member.UNKNOWN, "");
    }

    private synchronized void onClassicMember(String group, ClassicGroupMember changed) {
        var member = member(changed.client(), !changed.isJoining());
        if (put(new MemberId(group, changed.id()), member)
                && changed.pendingRequests().isNew()) add(group, GroupEvent.Kind.JOINED, member, "");
    }

    /// @param client null if the member is gone
    private synchronized void onMember(String group, String id, GroupCommand.@Nullable Client client) {
        var key = new MemberId(group, id);
        if (client == null) {
            add(group, GroupEvent.Kind.LEFT, Objects.requireNonNullElse(members.remove(key), Member.UNKNOWN), "");
        } else {
            var member = member(client, false);
            add(group, put(key, member) ? GroupEvent.Kind.JOINED : GroupEvent.Kind.CHANGED, member, "");
        }
    }

    private synchronized void onRebalance(String group, String reason) {
        var text = NameText.printable(reason, MAX_CHARS);
        var rejoin = REJOIN.matcher(text);
        if (rejoin.lookingAt())
            add(
                    group,
                    GroupEvent.Kind.CHANGED,
                    members.getOrDefault(new MemberId(group, rejoin.group(1)), Member.UNKNOWN),
                    "");
        add(group, GroupEvent.Kind.REBALANCE, Member.UNKNOWN, text);
    }

    private static Member member(GroupCommand.Client client, boolean isAwaited) {
        return new Member(ClientIdentity.shortened(client.id()), client.host().replace("/", ""), isAwaited);
    }

    /// Returns whether the member was not known.
    private boolean put(MemberId id, Member member) {
        if (id.id.length() > MAX_CHARS) return true;
        boolean isNew = members.putLast(id, member) == null;
        if (members.size() > MAX_MEMBERS) members.pollFirstEntry();
        return isNew;
    }

    private synchronized void add(String group, GroupEvent.@Nullable Kind kind, Member member, String reason) {
        if (events.size() == MAX_EVENTS) events.removeFirst();
        events.add(new Event(group, kind, member, reason, clock.monotonicNs()));
    }
}
