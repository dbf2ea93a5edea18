package io.millrace.model.access;

import java.util.Optional;

/// A rule that allows or denies a user an operation on resources.
///
/// @param principal type and name of a user or a group, such as `User:anna` or `Group:finance`; [#ANYONE] for all
/// @param host      the address that the user connects from; [#ANY_HOST] for all
public record Acl(
        ResourcePattern resources, String principal, String host, Operation operation, Permission permission) {

    public static final String ANYONE = "User:*";
    public static final String ANY_HOST = "*";

    /// What an ACL does.
    public enum Permission {
        DENY(2),
        ALLOW(3);

        private final byte code;

        Permission(int code) {
            this.code = (byte) code;
        }

        /// Kafka's number, in requests and on the disk.
        public byte code() {
            return code;
        }

        /// Empty if Kafka has no permission with this number.
        public static Optional<Permission> of(int code) {
            for (var permission : values()) if (permission.code == code) return Optional.of(permission);
            return Optional.empty();
        }
    }

    /// Whether the principal is a group of users.
    public boolean isForUserGroup() {
        return principal.startsWith(Client.GROUP_PREFIX);
    }

    public boolean isAllowing() {
        return permission == Permission.ALLOW;
    }

    /// Whether this ACL decides about an operation of `client` on its resources.
    ///
    /// Only permissions include other operations: who is denied to read may still see the resource.
    boolean appliesTo(Client client, Operation requested) {
        boolean isNamed = client.hasPrincipal(principal)
                || principal.equals(ANYONE)
                || (!isAllowing() && isForUserGroup() && client.hasDenyOnly(principal));
        if (!isNamed) return false;
        if (!host.equals(ANY_HOST) && !host.equals(client.host())) return false;
        return isAllowing() ? operation.includes(requested) : operation == requested || operation == Operation.ALL;
    }

    /// As a sentence, such as `User:anna may read topic orders`.
    @Override
    public String toString() {
        var from = host.equals(ANY_HOST) ? "" : " from " + host;
        return "%s %s %s %s%s".formatted(principal, isAllowing() ? "may" : "must not", operation, resources, from);
    }
}
