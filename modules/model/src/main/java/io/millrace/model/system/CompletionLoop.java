package io.millrace.model.system;

/// An event loop that the kernel can wake when an asynchronous operation has ended. All methods but
/// [#takesCompletions] are for the loop's thread, after that method has returned true.
public interface CompletionLoop {

    /// Whether the caller runs on this loop, the system supports completions, and the loop has time for them. A
    /// busy loop would notice them late.
    boolean takesCompletions();

    /// The `eventfd` that the kernel has to signal.
    int completionDescriptor();

    /// Runs `listener` once, after the next signal, which may belong to another operation.
    void onNextCompletion(Runnable listener);

    /// Runs `task` in the next iteration, after sockets were written, unless the loop ends before.
    void inNextIteration(Runnable task);

    /// Like [#inNextIteration], but the loop first sleeps for `sleepNs` without waking for input, and then reads
    /// what has arrived.
    default void afterSleep(long sleepNs, Runnable task) {
        inNextIteration(task);
    }
}
