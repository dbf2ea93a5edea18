/// # sim.workload.group: simulated consumer groups
///
/// Members of both rebalance protocols, groups that copy a topic exactly once, and the checks of their assignments
/// and offsets. One thread runs the whole simulation.
///
/// Read [ConsumerGroupWorkload] first, then [GroupChecker].
@NullMarked
package io.millrace.sim.workload.group;

import org.jspecify.annotations.NullMarked;
