/// # sim.workload.share: simulated share groups and queues
///
/// Members that fetch and acknowledge records, and the checks of what they were given. One thread runs the whole
/// simulation.
///
/// Read [ShareTopicWorkload] first, then [QueueWorkload].
@NullMarked
package io.millrace.sim.workload.share;

import org.jspecify.annotations.NullMarked;
