package io.millrace.faults;

import io.millrace.checker.Event;
import io.millrace.checker.RecordId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Measures for how long partitions could not be written. For each round and partition this is the longest
/// time between two acknowledgements that overlaps the round.
final class OutageWindows implements Event.Listener {

    private final int producer;
    private final List<FaultRound> rounds;
    private final Map<Integer, Long> lastAckNs = new HashMap<>();
    private final List<Map<Integer, Long>> longestNs = new ArrayList<>();

    /// @param producer the number of the producer whose acknowledgements are evaluated
    OutageWindows(int producer, List<FaultRound> rounds) {
        this.producer = producer;
        this.rounds = rounds;
        for (int i = 0; i < rounds.size(); i++) longestNs.add(new HashMap<>());
    }

    @Override
    public void onEvent(int history, Event event) {
        if (event instanceof Event.Acked(long atNs, int partition, long id, var _)
                && RecordId.producer(id) == producer) {
            onWritable(partition, atNs);
        }
    }

    /// Ends the measurement when the client stops: partitions without an acknowledgement until `atNs` had an
    /// outage until then.
    void close(long atNs) {
        for (int partition : List.copyOf(lastAckNs.keySet())) onWritable(partition, atNs);
    }

    /// The longest outage in this round, by partition.
    Map<Integer, Long> longestNs(int round) {
        return Map.copyOf(longestNs.get(round));
    }

    private void onWritable(int partition, long atNs) {
        Long previous = lastAckNs.put(partition, atNs);
        if (previous == null) return;
        for (int i = rounds.size() - 1; i >= 0 && rounds.get(i).recoveredNs() > previous; i--) {
            if (rounds.get(i).startNs() < atNs) longestNs.get(i).merge(partition, atNs - previous, Math::max);
        }
    }
}
