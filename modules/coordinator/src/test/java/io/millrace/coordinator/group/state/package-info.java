/// Tests of `coordinator.group.state`.
@NullMarked
package io.millrace.coordinator.group.state;

import org.jspecify.annotations.NullMarked;
