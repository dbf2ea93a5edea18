package io.millrace.client.cost;

import org.jspecify.annotations.Nullable;

/// A sum of which some parts may be unknown.
///
/// @param known the sum of the known parts
record Tally(long known, boolean isComplete) {

    static final Tally UNKNOWN = new Tally(0, false);

    Tally plus(@Nullable Long part) {
        return part == null ? new Tally(known, false) : new Tally(known + part, isComplete);
    }

    boolean isZero() {
        return isComplete && known == 0;
    }

    /// Null if a part is unknown.
    @Nullable
    Long total() {
        return isComplete ? Long.valueOf(known) : null;
    }

    /// Such as `3 records` or `an unknown number of records`.
    ///
    /// @param qualifier precedes a complete number, such as `up to `
    String describe(String qualifier, String noun) {
        if (isComplete) return qualifier + known + " " + noun + (known == 1 ? "" : "s");
        return "an unknown number of " + noun + "s" + (known == 0 ? "" : " (at least " + known + ")");
    }
}
