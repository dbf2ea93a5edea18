package io.millrace.coordinator.assign;

import java.util.Map;
import java.util.Optional;

/// A server-side assignor, by the name that Kafka's clients use. For consumer groups, every subscribed partition gets
/// exactly one owner among its topic's subscribers.
public enum Assignor {

    /// Balances partition counts. Within that, members keep their partitions, and new owners are in the rack of a
    /// replica.
    UNIFORM("uniform"),

    /// Contiguous partitions of each topic, in the order of the member ids. Equal partition numbers of different
    /// topics go to the same member (co-partitioning).
    RANGE("range"),

    /// For share groups, whose members share partitions: every member has all partitions of its topics, unless the
    /// group is very large.
    SIMPLE("simple");

    private final String kafkaName;

    Assignor(String kafkaName) {
        this.kafkaName = kafkaName;
    }

    public String kafkaName() {
        return kafkaName;
    }

    public static Optional<Assignor> forKafkaName(String kafkaName) {
        for (var assignor : values()) if (assignor.kafkaName.equals(kafkaName)) return Optional.of(assignor);
        return Optional.empty();
    }

    /// The target assignment by member id. It includes members without partitions.
    public Map<String, PartitionSet> assign(GroupSpec spec) {
        return switch (this) {
            case UNIFORM -> new UniformAssignor(spec).assign();
            case RANGE -> RangeAssignor.assign(spec);
            case SIMPLE -> SimpleAssignor.assign(spec);
        };
    }
}
