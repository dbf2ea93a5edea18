package io.millrace.model.access;

import io.millrace.model.access.Acl.Permission;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Selects ACLs by their fields. A field that is null does not matter.
///
/// @param name  the name in the pattern; with [Names#MATCHING] that of a resource
/// @param names which patterns are selected
public record AclFilter(
        @Nullable ResourceType type,
        @Nullable String name,
        Names names,
        @Nullable String principal,
        @Nullable String host,
        @Nullable Operation operation,
        @Nullable Permission permission) {

    /// Which patterns a filter selects.
    public enum Names {
        /// All with the name of the filter.
        ANY(1),

        /// All that match the resource with the name of the filter.
        MATCHING(2),

        /// Those for one resource or for all, with the name of the filter.
        LITERAL(3),

        /// Those for all resources that begin with the name of the filter.
        PREFIXED(4);

        private final byte code;

        Names(int code) {
            this.code = (byte) code;
        }

        /// Kafka's number of this pattern type.
        public byte code() {
            return code;
        }

        /// Empty if Kafka has no pattern type with this number.
        public static Optional<Names> of(int code) {
            for (var names : values()) if (names.code == code) return Optional.of(names);
            return Optional.empty();
        }
    }

    public boolean matches(Acl acl) {
        return isNullOrEqual(type, acl.resources().type())
                && matches(acl.resources())
                && isNullOrEqual(principal, acl.principal())
                && isNullOrEqual(host, acl.host())
                && isNullOrEqual(operation, acl.operation())
                && isNullOrEqual(permission, acl.permission());
    }

    private boolean matches(ResourcePattern pattern) {
        return switch (names) {
            case ANY -> isNullOrEqual(name, pattern.name());
            case MATCHING -> name == null || pattern.matches(pattern.type(), name);
            case LITERAL -> !pattern.isPrefix() && isNullOrEqual(name, pattern.name());
            case PREFIXED -> pattern.isPrefix() && isNullOrEqual(name, pattern.name());
        };
    }

    private static boolean isNullOrEqual(@Nullable Object wanted, Object found) {
        return wanted == null || wanted.equals(found);
    }
}
