/// Tests of `coordinator.group.share`.
@NullMarked
package io.millrace.coordinator.group.share;

import org.jspecify.annotations.NullMarked;
