package io.millrace.model;

/// The clocks of a node. Simulations replace them with simulated time.
public interface Clock {

    /// Nanoseconds from an arbitrary start that never go back: for intervals and deadlines.
    long monotonicNs();

    /// Milliseconds since 1970 by the system clock, which may jump either way: for timestamps.
    long wallMs();

    /// Nanoseconds from an arbitrary start for which the calling thread has run: to limit its work, whatever else
    /// the machine does.
    default long threadCpuNs() {
        return monotonicNs();
    }
}
