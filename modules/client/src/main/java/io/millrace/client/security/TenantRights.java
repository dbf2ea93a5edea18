package io.millrace.client.security;

import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The rights of a tenant: a user that may do everything with the topics, groups and transactional ids whose names
/// begin with a prefix. They are ordinary ACLs, which Kafka's tools show too.
public final class TenantRights {

    private static final List<ResourceType> TYPES = List.of(TOPIC, GROUP, TRANSACTIONAL_ID);

    private static final String USER = "User:";

    private TenantRights() {}

    /// Warns if the names of another tenant may begin with the prefix, too; otherwise empty.
    public static String warning(String prefix) {
        return Character.isLetterOrDigit(prefix.charAt(prefix.length() - 1))
                ? "names such as %s2 begin with %s, too; a prefix that ends with . or - keeps tenants apart"
                        .formatted(prefix, prefix)
                : "";
    }

    public static List<Acl> acls(String user, String prefix) {
        var principal = Acls.principal(user);
        return TYPES.stream()
                .map(type -> ResourcePattern.startingWith(type, prefix))
                .map(resources -> new Acl(resources, principal, Acl.ANY_HOST, Operation.ALL, Permission.ALLOW))
                .toList();
    }

    /// @param all the ACLs of the cluster
    public static SortedMap<String, SortedSet<String>> prefixes(List<Acl> all) {
        var existing = new HashSet<>(all);
        var byUser = new TreeMap<String, SortedSet<String>>();
        for (var acl : all) {
            var resources = acl.resources();
            if (!resources.isPrefix()
                    || resources.type() != TOPIC
                    || !acl.principal().startsWith(USER)) continue;
            var user = acl.principal().substring(USER.length());
            if (existing.containsAll(acls(acl.principal(), resources.name())))
                byUser.computeIfAbsent(user, _ -> new TreeSet<>()).add(resources.name());
        }
        return byUser;
    }
}
