package io.millrace.model.activity;

import java.util.List;

/// The new partitions of a topic whose records are kept from a consumer group, or were lately.
public record SplitWaitReport(State state, String topic, List<Integer> partitions) {

    /// The name is the code on the wire.
    public enum State {
        WAITING,
        /// The group got the partitions without having committed the earlier records.
        TIMED_OUT,
        /// The last member left before it got them.
        ABANDONED,
        /// The group may read them, but its fetches cannot be told from the fetches of a group that waits.
        SHARED_CLIENT_ID
    }
}
