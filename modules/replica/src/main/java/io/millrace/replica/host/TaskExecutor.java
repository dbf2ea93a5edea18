package io.millrace.replica.host;

import io.millrace.model.Promise;
import io.millrace.model.statemachine.BackgroundTask;

/// Runs the background tasks of a state machine: work outside of its partition, such as requests to other nodes.
/// Called on the loop of the partition's shard.
public interface TaskExecutor<C> {

    /// Starts a task. The promise must complete at some time, on this loop, with the command that passes the
    /// outcome to the state machine.
    Promise<C> run(BackgroundTask<C> task);
}
