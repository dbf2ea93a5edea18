/// # coordinator.delivery: which records of a partition a share group's members get
///
/// The rules of delivery to share groups (KIP-932): which records are available, which member has which record and
/// until when, what an acknowledgement changes, and what of that has to be stored.
///
/// - **Responsible for** one group in one partition, as plain deterministic code with the time as an argument.
/// - **Not responsible for** reading the log, storing the state, sessions and requests.
/// - **Used by** `queue.delivery`, on the event loop of the partition's leader.
///
/// Read [InFlightRecords] first, then [Acquisition]. [OrderedRecords] selects by key, priority and time to live.
@NullMarked
package io.millrace.coordinator.delivery;

import org.jspecify.annotations.NullMarked;
