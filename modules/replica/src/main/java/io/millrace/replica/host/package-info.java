/// # replica.host: runs state machines on partitions
///
/// Runs a deterministic state machine, such as the group coordinator, on one partition: decides a command, writes
/// and applies its records, and responds once they are committed.
///
/// - **Responsible for** the order of deciding, applying, writing and responding; timers; pending requests and
///   background tasks.
/// - **Not responsible for** what the state machine does, how its records are encoded, who leads the partition.
/// - **Used by** `request`, `queue` and `broker`, which connect it to a partition and its loop.
/// - **Thread** everything here belongs to the loop of its partition.
///
/// Read [StateMachineHost] first; [StateMachineLog] is all it needs of its partition.
@NullMarked
package io.millrace.replica.host;

import org.jspecify.annotations.NullMarked;
