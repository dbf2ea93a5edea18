package io.millrace.cli.acl;

import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CommandException;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Acl.Permission;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.internals.Topic;

/// The rights of a tenant: a user that may do everything with the topics, groups and transactional ids whose names
/// begin with a prefix. They are ordinary ACLs, which Kafka's tools show too.
public final class TenantRights {

    private static final List<ResourceType> TYPES = List.of(TOPIC, GROUP, TRANSACTIONAL_ID);

    private static final String USER = "User:";

    private TenantRights() {}

    /// @param text the prefix; a `*` at the end is left out, because other commands write `acme.*`
    public static String parsePrefix(String text) throws CommandException {
        var prefix = text.endsWith("*") ? text.substring(0, text.length() - 1) : text;
        if (prefix.isEmpty()) throw CommandException.usage("the prefix is empty; use one such as acme.");
        if (!Topic.isValid(prefix + "x"))
            throw CommandException.usage(
                    "no topic name can begin with '%s': use letters, digits, '.', '_' and '-'".formatted(prefix));
        if (prefix.equals("_") || prefix.startsWith("__"))
            throw CommandException.usage("'%s' is also the beginning of the cluster's own topics, such as %s"
                    .formatted(prefix, Topic.GROUP_METADATA_TOPIC_NAME));
        return prefix;
    }

    /// Warns if the names of another tenant may begin with the prefix, too; otherwise empty.
    public static String warning(String prefix) {
        return Character.isLetterOrDigit(prefix.charAt(prefix.length() - 1))
                ? "names such as %s2 begin with %s, too; a prefix that ends with . or - keeps tenants apart"
                        .formatted(prefix, prefix)
                : "";
    }

    static List<Acl> acls(String user, String prefix) {
        return TYPES.stream()
                .map(type -> new Acl(
                        ResourcePattern.startingWith(type, prefix),
                        AclBindings.principal(user),
                        Acl.ANY_HOST,
                        Operation.ALL,
                        Permission.ALLOW))
                .toList();
    }

    /// Gives a user these rights.
    public static void add(Admin admin, String user, String prefix) throws Exception {
        var bindings = acls(user, prefix).stream().map(AclBindings::of).toList();
        AdminCommand.await(admin.createAcls(bindings).all());
    }

    /// The prefixes of each tenant, by user. Empty if the cluster has no access control, or this client may not
    /// see the ACLs.
    public static SortedMap<String, SortedSet<String>> read(Admin admin) throws Exception {
        try {
            return prefixes(AclBindings.read(admin));
        } catch (SecurityDisabledException | AuthorizationException _) {
            return new TreeMap<>();
        }
    }

    /// @param all the ACLs of the cluster
    static SortedMap<String, SortedSet<String>> prefixes(List<Acl> all) {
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

    /// Takes these rights from a user. Other ACLs of the user stay.
    public static void remove(Admin admin, String user, Set<String> prefixes) throws Exception {
        var filters = prefixes.stream()
                .flatMap(prefix -> acls(user, prefix).stream())
                .map(acl -> AclBindings.of(acl).toFilter())
                .toList();
        if (!filters.isEmpty()) AdminCommand.await(admin.deleteAcls(filters).all());
    }
}
