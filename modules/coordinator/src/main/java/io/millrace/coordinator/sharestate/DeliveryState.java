package io.millrace.coordinator.sharestate;

/// The state of a record for one share group.
public enum DeliveryState {

    /// Can be delivered to a member.
    AVAILABLE(0),

    /// A member has it, until it acknowledges the record or its lock expires. Stored as [#AVAILABLE] with
    /// a [RecordLock].
    ACQUIRED(1),

    /// Processed successfully. Final.
    ACKNOWLEDGED(2),

    /// Not delivered any more, but archived only when it is written to the dead-letter topic. After a failure, the next
    /// leader of the partition writes it again.
    ARCHIVING(3),

    /// Rejected, delivered too often or expired. Final.
    ARCHIVED(4);

    private final byte number;

    DeliveryState(int number) {
        this.number = (byte) number;
    }

    /// The number in Kafka's records and requests.
    public byte number() {
        return number;
    }

    /// Whether the record is never delivered again.
    public boolean isFinal() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }

    /// @throws IllegalArgumentException if there is no such state
    public static DeliveryState of(byte number) {
        for (var state : values()) if (state.number == number) return state;
        throw new IllegalArgumentException("unknown delivery state " + number);
    }
}
