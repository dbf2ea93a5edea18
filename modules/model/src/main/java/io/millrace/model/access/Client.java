package io.millrace.model.access;

import io.millrace.model.InsertionOrdered;
import java.util.Set;

/// Who sends a request, and from where.
///
/// @param principal type and name of the user, such as `User:anna`
/// @param host      the address, such as `10.0.0.7`
/// @param groups    the principals of the groups in the user's token, such as `Group:finance`. A login with a
///                  delegation token has [#denyOnly] groups
public record Client(String principal, String host, Set<String> groups) {

    /// What the principal of a group of users begins with.
    public static final String GROUP_PREFIX = "Group:";

    /// Stands for the groups of a user if they are not known.
    public static final String UNKNOWN_GROUPS = "*";

    private static final String DENY_ONLY_PREFIX = "DenyOnly:";

    public Client {
        groups = InsertionOrdered.copyOf(groups);
    }

    /// A user without groups.
    public Client(String principal, String host) {
        this(principal, host, Set.of());
    }

    /// Whether `name` is the principal of the user, or of a group of the user.
    public boolean hasPrincipal(String name) {
        return principal.equals(name) || groups.contains(name);
    }

    /// A group whose denials apply to a client, but whose permissions do not.
    ///
    /// @param group its principal, or [#UNKNOWN_GROUPS] for the denials of all groups
    public static String denyOnly(String group) {
        return DENY_ONLY_PREFIX + group;
    }

    /// The principal of a group, which may be [#denyOnly].
    static String principalOf(String group) {
        return group.startsWith(DENY_ONLY_PREFIX) ? group.substring(DENY_ONLY_PREFIX.length()) : group;
    }

    boolean hasDenyOnly(String group) {
        return groups.contains(denyOnly(group)) || groups.contains(denyOnly(UNKNOWN_GROUPS));
    }
}
