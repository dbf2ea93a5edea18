package io.millrace.coordinator.delivery;

/// Why a record is not delivered any more, although no member has finished it.
public enum DeadReason {
    REJECTED("rejected by a consumer"),
    DELIVERED_TOO_OFTEN("delivered too often without success"),
    EXPIRED("its time to live is over"),

    /// It is not known after another node has become the leader.
    UNKNOWN("rejected, expired or delivered too often");

    private final String text;

    DeadReason(String text) {
        this.text = text;
    }

    /// The reason, for people.
    public String text() {
        return text;
    }
}
