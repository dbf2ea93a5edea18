package io.millrace.client.plan;

import io.millrace.client.FieldNames;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One thing that a [Plan] takes away or affects.
///
/// @param subject such as `topic orders`
/// @param text    what happens to the subject, as part of a sentence
/// @param count   how many there are; null if that is unknown, or if the kind has no number
public record Cost(
        Kind kind, String subject, String text, @Nullable Long count) {

    /// In the order of the output.
    public enum Kind {
        /// A deletion cannot be undone now, although the cluster has an object store for that.
        UNDO,
        /// A link leaves records or offsets behind, or takes messages that are not meant for it.
        UNCOPIED,
        /// The schema registry loses its topic, or records of it.
        SCHEMAS,
        RECORDS,
        DEAD_LETTERS,
        DELAYED_RECORDS,
        UNFINISHED_JOBS,
        UNREAD_RECORDS,
        /// A setting soon takes the records that are left, and those that are written from now on.
        FUTURE_RECORDS,
        OFFSETS,
        /// Access control refuses a client that is connected now.
        ACCESS,
        /// `apply` prunes what another file of the same owner has declared. This is the last kind of loss.
        DECLARATION,
        /// A disk quota stops producers at once.
        WRITES,
        /// A topic keeps its records on fewer nodes.
        REPLICAS,
        /// A growth does not keep the order for a client, a group or delayed records.
        ORDER,
        /// A setting that says which records stay gets another value.
        RETENTION,
        /// Any other setting gets another value.
        CHANGE,
        /// A client uses the subject now.
        CLIENT;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The cost of the kind [Kind#UNDO].
    public static Cost ofMissingUndo(String topic, String reason) {
        return new Cost(Kind.UNDO, "topic " + topic, "the deletion cannot be undone now: " + reason, null);
    }

    /// A loss whose size is unknown is a loss, too.
    public boolean isLoss() {
        return kind.compareTo(Kind.DECLARATION) <= 0;
    }

    /// Such as `loss: topic orders: 200 of 200 records are deleted`.
    public String line() {
        var label = switch (kind) {
            case ACCESS -> "refused";
            case ORDER -> "order";
            case WRITES -> "stop";
            case CLIENT -> "in use";
            default -> isLoss() ? "loss" : "setting";
        };
        return "%s: %s: %s".formatted(label, subject, text);
    }

    Map<String, @Nullable Object> toJson(FieldNames names) {
        return names.object()
                .put("kind", kind.label())
                .put("loss", isLoss())
                .put("subject", subject)
                .put("count", count)
                .put("text", text)
                .values();
    }
}
