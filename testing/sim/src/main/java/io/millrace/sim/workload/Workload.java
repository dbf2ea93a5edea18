package io.millrace.sim.workload;

/// Something that clients of a simulated cluster do during a run. Each implementation is registered in
/// `Workloads`.
public interface Workload {

    /// Starts the clients. They continue by themselves, on their event loops.
    void start();

    /// The faults have ended: completes pending work, and starts nothing new.
    void finish();

    /// Whether everything is complete.
    boolean isFinished();
}
