package io.millrace.model.link;

import java.util.Optional;

/// Something about a link that an operator should know.
///
/// @param reason without a capital letter or a full stop
/// @param remedy the command that mends it, or another advice; empty if the link tries again by itself
public record Trouble(String reason, String remedy) {
    /// Clients and nodes of all releases recognise the trouble by these words, since its encoding has no kind.
    private static final String NOT_COPIED = " does not follow its source: ";

    /// A link asks for the schemas by default, and a cluster with a registry of its own is meant to keep that.
    private static final String OWN_SCHEMAS =
            nameTaken("_schemas", "").asOmissionOf("_schemas").reason();

    /// A mirror cannot get its name.
    public static Trouble nameTaken(String topic, String remedy) {
        return new Trouble("this cluster has another topic " + topic, remedy);
    }

    /// Trouble that may pass by itself.
    public static Trouble passing(String reason) {
        return new Trouble(reason, "");
    }

    /// This trouble as the reason why a selected topic or view is not copied, or only in part.
    public Trouble asOmissionOf(String topic) {
        return new Trouble(topic + NOT_COPIED + reason, remedy);
    }

    /// The topic that was given to [#asOmissionOf]; empty for other troubles.
    public Optional<String> uncopiedTopic() {
        if (reason.equals(OWN_SCHEMAS)) return Optional.empty();
        int end = reason.indexOf(' ');
        return reason.startsWith(NOT_COPIED, end) ? Optional.of(reason.substring(0, end)) : Optional.empty();
    }
}
