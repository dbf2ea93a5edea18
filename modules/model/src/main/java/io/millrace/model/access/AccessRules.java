package io.millrace.model.access;

import io.millrace.model.InsertionOrdered;
import io.millrace.model.access.AccessDecision.ByAcl;
import io.millrace.model.access.AccessDecision.NoAclForResource;
import io.millrace.model.access.AccessDecision.NoMatchingAcl;
import io.millrace.model.access.AccessDecision.SuperUser;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Decides what clients may do, as Kafka's StandardAuthorizer does: super users may do everything, then ACLs that
/// deny count before those that allow, and what no ACL allows is denied.
///
/// @param superUsers               principals that may do everything, such as `User:admin`
/// @param allowsResourcesWithoutAcl whether everybody may use resources for which there is no ACL at all
public record AccessRules(Set<String> superUsers, boolean allowsResourcesWithoutAcl) {

    private static final String UNUSED_NAME = "\0";

    public AccessRules {
        superUsers = InsertionOrdered.copyOf(superUsers);
    }

    /// Decides whether `client` may do `operation` with the resource `type`, `name`.
    public AccessDecision decide(AclSet acls, Client client, Operation operation, ResourceType type, String name) {
        if (isSuperUser(client)) return new SuperUser();
        var ofResource = acls.matching(type, name);
        if (ofResource.isEmpty()) return new NoAclForResource(isOpenWithoutAcl(type));
        AccessDecision decision = new NoMatchingAcl();
        for (var acl : ofResource) {
            if (!acl.appliesTo(client, operation)) continue;
            decision = new ByAcl(acl);
            if (!acl.isAllowing()) break;
        }
        return decision;
    }

    private boolean isSuperUser(Client client) {
        return superUsers.stream().anyMatch(client::hasPrincipal);
    }

    /// The same client with only the groups that can influence a decision. A token may have hundreds of others.
    public Client withRelevantGroups(AclSet acls, Client client) {
        var relevant = new TreeSet<String>();
        for (var group : client.groups()) {
            var principal = Client.principalOf(group);
            if (superUsers.contains(group) || principal.equals(Client.UNKNOWN_GROUPS) || acls.hasUserGroup(principal))
                relevant.add(group);
        }
        return new Client(client.principal(), client.host(), relevant);
    }

    /// Users and delegation tokens are never open: who may use them can act as somebody else.
    private boolean isOpenWithoutAcl(ResourceType type) {
        return allowsResourcesWithoutAcl && type != ResourceType.USER && type != ResourceType.DELEGATION_TOKEN;
    }

    /// Whether a user may change the rights of others, from some address.
    public boolean mayChangeRights(AclSet acls, String principal) {
        var hosts = new LinkedHashSet<>(List.of(""));
        for (var acl : acls.ofType(ResourceType.CLUSTER)) hosts.add(acl.host());
        return hosts.stream()
                .map(host -> new Client(principal, host))
                .anyMatch(
                        client -> decide(acls, client, Operation.ALTER, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME)
                                .isAllowed());
    }

    /// Whether `client` may do `operation` with every resource of this type, whatever its name.
    public boolean isAllowedForAll(AclSet acls, Client client, Operation operation, ResourceType type) {
        if (isSuperUser(client)) return true;
        var ofOtherNames = decide(acls, client, operation, type, UNUSED_NAME);
        if (!ofOtherNames.isAllowed()) return false;
        if (ofOtherNames instanceof ByAcl(var acl) && acl.resources().isForAll())
            return !acls.deniesAny(client, operation, type);
        // Names with the same ACLs have the same decision, so one name for each pattern stands for all.
        var names = acls.ofType(type).stream()
                .map(Acl::resources)
                .map(pattern -> pattern.isPrefix() ? pattern.name() + UNUSED_NAME : pattern.name());
        return names.distinct()
                .allMatch(name -> decide(acls, client, operation, type, name).isAllowed());
    }

    /// Whether there may be a resource of this type with which `client` may do `operation`.
    public boolean isAllowedForAny(AclSet acls, Client client, Operation operation, ResourceType type) {
        if (isSuperUser(client)) return true;
        var allowed = new ArrayList<ResourcePattern>();
        var denied = new ArrayList<ResourcePattern>();
        for (var acl : acls.applyingTo(client, operation, type))
            (acl.isAllowing() ? allowed : denied).add(acl.resources());
        if (denied.stream().anyMatch(ResourcePattern::isForAll)) return false;
        if (isOpenWithoutAcl(type) && !acls.hasAclForAll(type)) return true;
        return allowed.stream().anyMatch(pattern -> denied.stream().noneMatch(other -> other.covers(pattern)));
    }
}
