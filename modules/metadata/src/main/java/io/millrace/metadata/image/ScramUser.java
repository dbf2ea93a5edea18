package io.millrace.metadata.image;

/// A user name with a SCRAM mechanism.
///
/// @param mechanism `SCRAM-SHA-256` or `SCRAM-SHA-512`
public record ScramUser(String name, String mechanism) implements Comparable<ScramUser> {

    public static final String PRINCIPAL_PREFIX = "User:";

    /// The principal of the user, such as `User:anna`.
    public String principal() {
        return PRINCIPAL_PREFIX + name;
    }

    @Override
    public int compareTo(ScramUser other) {
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : mechanism.compareTo(other.mechanism);
    }
}
