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
        RECORDS,
        DEAD_LETTERS,
        DELAYED_RECORDS,
        UNFINISHED_JOBS,
        UNREAD_RECORDS,
        /// A setting puts the records at risk that are written or become old from now on.
        FUTURE_RECORDS,
        OFFSETS,
        REPLICAS,
        /// `apply` prunes what another file of the same owner has declared.
        DECLARATION,
        /// A growth does not keep the order for a client, a group or delayed records.
        ORDER,
        /// A setting that says which records stay gets another value.
        RETENTION,
        /// Any other setting gets another value.
        CHANGE,
        /// A client uses the subject now.
        CLIENT
    }

    /// A loss whose size is unknown is a loss, too.
    public boolean isLoss() {
        return kind != Kind.ORDER && kind != Kind.RETENTION && kind != Kind.CHANGE && kind != Kind.CLIENT;
    }

    /// Such as `loss: topic orders: 200 of 200 records are deleted`.
    public String line() {
        var label = switch (kind) {
            case ORDER -> "order";
            case CLIENT -> "in use";
            default -> isLoss() ? "loss" : "setting";
        };
        return "%s: %s: %s".formatted(label, subject, text);
    }

    Map<String, @Nullable Object> toJson(FieldNames names) {
        return names.object()
                .put("kind", kind.name().toLowerCase(Locale.ROOT))
                .put("loss", isLoss())
                .put("subject", subject)
                .put("count", count)
                .put("text", text)
                .values();
    }
}
