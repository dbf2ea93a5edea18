package io.millrace.model.access;

/// The resources that an ACL is for.
///
/// @param name     the name of one resource, [#ANY_NAME] for all of this type, or the beginning of their names
/// @param isPrefix whether `name` is the beginning of names
public record ResourcePattern(ResourceType type, String name, boolean isPrefix) {

    public static final String ANY_NAME = "*";

    /// One resource, or all if the name is [#ANY_NAME].
    public static ResourcePattern of(ResourceType type, String name) {
        return new ResourcePattern(type, name, false);
    }

    /// All resources whose names begin with `prefix`.
    public static ResourcePattern startingWith(ResourceType type, String prefix) {
        return new ResourcePattern(type, prefix, true);
    }

    public boolean isForAll() {
        return !isPrefix && name.equals(ANY_NAME);
    }

    /// Whether this is a pattern for the resource `type`, `resourceName`.
    public boolean matches(ResourceType resourceType, String resourceName) {
        if (type != resourceType) return false;
        return isPrefix ? resourceName.startsWith(name) : name.equals(resourceName) || isForAll();
    }

    /// Whether this is a pattern for every resource that `other` is for.
    public boolean covers(ResourcePattern other) {
        if (type != other.type) return false;
        if (isForAll()) return true;
        if (other.isForAll()) return false;
        return isPrefix ? other.name.startsWith(name) : !other.isPrefix && name.equals(other.name);
    }

    /// Whether both patterns are for some resource.
    public boolean overlaps(ResourcePattern other) {
        return covers(other) || other.covers(this);
    }

    /// As in a sentence, such as `topic orders` or `every topic that begins with orders-`.
    @Override
    public String toString() {
        if (type == ResourceType.CLUSTER) return type.toString();
        if (isForAll()) return "every " + type;
        return isPrefix ? "every %s that begins with %s".formatted(type, name) : type + " " + name;
    }
}
