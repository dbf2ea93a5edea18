package io.millrace.quorum.log;

import io.millrace.metadata.controller.SkippedEpochs;

/// Keeps a quorum that starts without some voters from using terms, epochs and ids again.
///
/// If one of its voters has an older disk, an absent voter may have committed entries that the others lack.
/// Nothing shows that until it returns. So the first leader skips terms, and the controller then skips leader
/// epochs and producer ids: the absent node finds where its logs diverge (docs/decisions/0066).
public final class SkippedTerms {

    /// Elections alone do not leave so many terms without an entry.
    private static final int MIN_GAP = 100;

    private SkippedTerms() {}

    /// The term to skip to. It follows the wall clock, because another majority may have skipped from the same
    /// term earlier.
    public static long after(long term, long wallMs) {
        return Math.max(term + MIN_GAP, SkippedEpochs.clockSeconds(wallMs));
    }

    /// Whether terms were skipped between the last entry of a log and `term`.
    public static boolean areBetween(long lastTerm, long term) {
        return term - lastTerm >= MIN_GAP;
    }
}
