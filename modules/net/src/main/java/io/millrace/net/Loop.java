package io.millrace.net;

import java.util.concurrent.Executor;

/// A single-threaded executor with timers, on which connections and partitions run.
///
/// Tasks run to completion, one at a time, on the loop's thread. An exception ends only the task that threw it;
/// it is logged and counted.
public interface Loop extends Executor {

    /// Adds a task to the loop's queue, from any thread. Tasks added by one thread run in that order.
    ///
    /// The queue has no limit of its own. Its sources are limited: requests in flight, connections, file I/O.
    ///
    /// @throws java.util.concurrent.RejectedExecutionException when the loop has ended
    @Override
    void execute(Runnable task);

    /// Runs `task` once, after at least `delayNs` nanoseconds; if that is not positive, in the next iteration of
    /// the loop. An idle loop wakes up with the precision of a millisecond. Loop thread only.
    Timer schedule(long delayNs, Runnable task);

    /// Runs `task` once at the end of the current iteration, before its responses are written to sockets. Loop
    /// thread only.
    void atIterationEnd(Runnable task);

    /// Says what the loop does from now on, until its next task, for the report of long iterations. A task that says
    /// nothing is reported by its class. Loop thread only.
    ///
    /// @param activity a text, or a class whose name says it
    default void startActivity(Object activity) {}

    /// The same for a caller that has just read the monotonic clock, which otherwise costs as much as the rest.
    default void startActivity(Object activity, long nowNs) {}

    /// Whether the calling thread is executing an iteration of this loop.
    boolean inEventLoop();

    /// The number of this loop in its process, from 0.
    int index();

    /// A scheduled task.
    interface Timer {

        /// Cancels the task unless it has started. Loop thread only.
        void cancel();
    }
}
