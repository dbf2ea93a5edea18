/// # sim.workload.expiry: simulated clients whose state expires
///
/// Producers, transactions and offsets that are idle for longer than the timers of a run. One thread runs the
/// whole simulation.
///
/// Read [ExpiryWorkload] first.
@NullMarked
package io.millrace.sim.workload.expiry;

import org.jspecify.annotations.NullMarked;
