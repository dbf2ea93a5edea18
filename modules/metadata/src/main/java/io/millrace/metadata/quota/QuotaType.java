package io.millrace.metadata.quota;

import java.util.Arrays;
import java.util.Optional;

/// A limit that Kafka's quotas have: what it counts, and its valid values.
public enum QuotaType {

    /// Bytes of Produce requests per second.
    PRODUCER_BYTE_RATE("producer_byte_rate", Values.WHOLE, (double) Long.MAX_VALUE),

    /// Bytes of records in Fetch responses per second.
    CONSUMER_BYTE_RATE("consumer_byte_rate", Values.WHOLE, (double) Long.MAX_VALUE),

    /// The time that requests take, in percent of one thread.
    REQUEST_PERCENTAGE("request_percentage", Values.ANY, Double.MAX_VALUE),

    /// Partitions created or deleted per second.
    CONTROLLER_MUTATION_RATE("controller_mutation_rate", Values.ANY, Double.MAX_VALUE),

    /// New connections from an IP address per second.
    CONNECTION_CREATION_RATE("connection_creation_rate", Values.WHOLE, Integer.MAX_VALUE);

    /// Whether a limit may be a fraction.
    private enum Values {
        WHOLE,
        ANY
    }

    /// Kafka's tools send limits as floating-point numbers.
    private static final double ROUNDING_ERROR = 1e-6;

    private final String label;
    private final Values values;
    private final double max;

    QuotaType(String label, Values values, double max) {
        this.label = label;
        this.values = values;
        this.max = max;
    }

    /// The type with this name in Kafka.
    public static Optional<QuotaType> find(String name) {
        return Arrays.stream(values()).filter(type -> type.label.equals(name)).findFirst();
    }

    /// The name in Kafka.
    public String label() {
        return label;
    }

    /// Whether it limits IP addresses; the others limit users and client ids.
    public boolean isForIp() {
        return this == CONNECTION_CREATION_RATE;
    }

    /// Why this is no valid limit, in the words of Kafka; empty if it is one.
    public String findProblem(double limit) {
        if (Double.isNaN(limit) || Double.isInfinite(limit)) return "Quota " + label + " must be a finite number";
        if (limit <= 0) return "Quota " + label + " must be greater than 0";
        if (values == Values.ANY) return "";
        if (limit > max)
            return "Proposed value for %s is too large for %s."
                    .formatted(label, max == Integer.MAX_VALUE ? "an INT" : "a LONG");
        return Math.abs(Math.rint(limit) - limit) > ROUNDING_ERROR ? label + " cannot be a fractional value." : "";
    }
}
