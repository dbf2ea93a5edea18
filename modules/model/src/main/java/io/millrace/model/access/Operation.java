package io.millrace.model.access;

import java.util.Locale;
import java.util.Optional;

/// What a client does with a resource.
public enum Operation {
    /// Stands for all others in an ACL.
    ALL(2),
    READ(3),
    WRITE(4),
    CREATE(5),
    DELETE(6),
    ALTER(7),
    DESCRIBE(8),
    /// Requests between brokers.
    CLUSTER_ACTION(9),
    DESCRIBE_CONFIGS(10),
    ALTER_CONFIGS(11),
    IDEMPOTENT_WRITE(12),
    CREATE_TOKENS(13),
    DESCRIBE_TOKENS(14),
    TWO_PHASE_COMMIT(15);

    private final byte code;

    Operation(int code) {
        this.code = (byte) code;
    }

    /// Kafka's number, in requests and on the disk.
    public byte code() {
        return code;
    }

    /// Whether an ACL that allows this operation also allows `other`. Who may read or change a resource may see
    /// it.
    boolean includes(Operation other) {
        if (this == other || this == ALL) return true;
        return switch (other) {
            case DESCRIBE -> this == READ || this == WRITE || this == DELETE || this == ALTER;
            case DESCRIBE_CONFIGS -> this == ALTER_CONFIGS;
            default -> false;
        };
    }

    /// Empty if Kafka 4.4 has no operation with this number.
    public static Optional<Operation> of(int code) {
        for (var operation : values()) if (operation.code == code) return Optional.of(operation);
        return Optional.empty();
    }

    /// As in a sentence: `User:anna may describe configs of topic orders`.
    @Override
    public String toString() {
        return switch (this) {
            case ALL -> "do everything with";
            case CREATE_TOKENS -> "create tokens for";
            case DESCRIBE_TOKENS -> "describe tokens of";
            case DESCRIBE_CONFIGS -> "describe configs of";
            case ALTER_CONFIGS -> "alter configs of";
            case READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE -> name().toLowerCase(Locale.ROOT);
            case CLUSTER_ACTION -> "act as a broker of";
            case IDEMPOTENT_WRITE -> "write idempotently to";
            case TWO_PHASE_COMMIT -> "commit in two phases with";
        };
    }
}
