package io.millrace.model.access;

import io.millrace.model.PersistentTreeMap;
import io.millrace.model.access.Acl.Permission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The ACLs of a cluster. Immutable; finds the ACLs of a resource or a principal without reading all, and shares
/// its memory with the set that it was made from.
public final class AclSet {

    private record Stored(Uuid id, Acl acl) {}

    private static final Comparator<Acl> BY_RESOURCE = ((Comparator<Acl>)
                    (first, second) -> compare(first.resources(), second.resources()))
            .thenComparing(Acl::principal)
            .thenComparing(Acl::host)
            .thenComparing(Acl::operation)
            .thenComparing(Acl::permission);

    private static final Comparator<Acl> BY_PRINCIPAL =
            Comparator.comparing(Acl::principal).thenComparing(BY_RESOURCE);

    public static final AclSet EMPTY = new AclSet(
            PersistentTreeMap.empty(), emptyIndex(BY_RESOURCE), emptyIndex(BY_PRINCIPAL), PersistentTreeMap.empty());

    private final PersistentTreeMap<Uuid, Acl> byId;
    private final PersistentTreeMap<Stored, Acl> byResource;
    private final PersistentTreeMap<Stored, Acl> byPrincipal;

    /// How many ACLs have a prefix of each length.
    private final PersistentTreeMap<Integer, Integer> prefixLengths;

    private AclSet(
            PersistentTreeMap<Uuid, Acl> byId,
            PersistentTreeMap<Stored, Acl> byResource,
            PersistentTreeMap<Stored, Acl> byPrincipal,
            PersistentTreeMap<Integer, Integer> prefixLengths) {
        this.byId = byId;
        this.byResource = byResource;
        this.byPrincipal = byPrincipal;
        this.prefixLengths = prefixLengths;
    }

    private static PersistentTreeMap<Stored, Acl> emptyIndex(Comparator<Acl> order) {
        return PersistentTreeMap.empty(Comparator.comparing(Stored::acl, order).thenComparing(Stored::id));
    }

    private static int compare(ResourcePattern first, ResourcePattern second) {
        if (first.type() != second.type()) return first.type().compareTo(second.type());
        if (first.isPrefix() != second.isPrefix()) return first.isPrefix() ? 1 : -1;
        return first.name().compareTo(second.name());
    }

    /// A set to decide with, whose ids have no meaning.
    public static AclSet of(Collection<Acl> acls) {
        var set = EMPTY;
        for (var acl : acls) set = set.with(new Uuid(0, set.byId.size()), acl);
        return set;
    }

    /// A set in which `id` stands for this ACL.
    public AclSet with(Uuid id, Acl acl) {
        var others = without(id);
        var stored = new Stored(id, acl);
        return new AclSet(
                others.byId.with(id, acl),
                others.byResource.with(stored, acl),
                others.byPrincipal.with(stored, acl),
                others.countPrefix(acl.resources(), 1));
    }

    /// This set if it has no ACL with that id.
    public AclSet without(Uuid id) {
        var acl = byId.get(id);
        if (acl == null) return this;
        var stored = new Stored(id, acl);
        return new AclSet(
                byId.without(id),
                byResource.without(stored),
                byPrincipal.without(stored),
                countPrefix(acl.resources(), -1));
    }

    private PersistentTreeMap<Integer, Integer> countPrefix(ResourcePattern pattern, int change) {
        if (!pattern.isPrefix()) return prefixLengths;
        int length = pattern.name().length();
        int count = prefixLengths.getOrDefault(length, 0) + change;
        return count == 0 ? prefixLengths.without(length) : prefixLengths.with(length, count);
    }

    public Map<Uuid, Acl> byId() {
        return byId;
    }

    /// The ids under which the set has this ACL; empty if it lacks the ACL.
    public List<Uuid> idsOf(Acl acl) {
        return byResource
                .entries(stored -> BY_RESOURCE.compare(stored.acl(), acl))
                .map(entry -> entry.getKey().id())
                .toList();
    }

    /// The ACLs whose pattern matches this resource.
    public List<Acl> matching(ResourceType type, String name) {
        var found = new ArrayList<Acl>();
        for (var pattern : matchingPatterns(type, name)) found.addAll(ofPattern(pattern, null));
        return found;
    }

    private List<ResourcePattern> matchingPatterns(ResourceType type, String name) {
        var patterns = new ArrayList<ResourcePattern>();
        patterns.add(ResourcePattern.of(type, name));
        if (!name.equals(ResourcePattern.ANY_NAME)) patterns.add(ResourcePattern.of(type, ResourcePattern.ANY_NAME));
        for (int length : prefixLengths.keySet()) {
            if (length > name.length()) break;
            patterns.add(ResourcePattern.startingWith(type, name.substring(0, length)));
        }
        return patterns;
    }

    /// @param principal null for all
    private List<Acl> ofPattern(ResourcePattern pattern, @Nullable String principal) {
        return byResource.values(stored -> {
            int side = compare(stored.acl().resources(), pattern);
            return side != 0 || principal == null
                    ? side
                    : stored.acl().principal().compareTo(principal);
        });
    }

    /// Whether an ACL is for every resource of this type.
    boolean hasAclForAll(ResourceType type) {
        var all = ResourcePattern.of(type, ResourcePattern.ANY_NAME);
        return byResource.count(stored -> compare(stored.acl().resources(), all)) > 0;
    }

    /// The ACLs for resources of this type.
    public List<Acl> ofType(ResourceType type) {
        return byResource.values(stored -> stored.acl().resources().type().compareTo(type));
    }

    /// The ACLs for a group of users, such as `Group:finance`.
    public List<Acl> ofUserGroup(String principal) {
        return hasUserGroup(principal) ? byPrincipal.values(rangeOf(principal)) : List.of();
    }

    /// Whether [#ofUserGroup] has an ACL.
    boolean hasUserGroup(String principal) {
        return principal.startsWith(Client.GROUP_PREFIX) && byPrincipal.count(rangeOf(principal)) > 0;
    }

    private static ToIntFunction<Stored> rangeOf(String principal) {
        return stored -> stored.acl().principal().compareTo(principal);
    }

    private List<Acl> ofPrincipal(String principal, ResourceType type) {
        return byPrincipal.values(stored -> {
            int side = stored.acl().principal().compareTo(principal);
            return side != 0 ? side : stored.acl().resources().type().compareTo(type);
        });
    }

    /// The ACLs for resources of this type that decide about an operation of `client`.
    List<Acl> applyingTo(Client client, Operation operation, ResourceType type) {
        var principals = new LinkedHashSet<>(List.of(client.principal(), Acl.ANYONE));
        for (var group : client.groups()) principals.addAll(List.of(group, Client.principalOf(group)));
        // the denials of every group apply to a client whose groups are unknown
        var candidates = principals.contains(Client.UNKNOWN_GROUPS)
                ? ofType(type).stream()
                : principals.stream().flatMap(principal -> ofPrincipal(principal, type).stream());
        return candidates.filter(acl -> acl.appliesTo(client, operation)).toList();
    }

    /// Whether an ACL denies `client` this operation for some resource of this type.
    public boolean deniesAny(Client client, Operation operation, ResourceType type) {
        return applyingTo(client, operation, type).stream().anyMatch(acl -> !acl.isAllowing());
    }

    /// Whether an ACL for just this resource, not for a prefix or for all, allows `client` this operation.
    public boolean allowsByName(Client client, Operation operation, ResourceType type, String name) {
        return ofPattern(ResourcePattern.of(type, name), null).stream()
                .anyMatch(acl -> acl.isAllowing() && acl.appliesTo(client, operation));
    }

    /// The prefix of a tenant: a user that may do everything with the topics, groups and transactional ids whose
    /// names begin with it. Empty for other users; the first in alphabetical order if there are several.
    public Optional<String> tenantPrefix(String principal) {
        return ofPrincipal(principal, ResourceType.TOPIC).stream()
                .filter(acl -> acl.resources().isPrefix())
                .map(acl -> acl.resources().name())
                .filter(prefix -> Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                        .noneMatch(type ->
                                idsOf(tenantAcl(principal, type, prefix)).isEmpty()))
                .findFirst();
    }

    /// The prefix of the user, or else of the first of its groups that is a tenant.
    public Optional<String> tenantPrefix(Client client) {
        return Stream.concat(
                        Stream.of(client.principal()), client.groups().stream().filter(this::hasUserGroup))
                .flatMap(principal -> tenantPrefix(principal).stream())
                .findFirst();
    }

    private static Acl tenantAcl(String principal, ResourceType type, String prefix) {
        return new Acl(
                ResourcePattern.startingWith(type, prefix), principal, Acl.ANY_HOST, Operation.ALL, Permission.ALLOW);
    }

    /// The ACLs that `filter` matches.
    public List<Acl> selectedBy(AclFilter filter) {
        var found = new ArrayList<Acl>();
        for (var type : ResourceType.values()) {
            if (filter.type() != null && filter.type() != type) continue;
            for (var acl : candidates(filter, type)) if (filter.matches(acl)) found.add(acl);
        }
        return found;
    }

    /// The ACLs of one type that the filter may select, by the name and the principal in it.
    private List<Acl> candidates(AclFilter filter, ResourceType type) {
        var name = filter.name();
        var principal = filter.principal();
        if (name == null) return principal == null ? ofType(type) : ofPrincipal(principal, type);
        var patterns = filter.names() == AclFilter.Names.MATCHING
                ? matchingPatterns(type, name)
                : List.of(ResourcePattern.of(type, name), ResourcePattern.startingWith(type, name));
        return patterns.stream()
                .flatMap(pattern -> ofPattern(pattern, principal).stream())
                .toList();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AclSet set && byId.equals(set.byId);
    }

    @Override
    public int hashCode() {
        return byId.hashCode();
    }

    @Override
    public String toString() {
        return byId.toString();
    }
}
