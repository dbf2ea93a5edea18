package io.millrace.coordinator.group.classic;

import io.millrace.coordinator.group.state.AssignmentProtocol;
import io.millrace.coordinator.group.state.ClassicGroupMember;
import io.millrace.coordinator.group.state.ClassicGroupMetadata;
import io.millrace.coordinator.group.state.ClassicGroupState;
import io.millrace.coordinator.group.state.GroupCommand.InitialRebalanceDelayOver;
import io.millrace.coordinator.group.state.GroupCommand.JoinDeadline;
import io.millrace.coordinator.group.state.GroupCommand.SyncDeadline;
import io.millrace.coordinator.group.state.GroupResponse.Joined;
import io.millrace.coordinator.group.state.GroupResponse.JoinedMember;
import io.millrace.coordinator.group.state.GroupResponse.Refused;
import io.millrace.coordinator.group.state.OpaqueBytes;
import io.millrace.coordinator.group.state.SubscriptionParser;
import io.millrace.coordinator.group.state.TimerKeys;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// The rebalance of a classic group: all members must rejoin, those that do form the next generation, and one of
/// them becomes the leader.
public final class RebalanceRules {

    private RebalanceRules() {}

    /// Starts a rebalance after a change of membership, or completes the current one if all members have joined.
    static void prepareOrComplete(ClassicGroupUpdate update, String reason) {
        if (update.metadata().state() instanceof ClassicGroupState.PreparingRebalance) {
            completeIfAllJoined(update);
        } else {
            prepare(update, reason);
        }
    }

    /// Starts a rebalance. A group that was empty waits for the initial delay instead, so that more members can
    /// join.
    public static void prepare(ClassicGroupUpdate update, String reason) {
        var before = update.metadata().state();
        if (before instanceof ClassicGroupState.CompletingRebalance)
            discardAssignments(update, new Refused(Errors.REBALANCE_IN_PROGRESS));
        for (var member : update.members()) {
            if (member.pendingRequests().isSyncExpected()) update.put(member.withoutExpectedSync());
        }
        var group = update.group().id();
        update.cancelTimer(TimerKeys.sync(group));
        update.transitionTo(
                new ClassicGroupState.PreparingRebalance(before instanceof ClassicGroupState.Empty, false), reason);
        if (before instanceof ClassicGroupState.Empty) {
            int delayMs = update.config().sessions().initialRebalanceDelayMs();
            int remainingMs = Math.max(update.rebalanceTimeoutMs() - delayMs, 0);
            update.setTimer(TimerKeys.join(group), delayMs, new InitialRebalanceDelayOver(group, delayMs, remainingMs));
        } else if (update.haveAllJoined()) {
            complete(update);
        } else {
            update.setTimer(TimerKeys.join(group), update.rebalanceTimeoutMs(), new JoinDeadline(group));
        }
    }

    /// Completes the rebalance if all members, including those that have only been issued an id, have joined. A
    /// group that was empty always waits for its whole initial delay.
    static void completeIfAllJoined(ClassicGroupUpdate update) {
        if (!(update.metadata().state() instanceof ClassicGroupState.PreparingRebalance preparing)) return;
        if (!preparing.isInitial() && update.haveAllJoined()) complete(update);
    }

    public static void onInitialDelayOver(ClassicGroupUpdate update, InitialRebalanceDelayOver delay) {
        if (!(update.metadata().state() instanceof ClassicGroupState.PreparingRebalance preparing)) return;
        if (!preparing.hasNewMembers() || delay.remainingMs() == 0) {
            complete(update);
            return;
        }
        var group = update.group().id();
        int delayMs = Math.min(update.config().sessions().initialRebalanceDelayMs(), delay.remainingMs());
        int remainingMs = Math.max(delay.remainingMs() - delay.waitedMs(), 0);
        update.continueRebalance(new ClassicGroupState.PreparingRebalance(true, false));
        update.setTimer(TimerKeys.join(group), delayMs, new InitialRebalanceDelayOver(group, delayMs, remainingMs));
    }

    public static void onJoinDeadline(ClassicGroupUpdate update) {
        if (update.metadata().state() instanceof ClassicGroupState.PreparingRebalance) complete(update);
    }

    public static void onSyncDeadline(ClassicGroupUpdate update, int generation) {
        var metadata = update.metadata();
        boolean isFormed = metadata.state() instanceof ClassicGroupState.CompletingRebalance
                || metadata.state() instanceof ClassicGroupState.Stable;
        if (!isFormed || metadata.generation() != generation || update.expectedSyncs() == 0) return;
        int late = 0;
        for (var member : update.members()) {
            if (!member.pendingRequests().isSyncExpected()) continue;
            update.remove(member, Errors.UNKNOWN_MEMBER_ID);
            late++;
        }
        prepare(update, late + " members did not sync in time");
    }

    /// Completes the rebalance: removes dynamic members that did not rejoin, and forms the next generation.
    private static void complete(ClassicGroupUpdate update) {
        update.cancelTimer(TimerKeys.join(update.group().id()));
        for (var member : update.members()) {
            if (!member.isJoining() && !member.isStatic()) update.remove(member, Errors.UNKNOWN_MEMBER_ID);
        }
        var members = update.members();
        if (members.isEmpty()) {
            becomeEmpty(update);
            return;
        }
        var leader = electLeader(update, members);
        if (leader != null) {
            formGeneration(update, members, leader);
            return;
        }
        // Only static members remain, and none has rejoined: wait until they do or their sessions time out.
        var group = update.group().id();
        update.setTimer(TimerKeys.join(group), update.rebalanceTimeoutMs(), new JoinDeadline(group));
    }

    private static void becomeEmpty(ClassicGroupUpdate update) {
        var before = update.metadata();
        update.setMetadata(
                new ClassicGroupMetadata(
                        new ClassicGroupState.Empty(),
                        before.generation() + 1,
                        before.protocolType(),
                        null,
                        null,
                        update.nowMs(),
                        before.isConsumerProtocol() ? Set.of() : null),
                "no members are left");
        update.persist(update.toRecord());
    }

    private static void formGeneration(ClassicGroupUpdate update, List<ClassicGroupMember> members, String leader) {
        var before = update.metadata();
        var protocol = selectProtocol(members);
        var subscriptions =
                members.stream().map(member -> member.metadata(protocol)).toList();
        var topics = before.isConsumerProtocol() ? SubscriptionParser.parseTopics(subscriptions) : null;
        update.setMetadata(
                new ClassicGroupMetadata(
                        new ClassicGroupState.CompletingRebalance(),
                        before.generation() + 1,
                        before.protocolType(),
                        protocol,
                        leader,
                        update.nowMs(),
                        topics),
                members.size() + " members joined");
        for (var member : members) {
            if (member.isJoining())
                update.reply(member.pendingRequests().joinToken(), joinResponse(update, member, false));
            update.put(member.afterJoin());
            update.startSession(member);
        }
        var group = update.group().id();
        var deadline = new SyncDeadline(group, update.metadata().generation());
        update.setTimer(TimerKeys.sync(group), update.rebalanceTimeoutMs(), deadline);
    }

    /// The JoinGroup response for a member; the leader gets the list of all members.
    static Joined joinResponse(ClassicGroupUpdate update, ClassicGroupMember member, boolean skipAssignment) {
        var members = update.isLeader(member) ? allMembers(update) : List.<JoinedMember>of();
        return joinResponse(update.metadata(), member, leaderId(update.metadata()), skipAssignment, members);
    }

    static Joined joinResponse(
            ClassicGroupMetadata metadata,
            ClassicGroupMember member,
            String leader,
            boolean skipAssignment,
            List<JoinedMember> members) {
        return new Joined(
                member.id(),
                metadata.generation(),
                metadata.protocolType(),
                metadata.protocol(),
                leader,
                skipAssignment,
                members);
    }

    static String leaderId(ClassicGroupMetadata metadata) {
        return metadata.leader() == null ? "" : metadata.leader();
    }

    private static List<JoinedMember> allMembers(ClassicGroupUpdate update) {
        var protocol = update.metadata().protocol();
        return update.members().stream()
                .map(member -> new JoinedMember(member.id(), member.instanceId(), member.metadata(protocol)))
                .toList();
    }

    /// Discards all assignments. Pending syncs get `refusal`.
    static void discardAssignments(ClassicGroupUpdate update, Refused refusal) {
        for (var member : update.members()) {
            if (member.isSyncing()) {
                update.reply(member.pendingRequests().syncToken(), refusal);
                update.startSession(member);
            }
            update.put(member.afterSync().with(OpaqueBytes.EMPTY));
        }
    }

    /// The current leader if it has rejoined, else the first member that has.
    private static @Nullable String electLeader(ClassicGroupUpdate update, List<ClassicGroupMember> members) {
        @Nullable String first = null;
        for (var member : members) {
            if (!member.isJoining()) continue;
            if (update.isLeader(member)) return member.id();
            if (first == null) first = member.id();
        }
        return first;
    }

    /// The protocol preferred by most members, among those that all members support. On a tie, the one listed
    /// first wins.
    public static String selectProtocol(List<ClassicGroupMember> members) {
        var candidates = new LinkedHashSet<String>();
        for (var protocol : members.getFirst().options().protocols()) candidates.add(protocol.name());
        for (var member : members) {
            candidates.retainAll(member.options().protocols().stream()
                    .map(AssignmentProtocol::name)
                    .toList());
        }
        assert !candidates.isEmpty() : "members have no protocol in common: " + members;
        var votes = new LinkedHashMap<String, Integer>();
        for (var member : members) {
            for (var protocol : member.options().protocols()) {
                if (!candidates.contains(protocol.name())) continue;
                votes.merge(protocol.name(), 1, Integer::sum);
                break;
            }
        }
        String chosen = candidates.getFirst();
        for (var vote : votes.entrySet()) if (vote.getValue() > votes.getOrDefault(chosen, 0)) chosen = vote.getKey();
        return chosen;
    }
}
