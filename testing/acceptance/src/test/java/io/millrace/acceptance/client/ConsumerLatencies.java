package io.millrace.acceptance.client;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Measures how long the records of a topic waited, from their timestamp until a member of a group consumed them.
/// Thread-safe.
final class ConsumerLatencies {

    private static final class PartitionState {
        private long nextOffset;
        private long lastTimestampMs;
        private @Nullable Object member;
        private boolean isRevoked;

        /// When the present member consumed its first record. Older records waited for the rebalance.
        private long ownedSinceMs;

        private long maxWaitMs;
    }

    private final PartitionState[] states;
    private final List<String> rebalanceEvents = new ArrayList<>();
    private boolean isRecording;

    ConsumerLatencies(int partitions) {
        states = new PartitionState[partitions];
        for (int i = 0; i < partitions; i++) states[i] = new PartitionState();
    }

    /// Starts the measurement: records that were consumed before are not in [#results].
    synchronized void startRecording() {
        isRecording = true;
    }

    /// `member` has consumed a record. A record that was consumed before is ignored.
    synchronized void onRecord(int partition, long offset, long writtenMs, Object member) {
        var state = states[partition];
        if (offset < state.nextOffset) return;
        long nowMs = System.currentTimeMillis();
        long waitedMs = nowMs - writtenMs;
        if (isRecording) {
            if (!member.equals(state.member)) rebalanceEvents.add("moved " + partition + " " + waitedMs);
            else if (state.isRevoked) rebalanceEvents.add("returned " + partition + " " + waitedMs);
            else if (writtenMs >= state.ownedSinceMs) state.maxWaitMs = Math.max(state.maxWaitMs, waitedMs);
        }
        if (!member.equals(state.member) || state.isRevoked) state.ownedSinceMs = nowMs;
        state.nextOffset = offset + 1;
        state.lastTimestampMs = writtenMs;
        state.member = member;
        state.isRevoked = false;
    }

    synchronized void onRevoked(int partition) {
        states[partition].isRevoked = true;
    }

    /// Whether a record with this timestamp or a later one was consumed from every partition.
    synchronized boolean hasRecordsSince(long timeMs) {
        for (var state : states) if (state.lastTimestampMs < timeMs) return false;
        return true;
    }

    /// The results, one line each:
    ///
    /// - `moved <partition> <ms>`: another member took over the partition; its first record had waited so long
    /// - `returned <partition> <ms>`: the partition was revoked, and assigned to the same member again
    /// - `stayed <partition> <ms>`: for each partition, the longest wait of a record that was written while one
    ///   member owned it
    synchronized List<String> results() {
        var lines = new ArrayList<>(rebalanceEvents);
        for (int i = 0; i < states.length; i++) lines.add("stayed " + i + " " + states[i].maxWaitMs);
        return lines;
    }
}
