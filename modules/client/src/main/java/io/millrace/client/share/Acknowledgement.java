package io.millrace.client.share;

/// What a worker does with messages that it has received.
public sealed interface Acknowledgement {

    /// What went wrong, for the dead letter; empty if the worker does not say.
    default String error() {
        return "";
    }

    /// They are processed.
    record Accept() implements Acknowledgement {}

    /// They are to be delivered again.
    ///
    /// @param delayMs not before this time has passed; [LeaseField#OF_GROUP] for the backoff of the group
    record Release(int delayMs, String error) implements Acknowledgement {}

    /// They can never be processed, and become dead letters.
    record Reject(String error) implements Acknowledgement {}

    /// They take longer.
    ///
    /// @param lockMs from now on; [LeaseField#OF_GROUP] for the length that the lock has
    record Renew(int lockMs) implements Acknowledgement {}

    /// The offsets have no messages, for example after compaction.
    record Gap() implements Acknowledgement {}
}
