package io.millrace.metadata.image;

import io.millrace.config.SaslSettings;
import io.millrace.model.PersistentTreeMap;
import io.millrace.model.access.AclSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The quotas, SCRAM credentials, ACLs and delegation tokens of the cluster.
///
/// @param quotas             limits by name, for each quota entity
/// @param firstCredentials   see [#firstCredential]; only for passwords that have changed
/// @param exceededDiskQuotas the topic prefixes whose topics take more than their disk quota. Each has a quota
/// @param tokens             also the tokens that have expired and are not deleted yet
/// @param followedUsers      the names of the users whose passwords are as in a backup, and that change or end with
///                           newer backups; the values are true
public record AccessControlImage(
        PersistentTreeMap<QuotaEntity, Map<String, Double>> quotas,
        PersistentTreeMap<ScramUser, ScramCredential> scramCredentials,
        PersistentTreeMap<ScramUser, ScramCredential> firstCredentials,
        AclSet acls,
        TopicPrefixes exceededDiskQuotas,
        DelegationTokens tokens,
        RevokedSessions revocations,
        AccessControlMode mode,
        PersistentTreeMap<String, Boolean> followedUsers) {

    static final AccessControlImage NONE = new AccessControlImage(
            PersistentTreeMap.empty(),
            PersistentTreeMap.empty(),
            PersistentTreeMap.empty(),
            AclSet.EMPTY,
            TopicPrefixes.NONE,
            DelegationTokens.NONE,
            RevokedSessions.NONE,
            AccessControlMode.UNSET,
            PersistentTreeMap.empty());

    /// Whether a principal such as `User:ann` has a password here.
    public boolean hasPassword(String principal) {
        return !passwordsOf(principal).isEmpty();
    }

    /// Whether a name such as `ann` is the cluster's own, so that no identity provider may give it to anybody.
    /// `super.users` may name the administrator and the operator where there are no such users.
    public boolean isOwnName(String name) {
        return name.equals(AccessControlMode.ADMIN)
                || name.equals(SaslSettings.OPERATOR)
                || name.equals("ANONYMOUS")
                || !passwordsOfUser(name).isEmpty();
    }

    /// The keys in [#scramCredentials] of a principal such as `User:ann`, one for each mechanism.
    public List<ScramUser> passwordsOf(String principal) {
        if (!principal.startsWith(ScramUser.PRINCIPAL_PREFIX)) return List.of();
        return passwordsOfUser(principal.substring(ScramUser.PRINCIPAL_PREFIX.length()));
    }

    /// The same for a name such as `ann`.
    public List<ScramUser> passwordsOfUser(String name) {
        return scramCredentials
                .entries(user -> user.name().compareTo(name))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// The first credential that this node has seen since the user was created; null if there is no such user. A new
    /// password leaves it as it is, so it tells a changed password from a user that was deleted and created again.
    ///
    /// Snapshots do not have it, so it can differ between nodes. Only the logins of this node may depend on it.
    public @Nullable ScramCredential firstCredential(ScramUser user) {
        var first = firstCredentials.get(user);
        return first != null ? first : scramCredentials.get(user);
    }

    /// The quotas of a type that is never combined with other types: IP addresses, or topic prefixes.
    public Stream<Map.Entry<QuotaEntity, Map<String, Double>>> quotasOfType(String type) {
        return quotas.entries(entity ->
                entity.parts().isEmpty() ? -1 : entity.parts().firstKey().compareTo(type));
    }

    /// The [#tokens] by id.
    public Map<Uuid, DelegationToken> delegationTokens() {
        return tokens.byId();
    }

    /// The console sessions that have logged out, each with the time until which it matters.
    public Map<Uuid, Long> revokedSessions() {
        return revocations.expiriesMs();
    }

    AccessControlImage withQuotas(PersistentTreeMap<QuotaEntity, Map<String, Double>> quotas) {
        return changed(copy -> copy.quotas = quotas);
    }

    AccessControlImage withScramCredentials(
            PersistentTreeMap<ScramUser, ScramCredential> scramCredentials,
            PersistentTreeMap<ScramUser, ScramCredential> firstCredentials) {
        return changed(copy -> {
            copy.scramCredentials = scramCredentials;
            copy.firstCredentials = firstCredentials;
        });
    }

    AccessControlImage with(AclSet acls) {
        return changed(copy -> copy.acls = acls);
    }

    AccessControlImage with(TopicPrefixes exceededDiskQuotas) {
        return changed(copy -> copy.exceededDiskQuotas = exceededDiskQuotas);
    }

    AccessControlImage with(DelegationTokens tokens) {
        return changed(copy -> copy.tokens = tokens);
    }

    AccessControlImage with(RevokedSessions revocations) {
        return changed(copy -> copy.revocations = revocations);
    }

    AccessControlImage with(AccessControlMode mode) {
        return changed(copy -> copy.mode = mode);
    }

    AccessControlImage withFollowedUsers(PersistentTreeMap<String, Boolean> followedUsers) {
        return changed(copy -> copy.followedUsers = followedUsers);
    }

    private AccessControlImage changed(Consumer<Copy> change) {
        var copy = new Copy();
        change.accept(copy);
        return new AccessControlImage(
                copy.quotas,
                copy.scramCredentials,
                copy.firstCredentials,
                copy.acls,
                copy.exceededDiskQuotas,
                copy.tokens,
                copy.revocations,
                copy.mode,
                copy.followedUsers);
    }

    /// The parts of this image, of which some are then replaced.
    private final class Copy {
        PersistentTreeMap<QuotaEntity, Map<String, Double>> quotas = quotas();
        PersistentTreeMap<ScramUser, ScramCredential> scramCredentials = scramCredentials();
        PersistentTreeMap<ScramUser, ScramCredential> firstCredentials = firstCredentials();
        AclSet acls = acls();
        TopicPrefixes exceededDiskQuotas = exceededDiskQuotas();
        DelegationTokens tokens = tokens();
        RevokedSessions revocations = revocations();
        AccessControlMode mode = mode();
        PersistentTreeMap<String, Boolean> followedUsers = followedUsers();
    }
}
