package io.millrace.model.access;

import io.millrace.model.InsertionOrdered;
import io.millrace.model.access.Acl.Permission;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// The ACLs of a cluster. Immutable; finds those for a resource without reading all.
public final class AclSet {

    public static final AclSet EMPTY = new AclSet(Map.of());

    private final Map<Uuid, Acl> byId;
    private final Map<ResourceType, TypeIndex> indexes = new EnumMap<>(ResourceType.class);
    private final Map<String, List<Acl>> byUserGroup = new HashMap<>();

    /// The ACLs for one type of resources, by the name in their pattern.
    private static final class TypeIndex {

        private final List<Acl> all = new ArrayList<>();
        private final Map<String, List<Acl>> byName = new HashMap<>();
        private final Map<String, List<Acl>> byPrefix = new HashMap<>();
        private final TreeSet<Integer> prefixLengths = new TreeSet<>();

        void add(Acl acl) {
            all.add(acl);
            var pattern = acl.resources();
            (pattern.isPrefix() ? byPrefix : byName)
                    .computeIfAbsent(pattern.name(), _ -> new ArrayList<>())
                    .add(acl);
            if (pattern.isPrefix()) prefixLengths.add(pattern.name().length());
        }

        /// The ACLs that the filter may select, by the name in it.
        List<Acl> candidates(AclFilter filter) {
            var name = filter.name();
            if (name == null) return all;
            return switch (filter.names()) {
                case MATCHING -> matching(name);
                case LITERAL -> byName.getOrDefault(name, List.of());
                case PREFIXED -> byPrefix.getOrDefault(name, List.of());
                case ANY -> {
                    var both = new ArrayList<>(byName.getOrDefault(name, List.of()));
                    both.addAll(byPrefix.getOrDefault(name, List.of()));
                    yield both;
                }
            };
        }

        List<Acl> matching(String name) {
            var found = new ArrayList<>(byName.getOrDefault(name, List.of()));
            if (!name.equals(ResourcePattern.ANY_NAME))
                found.addAll(byName.getOrDefault(ResourcePattern.ANY_NAME, List.of()));
            for (int length : prefixLengths.headSet(name.length(), true))
                found.addAll(byPrefix.getOrDefault(name.substring(0, length), List.of()));
            return found;
        }
    }

    /// @param byId each ACL by its id
    public AclSet(Map<Uuid, Acl> byId) {
        this.byId = InsertionOrdered.copyOf(byId);
        for (var acl : this.byId.values()) {
            indexes.computeIfAbsent(acl.resources().type(), _ -> new TypeIndex())
                    .add(acl);
            if (acl.isForUserGroup())
                byUserGroup
                        .computeIfAbsent(acl.principal(), _ -> new ArrayList<>())
                        .add(acl);
        }
    }

    /// A set to decide with, whose ids have no meaning.
    public static AclSet of(Collection<Acl> acls) {
        var byId = new LinkedHashMap<Uuid, Acl>();
        for (var acl : acls) byId.put(new Uuid(0, byId.size()), acl);
        return new AclSet(byId);
    }

    public Map<Uuid, Acl> byId() {
        return byId;
    }

    /// The ACLs whose pattern matches this resource.
    public List<Acl> matching(ResourceType type, String name) {
        var index = indexes.get(type);
        return index == null ? List.of() : index.matching(name);
    }

    /// The ACLs for resources of this type.
    public List<Acl> ofType(ResourceType type) {
        var index = indexes.get(type);
        return index == null ? List.of() : Collections.unmodifiableList(index.all);
    }

    /// The ACLs for a group of users, such as `Group:finance`.
    public List<Acl> ofUserGroup(String principal) {
        return Collections.unmodifiableList(byUserGroup.getOrDefault(principal, List.of()));
    }

    /// Whether an ACL denies `client` this operation for some resource of this type.
    public boolean deniesAny(Client client, Operation operation, ResourceType type) {
        return ofType(type).stream().anyMatch(acl -> !acl.isAllowing() && acl.appliesTo(client, operation));
    }

    /// Whether an ACL for just this resource, not for a prefix or for all, allows `client` this operation.
    public boolean allowsByName(Client client, Operation operation, ResourceType type, String name) {
        var pattern = ResourcePattern.of(type, name);
        return matching(type, name).stream()
                .anyMatch(
                        acl -> acl.resources().equals(pattern) && acl.isAllowing() && acl.appliesTo(client, operation));
    }

    /// The prefix of a tenant: a user that may do everything with the topics, groups and transactional ids whose
    /// names begin with it. Empty for other users; the first one if there are several.
    public Optional<String> tenantPrefix(String principal) {
        return ofType(ResourceType.TOPIC).stream()
                .filter(acl ->
                        acl.principal().equals(principal) && acl.resources().isPrefix())
                .map(acl -> acl.resources().name())
                .filter(prefix -> Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                        .allMatch(type -> matching(type, prefix).contains(tenantAcl(principal, type, prefix))))
                .findFirst();
    }

    /// The prefix of the user, or else of the first of its groups that is a tenant.
    public Optional<String> tenantPrefix(Client client) {
        return Stream.concat(
                        Stream.of(client.principal()), client.groups().stream().filter(byUserGroup::containsKey))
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
        indexes.forEach((type, index) -> {
            if (filter.type() != null && filter.type() != type) return;
            for (var acl : index.candidates(filter)) if (filter.matches(acl)) found.add(acl);
        });
        return found;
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
