package io.millrace.model.access;

import io.millrace.model.InsertionOrdered;
import java.util.Set;

/// Who sends a request, and from where.
///
/// @param principal type and name of the user, such as `User:anna`
/// @param host      the address, such as `10.0.0.7`
/// @param groups    the principals of the groups in the user's token, such as `Group:finance`. They belong to one
///                  login, and are never stored
public record Client(String principal, String host, Set<String> groups) {

    /// What the principal of a group of users begins with.
    public static final String GROUP_PREFIX = "Group:";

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
}
