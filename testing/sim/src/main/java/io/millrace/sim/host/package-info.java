/// # sim.host: the machines, network and Raft quorum of a simulated cluster
///
/// - **Time**: [EventQueue] runs all events in order; [HostClock] and [HostSpeed] make hosts differ.
/// - **Machines**: [Host] has a disk and runs one [HostProcess] at a time, with [HostLoop]s and file threads.
/// - **Network**: [HostNetwork] connects processes, and delays and breaks the connections.
/// - **Metadata log**: [SimRaft] is the quorum, [SimMetadataLog] one voter's view of it.
/// - **Shared**: [SimulationContext] holds the above, and [StateChecker] compares the state of nodes.
///
/// Used by [io.millrace.sim.cluster] and [io.millrace.sim.workload], on one thread. Read [SimulationContext]
/// first.
@NullMarked
package io.millrace.sim.host;

import org.jspecify.annotations.NullMarked;
