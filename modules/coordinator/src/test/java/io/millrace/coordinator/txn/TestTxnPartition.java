package io.millrace.coordinator.txn;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A partition for transaction tests: its open values, and the committed and aborted ones.
final class TestTxnPartition {

    private final Map<Long, Short> epochs = new HashMap<>();
    private final Map<Long, List<String>> open = new HashMap<>();
    final List<String> committed = new ArrayList<>();
    final List<String> aborted = new ArrayList<>();

    boolean isFenced(ProducerIdAndEpoch by) {
        return epochs.getOrDefault(by.id(), (short) -1) > by.epoch();
    }

    /// A write during an open transaction of an earlier epoch belongs to another transaction, whose marker is
    /// still on its way.
    boolean isOpenFor(ProducerIdAndEpoch by) {
        return open.containsKey(by.id()) && epochs.getOrDefault(by.id(), (short) -1) == by.epoch();
    }

    boolean hasOpen() {
        return !open.isEmpty();
    }

    /// A value that exists already is a duplicate.
    void append(ProducerIdAndEpoch by, String value) {
        epochs.put(by.id(), by.epoch());
        var values = open.computeIfAbsent(by.id(), _ -> new ArrayList<>());
        if (!values.contains(value)) values.add(value);
    }

    /// Accepts a marker only from a new epoch: a duplicate cannot end the next transaction.
    void end(ProducerIdAndEpoch by, boolean commit) {
        if (epochs.getOrDefault(by.id(), (short) -1) >= by.epoch()) return;
        epochs.put(by.id(), by.epoch());
        var values = open.remove(by.id());
        if (values != null) (commit ? committed : aborted).addAll(values);
    }
}
