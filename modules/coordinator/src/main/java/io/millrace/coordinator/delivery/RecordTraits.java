package io.millrace.coordinator.delivery;

/// What the order of deliveries depends on.
///
/// @param key         a hash of the record's key; [#NO_KEY] if it has none
/// @param priority    records with a higher one are delivered first
/// @param expiresAtMs when the record is not delivered any more, on the wall clock; `Long.MAX_VALUE` for never
/// @param dueAtMs     before this time on the wall clock the record is not delivered; or [#DUE]
public record RecordTraits(long offset, long key, int priority, long expiresAtMs, long dueAtMs) {

    public static final long NO_KEY = 0;
    public static final long DUE = Long.MIN_VALUE;

    /// Of a record that is due.
    public RecordTraits(long offset, long key, int priority, long expiresAtMs) {
        this(offset, key, priority, expiresAtMs, DUE);
    }
}
