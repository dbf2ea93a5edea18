/// The rules for the members of share groups (KIP-932), and for the topics in which a group has state.
/// Read [ShareGroupRules] first.
@NullMarked
package io.millrace.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
