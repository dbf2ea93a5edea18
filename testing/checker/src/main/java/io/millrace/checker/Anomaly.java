package io.millrace.checker;

/// The violations that [Checker] and the system tests can find: a correct cluster shows none of them, whatever
/// fails.
public enum Anomaly {
    LOST("R1", "acknowledged, but missing"),
    VANISHED("R6", "read earlier, but missing or at another offset in the end"),
    TWO_AT_ONE_OFFSET("R3", "different records at one offset"),
    DUPLICATE("P2", "duplicated although its producer is idempotent"),
    REORDERED("P1", "after a later record of its producer"),
    FOREIGN("R12", "not written by any client"),
    REFUSED_AND_THERE("P4", "rejected, but in the log"),
    READ_AGAIN("R5", "a consumer read earlier offsets again"),
    SKIPPED("R6", "a consumer skipped existing records"),
    OUT_OF_RANGE("R5", "a consumer got OFFSET_OUT_OF_RANGE at a valid position"),
    WATERMARK_BACK("R5", "the end offset of a partition decreased"),
    COMMIT_LOST("G3", "a group resumed before its committed offset"),
    COMMIT_AHEAD("G3", "a group resumed after its committed offset"),
    REPLICAS_DIFFER("R4", "the replicas have different batches"),
    NOT_HEALED("L3", "no recovery although all faults were healed"),
    SLOW("L3", "recovery took minutes"),
    NODE_ENDED("X5", "a node ended by itself"),
    CLIENT_ENDED("L5", "a client failed and cannot continue");

    /// The violated invariant, as numbered in the list of invariants.
    final String invariant;

    final String text;

    Anomaly(String invariant, String text) {
        this.invariant = invariant;
        this.text = text;
    }
}
