/// The rules of consumer groups (KIP-848): the server assigns, and each member reconciles on its own.
/// Read [ConsumerHeartbeatRules] first.
@NullMarked
package io.millrace.coordinator.group.consumer;

import org.jspecify.annotations.NullMarked;
