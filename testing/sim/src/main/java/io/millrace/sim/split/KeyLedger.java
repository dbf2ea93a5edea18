package io.millrace.sim.split;

import io.millrace.sim.InvariantViolation;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// What producers have written and what each reader has got. A record is `key=number`; a key has one producer,
/// whose numbers increase.
final class KeyLedger {

    private final Set<String> acknowledged = new LinkedHashSet<>();

    /// By reader, the records in the order of their first deliveries, with their partitions.
    private final Map<String, Map<String, Integer>> deliveries = new TreeMap<>();

    void onAcknowledged(List<String> records) {
        acknowledged.addAll(records);
    }

    void onDelivered(String reader, int partition, String record) {
        deliveriesOf(reader).putIfAbsent(record, partition);
    }

    List<String> missing(String reader) {
        return acknowledged.stream()
                .filter(record -> !deliveriesOf(reader).containsKey(record))
                .toList();
    }

    /// N1: no acknowledged record comes after a later record of its key.
    ///
    /// @param isExcused whether records of this partition may
    void checkOrder(String reader, IntPredicate isExcused) {
        var highest = new HashMap<String, Integer>();
        deliveriesOf(reader).forEach((record, partition) -> {
            if (!acknowledged.contains(record)) return;
            var parts = record.split("=", 2);
            int number = Integer.parseInt(parts[1]);
            int latest = highest.merge(parts[0], number, Math::max);
            if (latest > number && !isExcused.test(partition))
                throw new InvariantViolation(
                        "N1",
                        "%s got %s from partition %d after number %d".formatted(reader, record, partition, latest));
        });
    }

    private Map<String, Integer> deliveriesOf(String reader) {
        return deliveries.computeIfAbsent(reader, _ -> new LinkedHashMap<>());
    }
}
