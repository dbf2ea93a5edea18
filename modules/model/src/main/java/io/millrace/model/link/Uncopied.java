package io.millrace.model.link;

/// Records or offsets that a link selects, and that only its source has or may have.
///
/// @param subject such as `topic orders`
/// @param text    without a capital letter or a full stop
/// @param count   of the records or offsets, or [#UNKNOWN]. Records are counted by their offsets
public record Uncopied(String subject, String text, long count) {

    public static final long UNKNOWN = -1;

    /// So many records are missing here.
    public static Uncopied records(String subject, long count) {
        return new Uncopied(subject, count == 1 ? "1 record is not copied" : count + " records are not copied", count);
    }

    /// Nobody can tell whether anything is missing.
    public static Uncopied unknown(String link, String reason) {
        return new Uncopied("link " + link, "whether everything is copied cannot be told: " + reason, UNKNOWN);
    }
}
