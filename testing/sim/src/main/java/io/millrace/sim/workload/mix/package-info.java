/// # sim.workload.mix: which workloads a run has
///
/// A seed chooses the workloads that run together. Used by `sim.cluster`. One thread runs the whole simulation.
///
/// Read [Workloads] first.
@NullMarked
package io.millrace.sim.workload.mix;

import org.jspecify.annotations.NullMarked;
