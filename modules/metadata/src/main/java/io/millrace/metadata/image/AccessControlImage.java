package io.millrace.metadata.image;

import io.millrace.model.InsertionOrdered;
import io.millrace.model.access.AclSet;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// The quotas, SCRAM credentials, ACLs and delegation tokens of the cluster.
///
/// @param quotas             limits by name, for each quota entity
/// @param exceededDiskQuotas the topic prefixes whose topics take more than their disk quota. Each has a quota
/// @param delegationTokens   by id, also those that have expired and are not deleted yet
/// @param revokedSessions    the console sessions that have logged out, each with the time until which it matters
public record AccessControlImage(
        Map<QuotaEntity, Map<String, Double>> quotas,
        Map<ScramUser, ScramCredential> scramCredentials,
        AclSet acls,
        TopicPrefixes exceededDiskQuotas,
        Map<Uuid, DelegationToken> delegationTokens,
        Map<Uuid, Long> revokedSessions) {

    static final AccessControlImage NONE =
            new AccessControlImage(Map.of(), Map.of(), AclSet.EMPTY, TopicPrefixes.NONE, Map.of(), Map.of());

    public AccessControlImage {
        quotas = InsertionOrdered.copyOf(quotas);
        scramCredentials = InsertionOrdered.copyOf(scramCredentials);
        delegationTokens = InsertionOrdered.copyOf(delegationTokens);
        revokedSessions = InsertionOrdered.copyOf(revokedSessions);
    }

    /// Whether a principal such as `User:ann` has a password here.
    public boolean hasPassword(String principal) {
        return scramCredentials.keySet().stream().anyMatch(user -> principal.equals(user.principal()));
    }

    AccessControlImage withQuotas(Map<QuotaEntity, Map<String, Double>> quotas) {
        return new AccessControlImage(
                quotas, scramCredentials, acls, exceededDiskQuotas, delegationTokens, revokedSessions);
    }

    AccessControlImage withScramCredentials(Map<ScramUser, ScramCredential> scramCredentials) {
        return new AccessControlImage(
                quotas, scramCredentials, acls, exceededDiskQuotas, delegationTokens, revokedSessions);
    }

    AccessControlImage withAcls(AclSet acls) {
        return new AccessControlImage(
                quotas, scramCredentials, acls, exceededDiskQuotas, delegationTokens, revokedSessions);
    }

    AccessControlImage withExceededDiskQuotas(TopicPrefixes exceededDiskQuotas) {
        return new AccessControlImage(
                quotas, scramCredentials, acls, exceededDiskQuotas, delegationTokens, revokedSessions);
    }

    AccessControlImage withDelegationTokens(Map<Uuid, DelegationToken> delegationTokens) {
        return new AccessControlImage(
                quotas, scramCredentials, acls, exceededDiskQuotas, delegationTokens, revokedSessions);
    }

    AccessControlImage withRevokedSessions(Map<Uuid, Long> revokedSessions) {
        return new AccessControlImage(
                quotas, scramCredentials, acls, exceededDiskQuotas, delegationTokens, revokedSessions);
    }
}
