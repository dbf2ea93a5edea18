package io.millrace.client.security;

import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.client.ClientException;
import io.millrace.client.Failure;
import io.millrace.config.DeadLetterSettings;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.Collection;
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

    /// Throws if one of two tenants would get the topics of the other, because its prefix is the beginning of the
    /// other prefix. Tenants may share the same prefix. Dead-letter topics count as those of another tenant.
    ///
    /// @param all    the ACLs of the cluster
    /// @param nested how the user says that it is meant
    public static void requireApart(String user, String prefix, Collection<Acl> all, String nested)
            throws ClientException {
        var principal = Acls.principal(user);
        if (DeadLetterSettings.DEFAULT_PREFIX.startsWith(prefix))
            throw new ClientException(new Failure.Conflict(
                    "with the prefix %s, %s could delete the dead letters of all queues".formatted(prefix, principal),
                    "choose another prefix; if it is meant, " + nested));
        var existing = new HashSet<>(all);
        for (var acl : all) {
            var other = acl.resources().name();
            if (!acl.resources().isPrefix() || acl.principal().equals(principal) || other.equals(prefix)) continue;
            boolean isOuter = other.startsWith(prefix);
            if (!(isOuter || prefix.startsWith(other)) || !existing.containsAll(acls(acl.principal(), other))) continue;
            var detail = "with the prefix %s, %s could use the topics of %s, which begin with %s";
            throw new ClientException(new Failure.Conflict(
                    isOuter
                            ? detail.formatted(prefix, principal, acl.principal(), other)
                            : detail.formatted(other, acl.principal(), principal, prefix),
                    "choose prefixes of which neither is the beginning of the other; if it is meant, " + nested));
        }
    }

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
