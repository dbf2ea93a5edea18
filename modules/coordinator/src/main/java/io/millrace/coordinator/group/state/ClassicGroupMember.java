package io.millrace.coordinator.group.state;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable snapshot of one member of a [ClassicGroup].
///
/// @param instanceId `group.instance.id` of a static member; null for a dynamic one
/// @param assignment from the leader; empty if there is none
public record ClassicGroupMember(
        String id,
        @Nullable String instanceId,
        GroupCommand.Client client,
        GroupCommand.JoinOptions options,
        OpaqueBytes assignment,
        PendingRequests pendingRequests) {

    /// The member's pending requests.
    ///
    /// @param joinToken      of the unanswered JoinGroup request; [#NO_TOKEN] for none
    /// @param syncToken      of the unanswered SyncGroup request; [#NO_TOKEN] for none
    /// @param isNew          it waits for its first response, so it cannot send heartbeats yet
    /// @param isSyncExpected it joined the generation and has not sent SyncGroup
    public record PendingRequests(long joinToken, long syncToken, boolean isNew, boolean isSyncExpected) {

        /// No token: the host's tokens are never negative.
        public static final long NO_TOKEN = -1;

        public static final PendingRequests NONE = new PendingRequests(NO_TOKEN, NO_TOKEN, false, false);
    }

    static ClassicGroupMember fromRecord(
            GroupRecord.StoredMember member, String protocolType, @Nullable String protocol) {
        var protocols = List.of(new AssignmentProtocol(protocol == null ? "" : protocol, member.subscription()));
        var options = new GroupCommand.JoinOptions(
                member.sessionTimeoutMs(), member.rebalanceTimeoutMs(), protocolType, protocols);
        return new ClassicGroupMember(
                member.id(), member.instanceId(), member.client(), options, member.assignment(), PendingRequests.NONE);
    }

    public GroupRecord.StoredMember toRecord(@Nullable String protocol) {
        return new GroupRecord.StoredMember(
                id,
                instanceId,
                client,
                options.rebalanceTimeoutMs(),
                options.sessionTimeoutMs(),
                metadata(protocol),
                assignment);
    }

    public boolean isStatic() {
        return instanceId != null;
    }

    public boolean isJoining() {
        return pendingRequests.joinToken() != PendingRequests.NO_TOKEN;
    }

    public boolean isSyncing() {
        return pendingRequests.syncToken() != PendingRequests.NO_TOKEN;
    }

    /// Whether its session cannot expire, because it waits for a response of the coordinator. A new member has a
    /// longer session timeout instead.
    public boolean isSessionSuspended() {
        return !pendingRequests.isNew() && (isJoining() || isSyncing());
    }

    /// Its metadata for `protocol`; empty if it does not support it.
    public OpaqueBytes metadata(@Nullable String protocol) {
        for (var candidate : options.protocols()) if (candidate.name().equals(protocol)) return candidate.metadata();
        return OpaqueBytes.EMPTY;
    }

    public ClassicGroupMember with(PendingRequests pendingRequests) {
        return new ClassicGroupMember(id, instanceId, client, options, assignment, pendingRequests);
    }

    public ClassicGroupMember with(GroupCommand.JoinOptions options) {
        return new ClassicGroupMember(id, instanceId, client, options, assignment, pendingRequests);
    }

    public ClassicGroupMember with(OpaqueBytes assignment) {
        return new ClassicGroupMember(id, instanceId, client, options, assignment, pendingRequests);
    }

    public ClassicGroupMember withId(String id) {
        return new ClassicGroupMember(id, instanceId, client, options, assignment, pendingRequests);
    }

    public ClassicGroupMember withPendingJoin(long token) {
        return with(new PendingRequests(
                token, PendingRequests.NO_TOKEN, pendingRequests.isNew(), pendingRequests.isSyncExpected()));
    }

    public ClassicGroupMember withPendingSync(long token) {
        return with(new PendingRequests(pendingRequests.joinToken(), token, pendingRequests.isNew(), false));
    }

    /// After the JoinGroup response, in a new generation.
    public ClassicGroupMember afterJoin() {
        return with(new PendingRequests(PendingRequests.NO_TOKEN, PendingRequests.NO_TOKEN, false, true));
    }

    /// After the SyncGroup response.
    public ClassicGroupMember afterSync() {
        return with(new PendingRequests(
                pendingRequests.joinToken(),
                PendingRequests.NO_TOKEN,
                pendingRequests.isNew(),
                pendingRequests.isSyncExpected()));
    }

    /// Its SyncGroup request arrived or is no longer expected.
    public ClassicGroupMember withoutExpectedSync() {
        return with(new PendingRequests(
                pendingRequests.joinToken(), pendingRequests.syncToken(), pendingRequests.isNew(), false));
    }
}
