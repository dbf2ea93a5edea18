package io.millrace.client.share;

/// What a worker does with messages that it has received.
public sealed interface Acknowledgement {

    /// They are processed.
    record Accept() implements Acknowledgement {}

    /// They are to be delivered again.
    ///
    /// @param delayMs not before this time has passed; [LeaseField#OF_GROUP] for the backoff of the group
    record Release(int delayMs) implements Acknowledgement {}

    /// They can never be processed, and become dead letters.
    record Reject() implements Acknowledgement {}

    /// They take longer.
    ///
    /// @param lockMs from now on; [LeaseField#OF_GROUP] for the lock duration of the group
    record Renew(int lockMs) implements Acknowledgement {}

    /// The offsets have no messages, for example after compaction.
    record Gap() implements Acknowledgement {}
}
