/// # coordinator.sharestate: the stored state of share groups
///
/// Share groups (KIP-932) have no committed offsets. Instead, the state of each record after the *start offset* is
/// kept, for each group and partition: whether it is available, acknowledged or archived, and how often it was
/// delivered.
///
/// - **Responsible for** that state, who may change it, and the length of its log.
/// - **Not responsible for** which member has which record: the leader of the partition knows that.
///
/// Read [ShareState] first, then [ShareStateMachine].
@NullMarked
package io.millrace.coordinator.sharestate;

import org.jspecify.annotations.NullMarked;
