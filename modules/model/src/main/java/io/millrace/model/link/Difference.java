package io.millrace.model.link;

/// Something that would differ for clients after the cutover of a link.
///
/// @param name   of the topic in this cluster, the group, the setting or the user; may be empty
/// @param reason without a capital letter or a full stop
public record Difference(Kind kind, String name, String reason, String remedy) {

    /// A kind is sent as its position, so new kinds are added at the end.
    public enum Kind {
        /// Something could not be checked.
        UNKNOWN,
        /// A trouble in the status of the link.
        LINK,
        /// Topics or records are not copied.
        TOPIC,
        SETTING,
        GROUP,
        ACLS,
        USER
    }

    public static Difference unknown(String subject, String reason) {
        return new Difference(
                Kind.UNKNOWN, "", subject + " cannot be checked: " + reason, "check again when that is fixed");
    }

    public Trouble trouble() {
        return new Trouble(reason, remedy);
    }
}
