/// # coordinator.assign: server-side partition assignors
///
/// Computes target assignments for consumer groups (KIP-848), as pure functions.
///
/// - **Responsible for** distributing partitions, given subscriptions, partition counts, replica racks and the
///   previous assignment.
/// - **Not responsible for** groups, epochs, and when members revoke or receive partitions.
/// - **Used by** `coordinator.group`, inline or in a background task. Thread-safe: nothing is shared.
///
/// Read [Assignor] first.
@NullMarked
package io.millrace.coordinator.assign;

import org.jspecify.annotations.NullMarked;
