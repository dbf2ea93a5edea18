package io.millrace.model.activity;

import java.util.List;

/// The new partitions of a topic whose records are kept from a consumer group, or were lately.
public record SplitWaitReport(State state, String topic, List<Integer> partitions) {

    /// The position is the code on the wire: never reorder them.
    public enum State {
        WAITING,
        /// The group got the partitions without having committed the earlier records.
        TIMED_OUT,
        /// The last member left before it got them.
        ABANDONED
    }
}
