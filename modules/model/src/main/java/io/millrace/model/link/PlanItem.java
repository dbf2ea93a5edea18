package io.millrace.model.link;

import java.util.Optional;
/// Something at the source of a link, and whether the link copies it.
///
/// @param name      its name at the source; empty if the item stands for all of its kind
/// @param localName its name in this cluster; empty if it is not copied
/// @param note      why it is not copied, or what else to know; may be empty

public record PlanItem(Kind kind, String name, String localName, boolean isCopied, String note) {

    /// Clients and nodes of all releases recognise a hazard by these words, since the encoding has no field for
    /// it.
    private static final String HAZARD = ". WARNING: ";

    public enum Kind {
        TOPIC,
        VIEW,
        SETTING,
        SCHEMAS,
        GROUP,
        SHARE_GROUP,
        ACLS,
        USERS,
        QUOTAS,
        TRANSACTIONAL_IDS,
        DELAYED_RECORDS,
        QUEUE,
        EXCHANGE
    }

    /// Why copying this may harm its source; empty if it is known to be safe.
    public Optional<String> hazard() {
        int start = note.indexOf(HAZARD);
        return start < 0 ? Optional.empty() : Optional.of(note.substring(start + HAZARD.length()));
    }

    /// A note with a [#hazard].
    public static String withHazard(String note, String hazard) {
        return note + HAZARD + hazard;
    }

    public static PlanItem copied(Kind kind, String name, String localName, String note) {
        return new PlanItem(kind, name, localName, true, note);
    }

    public static PlanItem skipped(Kind kind, String name, String reason) {
        return new PlanItem(kind, name, "", false, reason);
    }
}
