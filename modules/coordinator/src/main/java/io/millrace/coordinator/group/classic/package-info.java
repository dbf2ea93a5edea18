/// The rules of classic groups: members join, the leader assigns, and members sync and send heartbeats.
/// Read [RebalanceRules] first.
@NullMarked
package io.millrace.coordinator.group.classic;

import org.jspecify.annotations.NullMarked;
