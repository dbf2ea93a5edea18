package io.millrace.coordinator.sharestate;

import org.apache.kafka.common.protocol.Errors;

/// The replies of a [ShareStateMachine].
public sealed interface ShareResponse {

    /// Success, without data.
    record Done() implements ShareResponse {}

    record Found(ShareState state) implements ShareResponse {}

    /// Nothing has changed.
    ///
    /// @param code `INVALID_REQUEST` also if there is no state, as in Kafka
    record Refused(Errors code) implements ShareResponse {}
}
