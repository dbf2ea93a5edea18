package io.millrace.coordinator.delivery;

import java.util.Optional;

/// What a member did with a record.
public enum AcknowledgeType {

    /// There is no record at this offset, for example after compaction.
    GAP(0),

    /// Processed successfully.
    ACCEPT(1),

    /// Not processed; it can be delivered again.
    RELEASE(2),

    /// Cannot be processed; it is not delivered again.
    REJECT(3),

    /// Still being processed: the member keeps it for longer (KIP-1222).
    RENEW(4);

    private static final AcknowledgeType[] BY_NUMBER = values();

    private final byte number;

    AcknowledgeType(int number) {
        this.number = (byte) number;
    }

    /// The number in requests.
    public byte number() {
        return number;
    }

    /// Empty if there is no such type.
    public static Optional<AcknowledgeType> of(byte number) {
        return 0 <= number && number < BY_NUMBER.length ? Optional.of(BY_NUMBER[number]) : Optional.empty();
    }
}
