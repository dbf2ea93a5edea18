package io.millrace.model.access;

import java.util.Locale;
import java.util.Optional;

/// What access can be controlled for.
public enum ResourceType {
    TOPIC(2),
    GROUP(3),
    /// The cluster itself. Its only name is [#CLUSTER_NAME].
    CLUSTER(4),
    TRANSACTIONAL_ID(5),
    DELEGATION_TOKEN(6),
    /// A user for whom others create delegation tokens.
    USER(7);

    public static final String CLUSTER_NAME = "kafka-cluster";

    private final byte code;

    ResourceType(int code) {
        this.code = (byte) code;
    }

    /// Kafka's number, in requests and on the disk.
    public byte code() {
        return code;
    }

    /// Empty if Kafka 4.4 has no resources with this number.
    public static Optional<ResourceType> of(int code) {
        for (var type : values()) if (type.code == code) return Optional.of(type);
        return Optional.empty();
    }

    /// As in a sentence, such as `transactional id`.
    @Override
    public String toString() {
        return this == CLUSTER ? "the cluster" : name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
