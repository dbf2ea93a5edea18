/// The rules for consumer groups in topics that have grown in key order. `SplitGate` in `state` tells which
/// partitions must wait; these rules find out what it needs to know, and apply it to classic groups. Read
/// [SplitWaitRules] first. Used by `GroupStateMachine`, on its thread.
@NullMarked
package io.millrace.coordinator.group.split;

import org.jspecify.annotations.NullMarked;
