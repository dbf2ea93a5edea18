package io.millrace.replica.host;

import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/// The partition log that a [StateMachineHost] writes to. Called on the partition's loop only.
public interface StateMachineLog<R> {

    /// `NONE` while this node leads the partition and may respond to requests for it, else the error for the
    /// response.
    Errors checkAvailable();

    /// The time by which the state machine decides, in milliseconds since 1970. It survives restarts and changes
    /// of the leader, and does not jump with the wall clock.
    long nowMs();

    /// `NONE` while a write can be expected to succeed (enough replicas in sync, space on the disk), else the
    /// error for commands that have to write something.
    Errors checkWrite();

    /// Appends everything in order, or fails. The log decides whether it becomes one batch or several, but a
    /// decision should not be split.
    ///
    /// @param decisions the durable records of each decision that has some
    /// @return the log end offset afterwards
    /// @throws IOException the disk failed. The host is closed then, and the partition has to go offline.
    long append(List<List<R>> decisions) throws IOException;

    /// The size of what the last [#append] has written.
    default long lastAppendBytes() {
        return 0;
    }

    /// One past the last record of the log.
    long endOffset();

    /// There is something to write, for the first time since the last [StateMachineHost#flush]: call that at the
    /// end of this event loop iteration.
    void onFlushNeeded();

    /// The host has failed and closed itself. A new one has to replay the log.
    void onHostFailed();

    /// The host has closed itself because an invariant does not hold. The partition has to go offline.
    void onBrokenInvariant(String violation);

    /// `record` was applied to the state machine, durable or not. Not called during replay.
    default void onApplied(R record) {}
}
