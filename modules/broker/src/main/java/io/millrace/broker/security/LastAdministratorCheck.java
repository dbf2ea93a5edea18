package io.millrace.broker.security;

import io.millrace.config.AccessSettings;
import io.millrace.config.SaslSettings;
import io.millrace.config.TlsSettings;
import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.Endpoint;
import io.millrace.metadata.image.ScramUser;
import io.millrace.metadata.rights.AccessPolicy;
import io.millrace.model.access.Acl;
import io.millrace.model.access.AclFilter;
import io.millrace.model.access.AclSet;
import io.millrace.model.access.Client;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.request.EffectiveConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// Finds changes after which nobody could change users and ACLs any more. Then only a restart of a node with other
/// settings would help.
///
/// It decides from the metadata of this node. So if two administrators remove each other at the same moment
/// through different nodes, both succeed.
public final class LastAdministratorCheck {

    private final AccessPolicy policy;
    private final EffectiveConfig configs;

    public LastAdministratorCheck(AccessPolicy policy, EffectiveConfig configs) {
        this.policy = policy;
        this.configs = configs;
    }

    /// Whether only users with these passwords are administrators.
    boolean isAmong(ClusterImage image, Set<ScramUser> passwords) {
        var acls = image.accessControl().acls();
        return hasAdministrator(image, acls, Set.of()) && !hasAdministrator(image, acls, passwords);
    }

    /// Whether this user is the only administrator.
    boolean isUser(ClusterImage image, String user) {
        return isAmong(image, new HashSet<>(image.accessControl().passwordsOfUser(user)));
    }

    /// Whether there are administrators only because of ACLs that one of the filters selects.
    boolean isAllowedBy(ClusterImage image, List<AclFilter> filters) {
        var all = image.accessControl().acls().ofType(ResourceType.CLUSTER);
        var others = all.stream()
                .filter(acl -> filters.stream().noneMatch(filter -> filter.matches(acl)))
                .toList();
        return others.size() < all.size() && isLockedOutBy(image, others);
    }

    /// Whether there are administrators now, and these new ACLs would deny all of them the right to be one.
    boolean isDeniedBy(ClusterImage image, List<Acl> created) {
        var isDenial = created.stream().anyMatch(acl -> isForCluster(acl) && !acl.isAllowing());
        if (!isDenial) return false;
        var all = new ArrayList<>(image.accessControl().acls().ofType(ResourceType.CLUSTER));
        created.stream().filter(LastAdministratorCheck::isForCluster).forEach(all::add);
        return isLockedOutBy(image, all);
    }

    private static boolean isForCluster(Acl acl) {
        return acl.resources().type() == ResourceType.CLUSTER;
    }

    private boolean isLockedOutBy(ClusterImage image, List<Acl> clusterAcls) {
        return hasAdministrator(image, image.accessControl().acls(), Set.of())
                && !hasAdministrator(image, AclSet.of(clusterAcls), Set.of());
    }

    /// Whether a client can log in with a password. PLAIN accepts the passwords of all mechanisms.
    private Predicate<ScramUser> usablePasswords(ClusterImage image) {
        var enabled = new HashSet<String>();
        for (var listener : logins(image).saslListeners())
            enabled.addAll(TlsSettings.get(configs.serverValues(image), listener, SaslSettings.MECHANISMS));
        boolean acceptsAll = enabled.isEmpty() || enabled.contains(SaslSettings.PLAIN);
        return password -> acceptsAll || enabled.contains(password.mechanism());
    }

    private Logins logins(ClusterImage image) {
        return new Logins(image, configs.serverValues(image));
    }

    /// @param deleted the passwords that do not count
    private boolean hasAdministrator(ClusterImage image, AclSet acls, Set<ScramUser> deleted) {
        var access = image.accessControl();
        var isUsable = usablePasswords(image);
        var isKept = isUsable.and(password -> !deleted.contains(password));
        var rules = policy.rules(image);
        var named = new LinkedHashSet<>(rules == null ? Set.<String>of() : rules.superUsers());
        for (var acl : acls.ofType(ResourceType.CLUSTER))
            if (acl.operation() == Operation.ALTER || acl.operation() == Operation.ALL) named.add(acl.principal());
        var namedUsers =
                named.stream().filter(user -> access.passwordsOf(user).stream().anyMatch(isKept));
        // all users that are not named have the same right, so one of them stands for all
        var unnamedUser = access.scramCredentials().keySet().stream()
                .filter(isKept)
                .map(ScramUser::principal)
                .filter(user -> !named.contains(user))
                .limit(1);
        var others = otherPrincipals(image, acls)
                .filter(principal -> access.passwordsOf(principal).stream().noneMatch(isUsable));
        return Stream.concat(Stream.concat(namedUsers, unnamedUser), others)
                .anyMatch(principal -> rules == null || rules.mayChangeRights(acls, principal));
    }

    /// The principals of clients that connect without a password in the metadata. Which of those with a
    /// certificate or a token exist is not known: they count if a setting or an ACL names them.
    private Stream<String> otherPrincipals(ClusterImage image, AclSet acls) {
        var protocols = logins(image).endpoints().map(Endpoint::protocol).toList();
        boolean hasAnonymous = protocols.contains("PLAINTEXT") || protocols.contains("SSL");
        var anonymous = hasAnonymous ? Stream.of(KafkaPrincipal.ANONYMOUS.toString()) : Stream.<String>of();
        if (!protocols.contains("SSL") && !logins(image).existWithoutMetadata()) return anonymous;
        var rules = policy.rules(image);
        var superUsers = rules == null ? Set.<String>of() : rules.superUsers();
        var inAcls = acls.ofType(ResourceType.CLUSTER).stream().map(Acl::principal);
        boolean readsGroups =
                !configs.serverValues(image).get(AccessSettings.GROUPS_CLAIM).isEmpty();
        return Stream.of(anonymous, Stream.of(Acl.ANYONE), superUsers.stream(), inAcls)
                .flatMap(principals -> principals)
                .filter(principal -> readsGroups || !principal.startsWith(Client.GROUP_PREFIX));
    }
}
