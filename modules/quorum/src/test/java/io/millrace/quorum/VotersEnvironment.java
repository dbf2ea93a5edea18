package io.millrace.quorum;

import io.millrace.quorum.log.MetadataLog;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// The environment of the voters in [VotersContract]: their disks and the network between them. Promises complete
/// on it as on an event loop.
public interface VotersEnvironment extends Executor, AutoCloseable {

    /// The log of a node, on the same disk every time; not started yet.
    MetadataLog createLog(int node);

    /// Logs that are created from now on keep their leader however busy the machine is.
    default void preventFailover() {}

    /// Disconnects a node from all others, in both directions.
    void isolate(int node);

    /// Reconnects all nodes.
    void heal();

    /// Runs until the condition holds.
    void runUntil(BooleanSupplier condition);

    @Override
    void close();
}
