package io.millrace.coordinator.delivery;

/// What the order of deliveries depends on.
///
/// @param key         a hash of the record's key; [#NO_KEY] if it has none
/// @param priority    records with a higher one are delivered first
/// @param expiresAtMs when the record is not delivered any more, on the wall clock; `Long.MAX_VALUE` for never
public record RecordTraits(long offset, long key, int priority, long expiresAtMs) {

    public static final long NO_KEY = 0;
}
