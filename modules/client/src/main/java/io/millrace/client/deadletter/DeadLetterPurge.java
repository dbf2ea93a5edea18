package io.millrace.client.deadletter;

import io.millrace.client.deadletter.DeadLetterStates.State;
import java.util.Map;
import java.util.TreeMap;

/// Decides up to where the dead letters of each partition are deleted: up to the first that has to stay.
///
/// The caller reads the whole topic, and calls [#add] for each dead letter. Not thread-safe.
public final class DeadLetterPurge {

    /// The dead letters of a partition that are deleted.
    ///
    /// @param end     the offset after the last one
    /// @param isFinal whether one that has to stay was found
    private record Prefix(long end, long count, boolean isFinal) {}

    private static final Prefix EMPTY = new Prefix(0, 0, false);

    private final String topic;
    private final boolean isRedrivenOnly;
    private final long beforeMs;
    private final DeadLetterStates states;
    private final Map<Integer, Prefix> prefixes = new TreeMap<>();

    /// @param topic          the dead-letter topic
    /// @param isRedrivenOnly whether only those are deleted that were sent back, and duplicates
    /// @param beforeMs       only those are deleted that were written before this time, in milliseconds since 1970
    /// @param states         of its dead letters
    public DeadLetterPurge(String topic, boolean isRedrivenOnly, long beforeMs, DeadLetterStates states) {
        this.topic = topic;
        this.isRedrivenOnly = isRedrivenOnly;
        this.beforeMs = beforeMs;
        this.states = states;
    }

    public void add(DeadLetter letter) {
        var prefix = prefixes.getOrDefault(letter.partition(), EMPTY);
        if (!prefix.isFinal() && !mustStay(letter)) {
            prefixes.put(letter.partition(), new Prefix(letter.record().offset() + 1, prefix.count() + 1, false));
            return;
        }
        prefixes.put(letter.partition(), new Prefix(prefix.end(), prefix.count(), true));
        if (letter.state() == State.DUPLICATE) keepFirst(letter);
    }

    private boolean mustStay(DeadLetter letter) {
        return DeadLetterSelection.isOrdinary(topic, letter.origin())
                || letter.record().timestampMs() >= beforeMs
                || (isRedrivenOnly && letter.state() == State.WAITING);
    }

    /// A duplicate stays. If its record was sent, the dead letter that was sent has to stay too: without it, the
    /// next redrive would send the duplicate.
    private void keepFirst(DeadLetter duplicate) {
        var first = states.firstAbout(duplicate);
        if (first == null || !first.isSent()) return;
        prefixes.computeIfPresent(
                first.partition(),
                (_, prefix) ->
                        first.offset() < prefix.end() ? new Prefix(first.offset(), first.index(), true) : prefix);
    }

    /// For each partition with records to delete, the offset up to which they are deleted, exclusive.
    public Map<Integer, Long> ends() {
        var ends = new TreeMap<Integer, Long>();
        prefixes.forEach((partition, prefix) -> {
            if (prefix.count() > 0) ends.put(partition, prefix.end());
        });
        return ends;
    }

    /// How many dead letters are deleted.
    public long count() {
        return prefixes.values().stream().mapToLong(Prefix::count).sum();
    }
}
