/// Tests of `coordinator.group.consumer`.
@NullMarked
package io.millrace.coordinator.group.consumer;

import org.jspecify.annotations.NullMarked;
