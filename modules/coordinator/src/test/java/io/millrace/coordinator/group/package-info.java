/// Tests of the group coordinator. [GroupStateMachineHost] hosts its state machine with a manual clock.
@NullMarked
package io.millrace.coordinator.group;

import org.jspecify.annotations.NullMarked;
