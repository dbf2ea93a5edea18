package io.millrace.metadata.controller;

import io.millrace.metadata.command.ControllerResponse.Done;
import io.millrace.metadata.command.LoginCommand;
import io.millrace.metadata.command.LoginCommand.AddOwnerGroups;
import io.millrace.metadata.command.LoginCommand.CreateTokenWithGroups;
import io.millrace.metadata.command.LoginCommand.RevokeSession;
import io.millrace.metadata.image.AccessControlImage;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.ClusterLevel;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.metadata.image.MetadataRecord.DelegationTokenSet;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// Decides a [LoginCommand].
final class LoginRules {

    /// Every node has them in memory. Further revocations are refused until some have expired.
    private static final int MAX_REVOKED_SESSIONS = 20_000;

    /// The rest needs another command, so that no entry of the metadata log becomes too long.
    private static final int MAX_CHANGES = 100;

    private LoginRules() {}

    static ControllerResult decide(ClusterImage image, LoginCommand command, long nowMs) {
        if (!image.level().includes(ClusterLevel.STORED_LOGINS))
            return ControllerResult.refused(Errors.UNSUPPORTED_VERSION, "The upgrade of the cluster is not complete.");
        var revoked = image.accessControl().revokedSessions();
        return switch (command) {
            case CreateTokenWithGroups(var token, var groups, var session) ->
                session != null && revoked.containsKey(session)
                        ? ControllerResult.refused(
                                Errors.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, "The session has logged out.")
                        : DelegationTokenRules.create(image, token, groups, nowMs);
            case AddOwnerGroups(var owner, var groups) -> addGroups(image, owner, groups);
            case RevokeSession session -> revoke(image.accessControl(), session, nowMs);
        };
    }

    private static ControllerResult addGroups(ClusterImage image, String owner, List<String> groups) {
        var records = image.accessControl().tokens().ownedBy(owner).stream()
                .filter(token -> token.lacksGroups(owner, groups))
                .limit(MAX_CHANGES)
                .<MetadataRecord>map(token -> new DelegationTokenSet(token.withGroups(groups)))
                .toList();
        return new ControllerResult(records, new Done());
    }

    private static ControllerResult revoke(AccessControlImage access, RevokeSession session, long nowMs) {
        var revoked = access.revokedSessions();
        if (revoked.containsKey(session.id())) return ControllerResult.responseOnly(new Done());
        var records = new ArrayList<MetadataRecord>();
        access.revocations()
                .expired(nowMs)
                .limit(MAX_CHANGES)
                .forEach(id -> records.add(new MetadataRecord.SessionExpired(id)));
        if (revoked.size() - records.size() >= MAX_REVOKED_SESSIONS)
            return ControllerResult.refused(Errors.POLICY_VIOLATION, "Too many sessions have logged out recently.");
        records.add(new MetadataRecord.SessionRevoked(session.id(), nowMs + session.periodMs()));
        return new ControllerResult(records, new Done());
    }
}
