package io.millrace.coordinator.txn;

import java.util.Comparator;

/// A partition in a transaction, identified by topic name as in Kafka's records.
public record TxnPartition(String topic, int partition) implements Comparable<TxnPartition> {

    private static final Comparator<TxnPartition> ORDER =
            Comparator.comparing(TxnPartition::topic).thenComparingInt(TxnPartition::partition);

    @Override
    public int compareTo(TxnPartition other) {
        return ORDER.compare(this, other);
    }
}
